package org.estafette.algorithm.server;

import java.util.List;
import java.util.OptionalLong;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.codec.AutoProvider;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.scheduler.LinkChoice;
import org.estafette.algorithm.scheduler.LinkPlan;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.Transfer;
import org.jspecify.annotations.Nullable;

/**
 * One worker's link under the scheduler of new runs. It times the worker's exchanges for a {@link
 * LinkChoice}, which says how many bits the worker sends, and whether it trains meanwhile.
 */
public final class PlannedLink {
  /** These stand among a pull's codecs, where earlier releases ignore them. */
  private static final String ADAPTS = "link:any-bits";

  private static final String KEEPS_CODEC = "link:own-codec";
  private static final String NO_OVERLAP = "link:no-overlap";

  /** Those with which a server that encodes sends all that a worker has missed. */
  private static final int BITS_OF_LONG_GAP = 4;

  /** A worker that kept jumping to the others' turn might never send some of the fragments. */
  private static final int ROUNDS_BETWEEN_JUMPS = 8;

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
      LinkChoice.State choice) {}

  private LinkChoice choice = LinkChoice.withBits(Float.SIZE);

  /** Whether the worker sends the bits that it is asked for, once it compresses at all. */
  private boolean adapts;

  /** Whether it has begun to do so. */
  private boolean chooses;

  /** Such a worker does not time its overlapped exchanges, so it keeps the released rules. */
  private boolean earlierRelease;

  /** Its machine has no memory for that. No simulated one lacks it, so this is not saved. */
  private boolean neverOverlaps;

  /** Whether its latest push was encoded, and it understands a {@link PushFormat}. */
  private boolean compresses;

  /** Of the latest push, and of its answer; NaN after a pull. */
  private double pushBits = Double.NaN;

  private double answerBits = Double.NaN;

  /** Of the answer that ends a wait. */
  private double wholeBits = Float.SIZE;

  /** Whether it has been answered without a round since its latest push. */
  private boolean waited;

  private double shortestOverlap;
  boolean synchronous;
  private long turn;
  private int sinceJump = ROUNDS_BETWEEN_JUMPS;

  /** How a worker with a codec says that it reports its exchanges. */
  public static List<String> offers(boolean adapts, boolean mayOverlap) {
    String codec = adapts ? ADAPTS : KEEPS_CODEC;
    return mayOverlap ? List.of(codec) : List.of(codec, NO_OVERLAP);
  }

  void pulled(Pull pull) {
    List<String> codecs = pull.codecs();
    adapts = codecs.contains(ADAPTS);
    neverOverlaps = codecs.contains(NO_OVERLAP);
    earlierRelease = !codecs.isEmpty() && !adapts && !codecs.contains(KEEPS_CODEC);
    if (!waited) { // A worker that waits asks again after each timeout.
      pushBits = Double.NaN;
    }
    answerBits = codecs.isEmpty() ? Float.SIZE : Double.NaN;
    wholeBits = InitialParameters.offersSeed(pull) ? BITS_OF_LONG_GAP : Float.SIZE;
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
   * @param encoding null if it was not encoded
   * @param seconds in which the latest answer and one push have travelled; NaN if unknown
   */
  void pushed(@Nullable Encoding encoding, double seconds) {
    // A codec that never changes needs no true size.
    double bits = adapts && encoding != null ? AutoProvider.bitsOf(encoding) : Float.SIZE;
    compresses = encoding != null && !earlierRelease;
    if (chooses != bits < Float.SIZE) {
      chooses = !chooses;
      choice = chooses ? LinkChoice.ofPushes() : LinkChoice.withBits(Float.SIZE);
    }
    if (waited && encoding != null) {
      // Only such trials can show that the link of a worker that waits has become faster.
      double known = AutoProvider.bitsOf(encoding);
      double sent = Double.isNaN(known) ? Transfer.FEWEST_BITS : known;
      choice.record(new Transfer(bits, seconds * 2 * sent / (sent + wholeBits)));
    } else if (bits == answerBits) {
      choice.record(new Transfer(bits, seconds));
    }
    waited = false;
    // An answer is encoded as its push was, but the first after float32 is whole.
    answerBits = pushBits == Float.SIZE ? Float.SIZE : bits;
    pushBits = bits;
  }

  /** See {@link LinkChoice#replan}. */
  void replan(RoundPlan run, double longestStall) {
    choice.replan(
        run,
        neverOverlaps || (earlierRelease && synchronous) ? Double.POSITIVE_INFINITY : longestStall);
  }

  /** Null until the link is measured, and for a worker of an earlier release. */
  @Nullable LinkPlan plan() {
    return choice.plan();
  }

  /**
   * Records that the worker begins a round.
   *
   * @param common the turn of the round that it shares with others; empty for one of its own
   * @param shortest the seconds that an overlapped round needs for the sake of the worker's copies
   */
  void begins(OptionalLong common, double shortest) {
    shortestOverlap = shortest;
    turn++;
    sinceJump = Math.min(sinceJump + 1, ROUNDS_BETWEEN_JUMPS);
    if (sinceJump == ROUNDS_BETWEEN_JUMPS && common.orElse(turn) != turn) {
      turn = common.getAsLong();
      sinceJump = 0;
    }
  }

  /** For the push of the current round; null unless the worker is known to compress. */
  @Nullable PushFormat format() {
    LinkPlan plan = choice.plan();
    return compresses ? new PushFormat(chooses && plan != null ? plan.bits() : 0, turn) : null;
  }

  boolean isMeasured() {
    return choice.plan() != null;
  }

  /** See {@link org.estafette.algorithm.scheduler.Pace#hidden}. */
  double hidden() {
    LinkPlan plan = plan();
    return plan != null && plan.overlaps() ? Math.max(plan.seconds(), shortestOverlap) : 0;
  }

  /** The exchange that is planned, with its true bits as far as they are known; null for none. */
  @Nullable Transfer exchange() {
    LinkPlan plan = choice.plan();
    return plan == null
        ? null
        : new Transfer(compresses && !chooses ? Double.NaN : plan.bits(), plan.seconds());
  }

  /** Forgets the measurements, because another machine has taken this one's place. */
  void forget() {
    chooses = false;
    choice = LinkChoice.withBits(Float.SIZE);
  }

  State state() {
    return new State(
        adapts,
        chooses,
        compresses,
        pushBits,
        answerBits,
        wholeBits,
        waited,
        shortestOverlap,
        turn,
        sinceJump,
        choice.state());
  }

  void restore(State saved) {
    adapts = saved.adapts();
    chooses = saved.chooses();
    compresses = saved.compresses();
    turn = saved.turn();
    sinceJump = saved.sinceJump();
    pushBits = saved.pushBits();
    answerBits = saved.answerBits();
    wholeBits = saved.wholeBits();
    waited = saved.waited();
    shortestOverlap = saved.shortestOverlap();
    choice = chooses ? LinkChoice.ofPushes() : LinkChoice.withBits(Float.SIZE);
    choice.restore(saved.choice());
  }
}
