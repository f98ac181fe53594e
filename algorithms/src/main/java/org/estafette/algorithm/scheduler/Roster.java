package org.estafette.algorithm.scheduler;

import java.util.Collection;
import java.util.function.Supplier;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.pace.LocalSteps;
import org.jspecify.annotations.Nullable;

/**
 * Decides, for a server and for peers, what each worker's step and exchange cost, what work it gets
 * next, how it compresses, and who waits. Runs with weights by agreement use {@link PlannedRoster},
 * and all others the package {@code fixed}. All times are in seconds.
 */
public abstract class Roster {
  protected final LocalSteps schedule;
  protected RoundPlan plan = RoundPlan.NONE;

  protected Roster(LocalSteps schedule) {
    this.schedule = schedule;
  }

  // What a step and an exchange cost.

  /** Creates the link of a new worker. */
  public abstract Link newLink();

  /**
   * Records the steps of a worker's round.
   *
   * @param share the share of a batch that each step had
   * @param overhead the time that the round took beyond its steps; 0 if that is not known
   */
  public abstract void stepped(
      TimedWorker worker, RoundReport report, double share, double overhead);

  /** Records the time of the exchange in a round of peers. */
  public abstract void exchanged(double seconds);

  /** The worker's step and link, as they have been measured. */
  public final Pace pace(TimedWorker worker) {
    return pace(worker, 0);
  }

  /** The worker's pace, given a lower bound on the time of its step. */
  protected abstract Pace pace(TimedWorker worker, double leastStep);

  /** The factor on a worker's step in the decision whether it waits. */
  protected abstract double margin(TimedWorker worker);

  /**
   * The pace by which the worker may have to wait. An unfinished round counts too, because it shows
   * that a worker is slow before its push does.
   */
  protected final Pace paceAt(TimedWorker worker, double now) {
    Pace pace = pace(worker, leastStep(worker, now, 0));
    return pace.withStep(margin(worker) * pace.step());
  }

  private static double leastStep(TimedWorker worker, double now, double withoutRound) {
    Round round = worker.out();
    return round == null
        ? withoutRound
        : worker
            .steps()
            .wholeStep(round.work(), now - round.assignedAt() - worker.link().times.latest());
  }

  /**
   * The pace on which a plan may rely. A suspect or overtaken worker counts as unmeasured, so that
   * it does not displace the sound workers.
   */
  protected final Pace paceToPlan(TimedWorker worker, double now) {
    // A worker that waits for its link keeps its speed. Otherwise the run would look longer, the
    // limit for links would rise, and the worker would come and go.
    if (worker.suspect() || (worker.overtaken() && !plan.isTooFar(pace(worker)))) {
      return pace(worker).withStep(Double.NaN);
    }
    return Double.isNaN(worker.speed())
        ? pace(worker).withStepOfAtLeast(leastStep(worker, now, Double.POSITIVE_INFINITY))
        : paceAt(worker, now);
  }

  // Who waits.

  /** Plans the rounds and the links from now on, for a run of so many batches. */
  public abstract void replan(Collection<? extends TimedWorker> workers, long batches, double now);

  public final RoundPlan plan() {
    return plan;
  }

  public final void restore(RoundPlan saved) {
    plan = saved;
  }

  /** Why the worker must wait under the latest plan; null if it may train. */
  public @Nullable Wait review(TimedWorker worker, double now) {
    if (!plan.waits(paceAt(worker, now))) {
      return null;
    }
    Pace measured = pace(worker);
    Round round = worker.out();
    if (round == null || plan.waits(measured.withStep(margin(worker) * measured.step()))) {
      return Wait.tooSlow(now, worker.link().times, measured, plan, margin(worker));
    }
    double out = now - round.assignedAt();
    return Wait.overdue(now, out, out / plan.fastestStep());
  }

  // What a worker does next.

  /**
   * Chooses a worker's next round.
   *
   * @param seconds the time that is left of the common round; NaN if there is none
   * @param situation is asked for only if the worker gets a round of its own
   */
  public final Offer next(
      TimedWorker worker, double seconds, Supplier<LocalSteps.Situation> situation) {
    Pace pace = pace(worker);
    if (worker.setAside() != null) {
      return new Offer(pace.smallest(), false, "a trial, which shows whether it has become faster");
    }
    Work shared = Double.isNaN(seconds) ? null : sharedWork(pace, seconds);
    return shared != null
        ? new Offer(shared, true, "what fits into the common round")
        : new Offer(ownWork(pace, situation.get()), false, schedule.reason(pace.known()));
  }

  /** A worker's work if it joins the common round with so many seconds left; null if it cannot. */
  public abstract @Nullable Work sharedWork(Pace pace, double seconds);

  /** A worker's work in a round of its own. */
  protected abstract Work ownWork(Pace pace, LocalSteps.Situation situation);

  /** Creates the rules for when peers are told their new work. */
  public abstract PaceRules paceRules();

  // Compression and overlap.

  /** The worker's bits and overlap; null if the roster has not chosen them. */
  public abstract @Nullable LinkPlan link(TimedWorker worker);

  /** The cost of the worker's exchange with a server, as {@link LinkTerms} defines it. */
  public abstract double cost(ScheduledWorker worker, LinkTerms terms);

  /** Whether a server's worker overlaps its exchanges, from this round of so many steps on. */
  public abstract boolean overlaps(ScheduledWorker worker, int steps, LinkTerms terms);

  /** How a compressing worker is to encode the push of that turn; null if the worker chooses. */
  public abstract @Nullable PushFormat format(TimedWorker worker, long turn);
}
