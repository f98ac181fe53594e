package org.estafette.algorithm.server;

import static org.estafette.algorithm.scheduler.Constants.CYCLES_BETWEEN_JUMPS;

import java.util.Objects;
import java.util.OptionalLong;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.codec.AutoProvider;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.scheduler.Link;
import org.estafette.algorithm.scheduler.LinkPlan;
import org.estafette.algorithm.scheduler.Transfer;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * What a server knows of one worker's codec: how many bits each exchange had, without which its
 * time says nothing about the {@link Link}, and whose turn it is among the fragments.
 */
public final class WorkerCodec {

  /** Those with which a server that encodes sends all that a worker has missed. */
  private static final int BITS_OF_LONG_GAP = 4;

  private static final int NEVER_JUMPED = CYCLES_BETWEEN_JUMPS * Level.MOST_FRAGMENTS;

  /** What a simulation saves. */
  public record State(
      boolean adapts,
      boolean chooses,
      boolean compresses,
      double pushBits,
      double answerBits,
      double wholeBits,
      boolean waited,
      double shortestOverlap,
      long turn,
      int sinceJump,
      Link.State choice) {}

  private final Link link;

  /** Whether the worker sends the bits that it is asked for, once it compresses at all. */
  private boolean adapts;

  /** Whether its latest push was encoded. */
  private boolean compresses;

  /** Of the latest push, and of its answer; NaN after a pull. */
  private double pushBits = Double.NaN;

  private double answerBits = Double.NaN;

  /** Of the answer that ends a wait. */
  private double wholeBits = Float.SIZE;

  /** Whether it has been answered without a round since its latest push. */
  private boolean waited;

  private long turn;
  private int sinceJump = NEVER_JUMPED;

  WorkerCodec(Link link) {
    this.link = link;
  }

  void pulled(Pull pull) {
    Pull.Offer offer = pull.offer();
    adapts = offer != null && offer.adapts();
    link.allowFollowing(adapts && offer != null && offer.follows());
    link.allowOverlap(offer == null || offer.mayOverlap());
    if (!waited) { // A worker that waits asks again after each timeout.
      pushBits = Double.NaN;
    }
    answerBits = offer == null ? Float.SIZE : Double.NaN;
    Pull.Initial initial = offer == null ? null : offer.initial();
    wholeBits = initial != null && initial.ofSeed() ? BITS_OF_LONG_GAP : Float.SIZE;
  }

  /** The worker has got no round, so its next one comes with all that it has missed. */
  void waits() {
    if (!waited && !Double.isNaN(pushBits)) {
      waited = true;
      wholeBits = BITS_OF_LONG_GAP;
    }
  }

  /**
   * Takes in a push.
   *
   * @param seconds in which the latest answer and one push have travelled; NaN if unknown
   */
  void pushed(Lease push, double seconds) {
    link.direct(false);
    Level level = AutoProvider.levelOf(push);
    compresses = EncodedVector.encoding(push) != null;
    // A codec that never changes needs no true size.
    double bits = adapts && level != null ? level.perParameter() : Float.SIZE;
    if (link.adapts() != bits < Float.SIZE) {
      link.restart(bits < Float.SIZE);
    }
    if (waited && compresses) {
      // Only such trials can show that the link of a worker that waits has become faster.
      double sent = Objects.requireNonNullElse(level, Level.QUARTER_BIT).perParameter();
      link.record(new Transfer(bits, seconds * 2 * sent / (sent + wholeBits)));
    } else if (bits == answerBits) {
      link.record(new Transfer(bits, seconds));
    }
    waited = false;
    // An answer is encoded as its push was, but the first after float32 is whole.
    answerBits = pushBits == Float.SIZE ? Float.SIZE : bits;
    pushBits = bits;
  }

  /**
   * Takes in an exchange among the workers. It is the same for all, so that they choose the same
   * bits. The worker's next push to the server alone follows an answer that did not take its link.
   */
  void exchanged(@Nullable Transfer common) {
    link.direct(true);
    answerBits = Double.NaN;
    if (common != null) {
      link.record(common);
    }
  }

  /**
   * Records that the worker begins a round.
   *
   * @param common the turn of the round that it shares with others; empty for one of its own
   */
  void begins(OptionalLong common) {
    turn++;
    LinkPlan plan = link.plan();
    int pause =
        CYCLES_BETWEEN_JUMPS
            * Math.max(Level.QUARTER_BIT.fragments(), plan == null ? 1 : plan.level().fragments());
    sinceJump = Math.min(sinceJump + 1, NEVER_JUMPED);
    if (sinceJump >= pause && common.orElse(turn) != turn) {
      turn = common.getAsLong();
      sinceJump = 0;
    }
  }

  /** That of the current round; empty unless the worker compresses, or is asked to. */
  OptionalLong turn() {
    return compresses || link.follows() ? OptionalLong.of(turn) : OptionalLong.empty();
  }

  /** The planned exchange, with its true bits as far as they are known. */
  Transfer exchange(LinkPlan plan) {
    return new Transfer(
        compresses && !link.adapts() ? Double.NaN : plan.level().perParameter(), plan.seconds());
  }

  State state() {
    return new State(
        adapts,
        link.adapts(),
        compresses,
        pushBits,
        answerBits,
        wholeBits,
        waited,
        link.shortestOverlap(),
        turn,
        sinceJump,
        link.state());
  }

  void restore(State saved) {
    adapts = saved.adapts();
    compresses = saved.compresses();
    turn = saved.turn();
    sinceJump = saved.sinceJump();
    pushBits = saved.pushBits();
    answerBits = saved.answerBits();
    wholeBits = saved.wholeBits();
    waited = saved.waited();
    link.shortestOverlap(saved.shortestOverlap());
    link.restart(saved.chooses());
    link.restore(saved.choice());
  }
}
