package org.estafette.algorithm.scheduler.fixed;

import java.util.Collection;
import java.util.List;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Link;
import org.estafette.algorithm.scheduler.LinkPlan;
import org.estafette.algorithm.scheduler.LinkTerms;
import org.estafette.algorithm.scheduler.Pace;
import org.estafette.algorithm.scheduler.PaceRules;
import org.estafette.algorithm.scheduler.Roster;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.ScheduledWorker;
import org.estafette.algorithm.scheduler.Scheduler;
import org.estafette.algorithm.scheduler.TimedWorker;
import org.estafette.algorithm.scheduler.Wait;
import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/**
 * Gives each worker the whole steps that the schedule names, and judges a link by its latest
 * exchange. A worker that has begun to overlap never stops, and chooses its bits itself.
 */
public final class WholeStepRoster extends Roster {
  /** Which workers wait. */
  public enum Waiting {
    NOBODY,
    /** A worker waits if it adds less than a tenth to the workers that are twice as fast. */
    ADDS_LITTLE,
    /** A worker waits if its step outlasts 32 steps of the fastest worker. */
    STALE;

    /** The most seconds that a step may take, among known steps in ascending order. */
    double limit(double[] steps) {
      if (this == STALE && steps.length > 0) {
        return 32 * steps[0];
      }
      double limit = Double.POSITIVE_INFINITY;
      double speeds = 0;
      for (double step : steps) {
        speeds += 1 / step;
        limit = Math.min(limit, Math.max(2 * step, 10 / speeds));
      }
      return limit;
    }
  }

  /** How the time of a worker's next step is predicted. */
  public enum Estimate {
    /** By its latest round, as in the published schedules. */
    LATEST,
    /** By a running mean, because the steps of a run with rewards vary with their answers. */
    SMOOTHED
  }

  private final Waiting waiting;
  private final Estimate estimate;

  /** What the peers' latest round took beyond its steps. */
  private double exchange;

  public WholeStepRoster(LocalSteps schedule, Waiting waiting, Estimate estimate) {
    super(schedule);
    this.waiting = waiting;
    this.estimate = estimate;
  }

  /** The scheduler of a run without a server. */
  public static Scheduler ofPeers(LocalSteps schedule) {
    return new Scheduler(
        new WholeStepRoster(schedule, Waiting.NOBODY, Estimate.LATEST), new BySpeed(schedule));
  }

  @Override
  public Link newLink() {
    return new Link(new GuessedLinkTimes());
  }

  @Override
  public void stepped(TimedWorker worker, RoundReport report, double share, double overhead) {
    if (estimate == Estimate.SMOOTHED) {
      worker.steps().record(report, share, 0);
    } else if (report.secondsPerStep() > 0) {
      worker.steps().set(report.secondsPerStep());
    }
  }

  @Override
  public void exchanged(double seconds) {
    exchange = seconds;
  }

  @Override
  protected Pace pace(TimedWorker worker, double leastStep) {
    return worker
        .steps()
        .pace(1, worker.mayWait(), worker.rounds(), leastStep)
        .withExchange(exchange, 0);
  }

  @Override
  protected double margin(TimedWorker worker) {
    return 1;
  }

  @Override
  public void replan(Collection<? extends TimedWorker> workers, long batches, double now) {
    if (waiting != Waiting.NOBODY) {
      List<Pace> all =
          workers.stream().filter(TimedWorker::usable).map(w -> paceToPlan(w, now)).toList();
      double[] steps = all.stream().filter(Pace::known).mapToDouble(Pace::step).sorted().toArray();
      plan = RoundPlan.free(all, batches).withFixedLimit(waiting.limit(steps));
    }
  }

  /**
   * One slow step of the fastest worker must not end a wait, so a wait lasts for one more step of
   * the waiting worker.
   */
  @Override
  public @Nullable Wait review(TimedWorker worker, double now) {
    Wait wait = super.review(worker, now);
    Wait before = worker.setAside();
    if (wait != null || before == null) {
      return wait;
    }
    Pace pace = paceAt(worker, now);
    return pace.step() > 2 * plan.fastestStep() && now < before.at() + pace.seconds(pace.smallest())
        ? Wait.since(before.at())
        : null;
  }

  @Override
  public @Nullable Work sharedWork(Pace pace, double seconds) {
    return null;
  }

  @Override
  protected Work ownWork(Pace pace, LocalSteps.Situation situation) {
    return Work.whole(schedule.steps(situation));
  }

  @Override
  public PaceRules paceRules() {
    return new PromptPaces();
  }

  @Override
  public @Nullable LinkPlan link(TimedWorker worker) {
    return null;
  }

  @Override
  public double cost(ScheduledWorker worker, LinkTerms terms) {
    return isWorthHiding(worker, schedule.fastest(), terms)
        ? terms.costOfHidden(worker.link().times.usualSeconds())
        : overhead(worker, terms);
  }

  @Override
  public boolean overlaps(ScheduledWorker worker, int steps, LinkTerms terms) {
    // A round that was lengthened for the copies is too short for the rest of an exchange.
    return isWorthHiding(worker, terms.costOfCopies() > 0 ? schedule.fastest() : steps, terms);
  }

  @Override
  public @Nullable PushFormat format(TimedWorker worker, long turn) {
    return null;
  }

  private static double overhead(ScheduledWorker worker, LinkTerms terms) {
    return terms.overhead(worker, worker.link().times.overhead());
  }

  private static boolean isWorthHiding(ScheduledWorker worker, int steps, LinkTerms terms) {
    return terms.overlapAbove() == 0
        || worker.round().overlaps()
        || (terms.mayOverlap()
            && overhead(worker, terms) > terms.overlapAbove() * steps * worker.steps().step(1));
  }
}
