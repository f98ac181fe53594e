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
 * Decides whether a server's workers exchange directly, who takes part, who owns a slice, and how
 * long each is awaited. Bits and rounds then follow from the time of that exchange, as from any
 * link's. All times are in seconds.
 *
 * <p>They begin directly, because that exchange also shows how wide the server's line is. If that
 * could carry everything sooner, they go through the server for as long as it does.
 */
public final class DirectPlan {

  private final Map<PeerId, Reliability> members = new HashMap<>();
  private final Map<PeerId, Reliability> owners = new HashMap<>();
  private final Deque<Times> recent = new ArrayDeque<>();

  /** Of each member that was left out, its pushes since then. */
  private final Map<PeerId, Integer> unproven = new HashMap<>();

  /** The factor by which the way through the server must seem faster. */
  private final double margin;

  private boolean direct = true;
  private int serverSeemedFaster;
  private int serverWasSlower;

  /** The size of the group for which the server has proved slower than it seemed. */
  private int disproved;

  /**
   * What an exchange has taken.
   *
   * @param ofSum the time in which an owner's sum has travelled
   * @param ofServer the time in which the server has sent one whole update, in slices
   */
  public record Times(Transfer whole, double ofSum, double ofServer, int members) {

    /**
     * A wait for somebody who has failed says nothing about the lines, so the time of the last sum
     * is capped.
     */
    public static Times of(double bits, double last, double ofSum, double ofServer, int members) {
      return new Times(
          new Transfer(bits, Math.min(last, ofSum + Math.max(LATE_SLICE * ofSum, ofServer))),
          ofSum,
          ofServer,
          members);
    }
  }

  /**
   * How a worker has done in one of its two roles. Work that outlasts its next pause makes up for
   * all.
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

  /** One that keeps to the direct exchange, however wide the server's line is. */
  public static DirectPlan alwaysDirect() {
    return new DirectPlan(Double.POSITIVE_INFINITY);
  }

  /** Whether the direct exchange is the better way. */
  public boolean isDirect() {
    return direct;
  }

  /** The latest exchange; null before the first. */
  public @Nullable Transfer latest() {
    return recent.isEmpty() ? null : recent.getLast().whole();
  }

  /** Whether the worker may take part. Otherwise it uses the server, with bits of its own. */
  public boolean admits(PeerId worker, double now) {
    return isBack(members.get(worker), now) && !unproven.containsKey(worker);
  }

  /** Records a push to the server alone. */
  public void pushedAlone(PeerId worker) {
    unproven.computeIfPresent(worker, (_, pushes) -> pushes + 1);
  }

  /** Whether any worker has yet to show that its line is good enough for it to return. */
  public boolean awaitsProof() {
    return !unproven.isEmpty();
  }

  /** Takes in what a worker's exchanges with the server take. */
  public void ownLink(PeerId worker, Transfer own) {
    Transfer common = latest();
    if (unproven.getOrDefault(worker, 0) > EXCHANGES_IN_A_ROW
        && (common == null || !isSlower(own, common, LATE_SLICE))) {
      unproven.remove(worker);
    }
  }

  /** With more bits, an exchange has proved that it is not. */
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

  /**
   * Records whether an owner's sum had what the others' had, or has reached a member that theirs
   * reached.
   */
  public void summed(PeerId owner, boolean complete, double now) {
    count(owners, owner, complete ? 0 : 1, now);
  }

  /**
   * Records that an owner's sum was missing. That holds up a part of every push, so once is enough.
   */
  public void failed(PeerId owner, double now) {
    count(owners, owner, EXCHANGES_IN_A_ROW, now);
  }

  private void count(Map<PeerId, Reliability> role, PeerId worker, int failures, double now) {
    Reliability reliability = role.computeIfAbsent(worker, _ -> new Reliability());
    reliability.exchanges++;
    reliability.failures =
        failures == 0 ? FORGIVEN * reliability.failures : reliability.failures + failures;
    reliability.pauses =
        reliability.exchanges > FIRST_PAUSE << Math.min(reliability.pauses, FIRST_PAUSE)
            ? 0
            : reliability.pauses;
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

  /** What is added to every wait in an exchange among these, whose streams may have yet to open. */
  public double slack(Collection<PeerId> workers) {
    boolean cold =
        workers.stream()
            .map(worker -> members.getOrDefault(worker, new Reliability()))
            .anyMatch(reliability -> reliability.exchanges < COLD_ROUNDS);
    return cold ? COLD_SECONDS : LEAST_LATE;
  }

  /** How long a slice or a sum of so many bits is awaited. Both load a line alike. */
  public double patience(double bits, double slack) {
    return slack + LATE_SLICE * longest(bits, Times::ofSum).orElse(NOTABLE_SECONDS);
  }

  /** How long the other sums are awaited if half of them have taken so long. */
  public static double afterHalf(double seconds, double slack) {
    return slack + LATE_SUM * seconds;
  }

  /** How long half of the sums are awaited; infinite until an exchange has been timed. */
  public double limit(double bits, double slack) {
    return 2 * slack
        + USUAL_FACTOR
            * longest(bits, times -> times.whole().seconds()).orElse(Double.POSITIVE_INFINITY);
  }

  /** Fewer bits may save nothing, and more cost in proportion at worst. */
  private OptionalDouble longest(double bits, ToDoubleFunction<Times> seconds) {
    return recent.stream()
        .mapToDouble(
            times -> seconds.applyAsDouble(times) * Math.max(1, bits / times.whole().bits()))
        .max();
  }

  /** Takes in an exchange that has ended. */
  public void exchanged(Times times) {
    recent.add(times);
    if (recent.size() > REMEMBERED_EXCHANGES) {
      recent.remove();
    }
    // A push alone takes as long as one of the two phases, unless the server's line is the limit.
    double answers = times.members() * times.ofServer();
    double throughServer = answers + Math.max(answers, times.whole().seconds() / 2);
    boolean faster =
        margin * throughServer < times.whole().seconds() && times.members() != disproved;
    serverSeemedFaster = faster ? serverSeemedFaster + 1 : 0;
    direct &= serverSeemedFaster < EXCHANGES_IN_A_ROW;
  }

  /** Takes in the exchanges of those who go through the server only because that seemed faster. */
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
