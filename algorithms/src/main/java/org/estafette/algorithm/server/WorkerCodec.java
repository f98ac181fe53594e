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
 * What a server knows of one worker's codec: the bits per parameter of each exchange, which turn
 * its time into the bandwidth of the {@link Link}, and the turn that selects its next fragment.
 */
public final class WorkerCodec {

  /** The bits per parameter in which a worker gets all changes that it has missed while waiting. */
  private static final int BITS_OF_LONG_GAP = 4;

  private static final int NEVER_JUMPED = CYCLES_BETWEEN_JUMPS * Level.MOST_FRAGMENTS;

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

  /** Whether the worker's codec can send the number of bits that the server asks for. */
  private boolean adapts;

  private boolean compresses;

  /** The bits per parameter of the latest push, and below of its answer; NaN if unknown. */
  private double pushBits = Double.NaN;

  private double answerBits = Double.NaN;

  /** The bits per parameter of the answer that ends a wait. */
  private double wholeBits = Float.SIZE;

  /** Whether the worker has been answered without a round since its latest push. */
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

  /** Records an answer without a round. The next answer must bring all changes since. */
  void waits() {
    if (!waited && !Double.isNaN(pushBits)) {
      waited = true;
      wholeBits = BITS_OF_LONG_GAP;
    }
  }

  /**
   * Records a push.
   *
   * @param seconds the time in which the latest answer and this push have travelled; NaN if unknown
   */
  void pushed(Lease push, double seconds) {
    link.direct(false);
    Level level = AutoProvider.levelOf(push);
    compresses = EncodedVector.encoding(push) != null;
    // The true size matters only for a codec that adapts its bits.
    double bits = adapts && level != null ? level.perParameter() : Float.SIZE;
    if (link.adapts() != bits < Float.SIZE) {
      link.restart(bits < Float.SIZE);
    }
    if (waited && compresses) {
      // A waiting worker's link is measured only by trials, whose answer is larger than the push.
      double sent = Objects.requireNonNullElse(level, Level.QUARTER_BIT).perParameter();
      link.record(new Transfer(bits, seconds * 2 * sent / (sent + wholeBits)));
    } else if (bits == answerBits) {
      link.record(new Transfer(bits, seconds));
    }
    waited = false;
    // An answer is encoded like its push, but the first after a float32 push is float32 too.
    answerBits = pushBits == Float.SIZE ? Float.SIZE : bits;
    pushBits = bits;
  }

  /**
   * Records a direct exchange. All members get the same measurement, so that they choose the same
   * bits. The answer did not cross this worker's link, so the next push alone cannot measure it.
   */
  void exchanged(@Nullable Transfer common) {
    link.direct(true);
    answerBits = Double.NaN;
    if (common != null) {
      link.record(common);
    }
  }

  /**
   * Advances the turn for a new round. A worker adopts the common turn only rarely, because each
   * jump delays some of its fragments.
   *
   * @param common the turn of the common round; empty for a round of the worker's own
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

  /** The turn of the current round; empty unless the worker compresses, or is asked to. */
  OptionalLong turn() {
    return compresses || link.follows() ? OptionalLong.of(turn) : OptionalLong.empty();
  }

  /** The planned exchange. Its bits are NaN for a codec that compresses without adapting. */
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
