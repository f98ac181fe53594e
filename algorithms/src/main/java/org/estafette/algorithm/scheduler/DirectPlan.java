package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.COLD_ROUNDS;
import static org.estafette.algorithm.scheduler.Constants.COLD_SECONDS;
import static org.estafette.algorithm.scheduler.Constants.EXCHANGES_IN_A_ROW;
import static org.estafette.algorithm.scheduler.Constants.FIRST_PAUSE;
import static org.estafette.algorithm.scheduler.Constants.FORGIVEN;
import static org.estafette.algorithm.scheduler.Constants.LATE_SLICE;
import static org.estafette.algorithm.scheduler.Constants.LATE_SUM;
import static org.estafette.algorithm.scheduler.Constants.LEAST_LATE;
import static org.estafette.algorithm.scheduler.Constants.MARGIN;
import static org.estafette.algorithm.scheduler.Constants.NOTABLE_SECONDS;
import static org.estafette.algorithm.scheduler.Constants.REMEMBERED_EXCHANGES;
import static org.estafette.algorithm.scheduler.Constants.USUAL_FACTOR;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import org.estafette.algorithm.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * Plans the direct exchange: whether a server's workers use it, who takes part, who owns a slice,
 * and the timeouts. The exchange is a reduce-scatter, in which each owner sums one slice of all
 * pushes, and an all-gather of those sums. Compression and round length then follow from its time,
 * as from that of any link. All times are in seconds.
 *
 * <p>The direct exchange is tried first, because it also measures the server's bandwidth. Workers
 * then go through the server for as long as that is faster.
 */
public final class DirectPlan {

  private final Map<PeerId, Reliability> members = new HashMap<>();
  private final Map<PeerId, Reliability> owners = new HashMap<>();
  private final Deque<Times> recent = new ArrayDeque<>();

  /** For each member that was left out, the pushes that it has sent to the server since. */
  private final Map<PeerId, Integer> unproven = new HashMap<>();

  /** The factor by which the way through the server must seem faster. */
  private final double margin;

  private boolean direct = true;
  private int serverSeemedFaster;
  private int serverWasSlower;

  /** The size of the group for which the server has proved slower than it seemed. */
  private int disproved;

  /**
   * The measured times of one direct exchange.
   *
   * @param ofSum the time in which an owner's sum has travelled
   * @param ofServer the time in which the server has sent one whole update, in slices
   */
  public record Times(Transfer whole, double ofSum, double ofServer, int members) {

    /**
     * Caps the time of the last sum, because a wait for a failed member says nothing about the
     * bandwidth.
     */
    public static Times of(double bits, double last, double ofSum, double ofServer, int members) {
      double seconds = Math.min(last, ofSum + Math.max(LATE_SLICE * ofSum, ofServer));
      return new Times(new Transfer(bits, seconds), ofSum, ofServer, members);
    }
  }

  /**
   * A worker's failures as a member or as an owner. Its pauses are forgiven once it has worked for
   * longer than the next one would last.
   */
  private static final class Reliability {
    int exchanges;
    double failures;
    int pauses;
    double returnsAt = Double.NEGATIVE_INFINITY;
  }

  private DirectPlan(double margin) {
    this.margin = margin;
  }

  /** A plan that goes through the server while that is faster. */
  public static DirectPlan fasterWay() {
    return new DirectPlan(MARGIN);
  }

  /** A plan that keeps to the direct exchange, whatever the server's bandwidth. */
  public static DirectPlan alwaysDirect() {
    return new DirectPlan(Double.POSITIVE_INFINITY);
  }

  public boolean isDirect() {
    return direct;
  }

  /** The latest exchange; null before the first. */
  public @Nullable Transfer latest() {
    return recent.isEmpty() ? null : recent.getLast().whole();
  }

  /** Whether the worker may take part. Otherwise it uses the server, with its own compression. */
  public boolean admits(PeerId worker, double now) {
    return isBack(members.get(worker), now) && !unproven.containsKey(worker);
  }

  /** Records a push that the worker has sent straight to the server. */
  public void pushedAlone(PeerId worker) {
    unproven.computeIfPresent(worker, (_, pushes) -> pushes + 1);
  }

  /** Whether any worker has yet to show that its link is fast enough for it to return. */
  public boolean awaitsProof() {
    return !unproven.isEmpty();
  }

  /**
   * Records a worker's exchange with the server, which may prove its link fast enough to return.
   */
  public void ownLink(PeerId worker, Transfer own) {
    Transfer common = latest();
    if (unproven.getOrDefault(worker, 0) > EXCHANGES_IN_A_ROW
        && (common == null || !isSlower(own, common, LATE_SLICE))) {
      unproven.remove(worker);
    }
  }

  /** Compares the times per bit. An exchange that carried more bits never counts as slower. */
  private static boolean isSlower(Transfer one, Transfer other, double factor) {
    return one.bits() <= other.bits()
        && one.seconds() / one.bits() > factor * other.seconds() / other.bits();
  }

  public boolean mayOwn(PeerId worker, double now) {
    return isBack(owners.get(worker), now);
  }

  private static boolean isBack(@Nullable Reliability reliability, double now) {
    return reliability == null || now >= reliability.returnsAt;
  }

  /** Records whether a member's slices, or the sums for it, have arrived in time. */
  public void tookPart(PeerId member, boolean inTime, double now) {
    countMember(member, inTime ? 0 : 1, now);
  }

  /** Records that a member has missed so many exchanges that it no longer got their sums. */
  public void fellBehind(PeerId member, double now) {
    countMember(member, EXCHANGES_IN_A_ROW, now);
  }

  private void countMember(PeerId member, int failures, double now) {
    count(members, member, failures, now);
    if (!isBack(members.get(member), now)) {
      unproven.put(member, 0);
    }
  }

  /** Records whether an owner's sum was as complete, and as widely delivered, as the other sums. */
  public void summed(PeerId owner, boolean complete, double now) {
    count(owners, owner, complete ? 0 : 1, now);
  }

  /** Records a missing sum. It holds up a part of every push, so one failure pauses its owner. */
  public void failed(PeerId owner, double now) {
    count(owners, owner, EXCHANGES_IN_A_ROW, now);
  }

  private void count(Map<PeerId, Reliability> role, PeerId worker, int failures, double now) {
    Reliability reliability = role.computeIfAbsent(worker, _ -> new Reliability());
    reliability.exchanges++;
    reliability.failures =
        failures == 0 ? FORGIVEN * reliability.failures : reliability.failures + failures;
    if (reliability.exchanges > FIRST_PAUSE << Math.min(reliability.pauses, FIRST_PAUSE)) {
      reliability.pauses = 0;
    }
    if (reliability.failures >= EXCHANGES_IN_A_ROW) {
      Transfer latest = latest();
      double exchange = latest == null ? COLD_SECONDS : Math.max(LEAST_LATE, latest.seconds());
      reliability.returnsAt = now + Math.scalb(FIRST_PAUSE * exchange, reliability.pauses++);
      reliability.failures = 0;
      reliability.exchanges = 0;
    }
  }

  /** Forgets a worker, whose place another machine may take. */
  public void forget(PeerId worker) {
    members.remove(worker);
    owners.remove(worker);
    unproven.remove(worker);
  }

  /**
   * The time to add to every timeout. It is longer while a worker's streams may not be open yet.
   */
  public double slack(Collection<PeerId> workers) {
    boolean cold =
        workers.stream()
            .map(worker -> members.getOrDefault(worker, new Reliability()))
            .anyMatch(reliability -> reliability.exchanges < COLD_ROUNDS);
    return cold ? COLD_SECONDS : LEAST_LATE;
  }

  /** The timeout for a slice or a sum with so many bits per parameter. Both load a link alike. */
  public double patience(double bits, double slack) {
    return slack + LATE_SLICE * longest(bits, Times::ofSum).orElse(NOTABLE_SECONDS);
  }

  /** The timeout for the remaining sums, if the first half took {@code seconds}. */
  public static double afterHalf(double seconds, double slack) {
    return slack + LATE_SUM * seconds;
  }

  /** The timeout for the first half of the sums; infinite until an exchange has been timed. */
  public double limit(double bits, double slack) {
    return 2 * slack
        + USUAL_FACTOR
            * longest(bits, times -> times.whole().seconds()).orElse(Double.POSITIVE_INFINITY);
  }

  /**
   * The longest recent time, scaled to {@code bits}. Fewer bits may save no time, and more bits
   * cost at worst in proportion.
   */
  private OptionalDouble longest(double bits, ToDoubleFunction<Times> seconds) {
    return recent.stream()
        .mapToDouble(
            times -> seconds.applyAsDouble(times) * Math.max(1, bits / times.whole().bits()))
        .max();
  }

  /**
   * Records a finished direct exchange, and switches to the server if that keeps seeming faster.
   */
  public void exchanged(Times times) {
    recent.add(times);
    if (recent.size() > REMEMBERED_EXCHANGES) {
      recent.remove();
    }
    // A push to the server takes as long as one of the two phases, unless the server's bandwidth is
    // the limit.
    double answers = times.members() * times.ofServer();
    double throughServer = answers + Math.max(answers, times.whole().seconds() / 2);
    boolean faster =
        margin * throughServer < times.whole().seconds() && times.members() != disproved;
    serverSeemedFaster = faster ? serverSeemedFaster + 1 : 0;
    direct &= serverSeemedFaster < EXCHANGES_IN_A_ROW;
  }

  /**
   * Records exchanges through the server, and returns to the direct exchange if they stay slower.
   */
  public void throughServer(List<Transfer> exchanges) {
    Transfer before = latest();
    if (direct || before == null) {
      return;
    }
    long slower = exchanges.stream().filter(now -> isSlower(now, before, MARGIN)).count();
    serverWasSlower = 2 * slower > exchanges.size() ? serverWasSlower + 1 : 0;
    if (serverWasSlower >= EXCHANGES_IN_A_ROW) {
      direct = true;
      serverWasSlower = 0;
      disproved = exchanges.size();
      serverSeemedFaster = 0;
    }
  }
}
