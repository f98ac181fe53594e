package org.estafette.algorithm.scheduler;

import java.util.Collection;
import java.util.function.Supplier;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.pace.LocalSteps;
import org.jspecify.annotations.Nullable;

/**
 * Decides for a server and for peers what each worker's step and exchange cost, what it does next,
 * with how many bits, and who waits. {@link PlannedRoster} does so with weights by agreement, and
 * the package {@code fixed} otherwise. All times are in seconds.
 */
public abstract class Roster {
  protected final LocalSteps schedule;
  protected RoundPlan plan = RoundPlan.NONE;

  protected Roster(LocalSteps schedule) {
    this.schedule = schedule;
  }

  // What a step and an exchange cost.

  /** The link of a worker that has just become known. */
  public abstract Link newLink();

  /**
   * Takes in the steps of a worker's round.
   *
   * @param share of a batch that each of them had
   * @param overhead what the round took beyond them; 0 if that is not known
   */
  public abstract void stepped(
      TimedWorker worker, RoundReport report, double share, double overhead);

  /** Takes in the seconds that the exchange of a round has taken among peers. */
  public abstract void exchanged(double seconds);

  /** The worker's step and link, as they have been measured. */
  public final Pace pace(TimedWorker worker) {
    return pace(worker, 0);
  }

  /** The same if its step takes at least so long. */
  protected abstract Pace pace(TimedWorker worker, double leastStep);

  /** The factor on a worker's step in the decision whether it waits. */
  protected abstract double margin(TimedWorker worker);

  /** A round that is still out shows how slow a worker is before its push does. */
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

  /** A fast worker whose pushes are of no use must not displace the sound ones. */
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

  /** The latest plan. */
  public final RoundPlan plan() {
    return plan;
  }

  /** Goes on with a saved plan. */
  public final void restore(RoundPlan saved) {
    plan = saved;
  }

  /** Null if the latest plan has use for the worker. */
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
   * @param seconds that are left of the common round; NaN if there is none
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

  /** New rules for when the peers of a run learn their work. */
  public abstract PaceRules paceRules();

  // How it uses its link.

  /** The worker's bits and overlap; null if the roster has not chosen them. */
  public abstract @Nullable LinkPlan link(TimedWorker worker);

  /** What an exchange with a server costs the worker, or what it is worth if it is overlapped. */
  public abstract double cost(ScheduledWorker worker, LinkTerms terms);

  /** Whether a server's worker overlaps its exchanges from a round of so many steps on. */
  public abstract boolean overlaps(ScheduledWorker worker, int steps, LinkTerms terms);

  /** How a worker that compresses is to encode the push of that turn; null to leave it to it. */
  public abstract @Nullable PushFormat format(TimedWorker worker, long turn);
}
