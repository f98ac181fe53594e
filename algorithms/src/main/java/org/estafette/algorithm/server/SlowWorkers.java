package org.estafette.algorithm.server;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.pace.LocalSteps;

/**
 * Sets workers aside that would add too little to a run on shared steps. They wait, apart from a
 * round now and then that shows whether they have become faster, and the others train as if they
 * were not there.
 */
final class SlowWorkers {
  /**
   * The least part of the faster workers' speed that a worker must add. Below it, each of its steps
   * arrives after ten of theirs. It then teaches the model little, and its samples are used up.
   */
  private static final double LEAST_GAIN = 0.1;

  /** A worker is measured against those that are so much faster, so equals never displace it. */
  private static final double FASTER = 2;

  /** It waits as long as so many of its rounds take, which leaves it below 1 % of the steps. */
  private static final double ROUNDS_BETWEEN_TRIALS = 10;

  /** A wait or a round that is shorter may be a cold start or the end, and is not worth a word. */
  private static final double NOTABLE_SECONDS = 30;

  private final KnownWorkers knownWorkers;
  private final LocalSteps schedule;
  final boolean enabled;
  private final Set<PeerId> withOwnData = new HashSet<>();
  double reviewedAt;

  /** The trusted workers' rates in ascending order, and the sum of the rates from each one on. */
  private double[] rates = {};

  private double[] sums = {0};

  SlowWorkers(ServerPlan plan, KnownWorkers knownWorkers) {
    this.knownWorkers = knownWorkers;
    this.schedule = plan.localSteps();
    this.enabled = plan.sharesSteps() && !schedule.usesAll();
  }

  /** Nobody can train in the place of such a worker. */
  void ownData(PeerId worker, boolean own) {
    if (own) {
      withOwnData.add(worker);
    } else {
      withOwnData.remove(worker);
    }
  }

  /** Decides anew who is set aside. */
  void review(double now) {
    if (!enabled) {
      return;
    }
    for (KnownWorkers.Member m : knownWorkers.all()) {
      m.rate = rate(m);
      if (m.busySteps > 0 && !(m.rate * (now - m.busySince) <= m.busySteps)) {
        // A round that is still out shows how slow a worker is before its push does.
        m.rate = m.busySteps / (now - m.busySince);
      }
    }
    sortRates();
    for (KnownWorkers.Member m : knownWorkers.all()) {
      // A single slow step of the others must not end a wait, so their speed is remembered for
      // about one step of this worker.
      double faster = fasterThan(m.rate);
      double before = m.othersRate * Math.exp(-(now - reviewedAt) * m.rate);
      m.othersRate = faster > 0 && before > faster ? before : faster;
      knownWorkers.setAside(
          m, m.live() && !withOwnData.contains(m.id) && m.rate < LEAST_GAIN * m.othersRate);
      double round = m.busySteps > 0 ? now - m.busySince : m.roundSeconds(1, false);
      m.unused &= !m.active() || m.waiting || m.overtaken;
      m.unused |= (m.aside() && m.waiting) || (!m.active() && round > NOTABLE_SECONDS);
    }
    reviewedAt = now;
  }

  /**
   * Lets a new incarnation, which may be another machine, begin like any new worker if its slot was
   * slow. It might otherwise never get the round that shows its own speed.
   */
  void startsAnew(KnownWorkers.Member member) {
    double step = member.roundSeconds(1, false);
    if (knownWorkers.all().stream().anyMatch(m -> FASTER * m.roundSeconds(1, false) < step)) {
      knownWorkers.forgetSpeed(member);
    }
    member.tried = false;
  }

  /** See {@link Server#whyUnused}. */
  String whyUnused(KnownWorkers.Member member) {
    if (!member.unused || !member.live()) {
      return "";
    }
    double others = member.othersRate;
    if (member.busySteps > 0 && !(member.rate >= rate(member))) {
      return String.format(
          Locale.ROOT,
          "its round is not back after %.0f s, in which the others have taken %,.0f steps; a faster"
              + " link, a GPU or more free cores would help",
          member.busySteps / member.rate,
          others * member.busySteps / member.rate);
    }
    String remedy =
        member.exchange > member.secondsPerStep()
            ? "a faster link would help"
            : "a GPU or more free cores would help";
    return member.aside()
        ? String.format(
            Locale.ROOT,
            "it would add only %.1f %% to the others' speed (expected at least %.0f %%); %s",
            100 * member.rate / others,
            100 * LEAST_GAIN,
            remedy)
        : "the others will be done before its next step would arrive; " + remedy;
  }

  private void sortRates() {
    if (rates.length != knownWorkers.all().size()) {
      rates = new double[knownWorkers.all().size()];
      sums = new double[rates.length + 1];
    }
    int next = 0;
    for (KnownWorkers.Member m : knownWorkers.all()) {
      boolean proven = m.live() && !m.guardStatus.suspect() && !Double.isNaN(m.secondsPerStep());
      rates[next++] = proven && !(m.overtaken && !m.waiting) && m.rate > 0 ? m.rate : 0;
    }
    Arrays.sort(rates);
    for (int i = rates.length - 1; i >= 0; i--) {
      sums[i] = sums[i + 1] + rates[i];
    }
  }

  /** The steps per second of the trusted workers that are much faster than that. */
  private double fasterThan(double rate) {
    int first = 0;
    for (int end = rates.length; first < end; ) {
      int middle = (first + end) >>> 1;
      if (rates[middle] > FASTER * rate) {
        end = middle;
      } else {
        first = middle + 1;
      }
    }
    return sums[first];
  }

  /** Steps per second in the rounds that suit the member's link; NaN if its speed is unknown. */
  private double rate(KnownWorkers.Member member) {
    int steps = usualSteps(member);
    return steps / member.roundSeconds(steps, member.overlaps);
  }

  private int usualSteps(KnownWorkers.Member member) {
    double speed = member.speed();
    return schedule.steps(
        new LocalSteps.Situation(
            speed, speed, Double.NaN, 0, member.exchange, () -> new LocalSteps.Share(0, 0.5)));
  }

  /** Whether the member gets no round now. One slow round may be a cold start or a pause. */
  boolean waits(KnownWorkers.Member member, double now) {
    double round = member.roundSeconds(usualSteps(member), false);
    return member.aside()
        && member.tried
        && now < member.assignedAt + (1 + ROUNDS_BETWEEN_TRIALS) * round;
  }
}
