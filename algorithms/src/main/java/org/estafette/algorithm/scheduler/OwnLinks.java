package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.CHANCE;
import static org.estafette.algorithm.scheduler.Constants.COLD_SECONDS;
import static org.estafette.algorithm.scheduler.Constants.COSTLY_SHARE;
import static org.estafette.algorithm.scheduler.Constants.EARLY_STEPS;
import static org.estafette.algorithm.scheduler.Constants.FEWEST_BULKS;
import static org.estafette.algorithm.scheduler.Constants.FEWEST_CYCLES;
import static org.estafette.algorithm.scheduler.Constants.FEWEST_LONG_CYCLES;
import static org.estafette.algorithm.scheduler.Constants.FILL;
import static org.estafette.algorithm.scheduler.Constants.LEAST_LATE;
import static org.estafette.algorithm.scheduler.Constants.LONG_CYCLE;
import static org.estafette.algorithm.scheduler.Constants.MARGIN;
import static org.estafette.algorithm.scheduler.Constants.SHORTEST_CYCLE;
import static org.estafette.algorithm.scheduler.Constants.USUAL_CYCLES;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The links of a server's workers. Each has its own plan, and a slow one delays only its worker.
 *
 * @param longestStall the steps for which a worker rather waits for an exchange than overlaps it
 * @param mayTakeTurns whether the run may take {@link LongRounds} in fragments
 */
record OwnLinks(double longestStall, boolean mayTakeTurns) implements Links {
  @Override
  public @Nullable LinkPlan plan(TimedWorker worker) {
    return worker.link().plan();
  }

  @Override
  public Pace over(TimedWorker worker, Pace pace) {
    LinkPlan plan = plan(worker);
    if (plan == null) {
      return pace;
    }
    double margin = PlannedRoster.marginOf(worker);
    return (worker.mayWait() && plan.seconds() > COLD_SECONDS ? pace.dispensable() : pace)
        .withExchange(margin * plan.stall(), margin * worker.link().hidden())
        .withDirect(worker.link().isDirect());
  }

  @Override
  public int replan(Collection<? extends TimedWorker> workers, RoundPlan run) {
    List<? extends TimedWorker> crowd =
        workers.stream().filter(w -> w.usable() && w.setAside() == null && w.speed() > 0).toList();
    double step = run.fastestStep();
    double longestBulk = step * ofLongestCycle(run.runSteps());
    boolean takesTurns =
        mayTakeTurns
            && crowd.size() > 1
            && shareOf(crowd, link -> link.isCostly(step)) >= COSTLY_SHARE
            && shareOf(
                    crowd, link -> link.bulk(step) > longestBulk * (link.takesTurns() ? MARGIN : 1))
                < COSTLY_SHARE;
    double together = step * crowd.stream().mapToDouble(TimedWorker::speed).sum();
    // A cycle has T / (100·S) steps, but from 4 to 8, for a run of T steps and a total speed of S.
    // USUAL_CYCLES and SHORTEST_CYCLE have the evidence.
    double fitting = run.runSteps() / (USUAL_CYCLES * Math.max(1, together));
    double cycle = Math.clamp(fitting, SHORTEST_CYCLE, 2 * SHORTEST_CYCLE);
    for (TimedWorker worker : workers) {
      Link link = worker.link();
      if (takesTurns && link.mayOverlap()) {
        link.planLongRounds(run, cycle);
      } else {
        link.planShortRounds(run, link.mayOverlap() ? longestStall : Double.POSITIVE_INFINITY);
      }
    }
    LinkPlan usual = takesTurns ? usualPlan(crowd) : null;
    if (usual == null) {
      return 1;
    }
    workers.stream()
        .map(TimedWorker::link)
        .filter(Link::follows)
        .forEach(link -> link.follow(usual));
    return shareOf(crowd, Link::takesTurns) >= COSTLY_SHARE ? usual.level().fragments() : 1;
  }

  /** The longest {@link Link#bulk}, in steps, with which long rounds beat short ones. */
  private static double ofLongestCycle(double runSteps) {
    double usual = Math.min(FILL * LONG_CYCLE, runSteps / FEWEST_CYCLES);
    return Math.max(Math.max(ofShortestCycle(runSteps), usual), runSteps / FEWEST_LONG_CYCLES);
  }

  /** The longest {@link Link#bulk}, in steps, that the shortest cycle hides and the run allows. */
  private static double ofShortestCycle(double runSteps) {
    return Math.min(FILL * SHORTEST_CYCLE, runSteps / FEWEST_BULKS);
  }

  /**
   * The first steps from random weights do not count towards the limit, because they gain little
   * from further samples, and lose much by stale ones.
   */
  @Override
  public Map<TimedWorker, Wait> tooSlow(
      List<? extends TimedWorker> workers, TimedWorker fastest, RoundPlan run, double now) {
    double step = run.fastestStep();
    if (!mayTakeTurns) {
      return Map.of();
    }
    double afterStart = Math.min(run.runSteps(), 2 * (run.runSteps() - EARLY_STEPS));
    double ofRun = step * Math.max(ofShortestCycle(run.runSteps()), afterStart / FEWEST_BULKS);
    // The fastest worker never waits, so any link that is about as good as its own will do.
    double least = Math.max(LEAST_LATE, CHANCE * CHANCE * fastest.link().bulk(step));
    Map<TimedWorker, Wait> waits = new HashMap<>();
    for (TimedWorker worker : workers) {
      double bulk = worker.link().bulk(step);
      double limit = Math.max(least, ofRun / PlannedRoster.marginOf(worker));
      if (bulk > limit) {
        waits.put(
            worker,
            Wait.slowLine(now, bulk / step, limit / step, run.runSteps() > 2 * EARLY_STEPS));
      }
    }
    return waits;
  }

  /** The share of the total speed that belongs to the workers whose links match. */
  private static double shareOf(List<? extends TimedWorker> crowd, Predicate<Link> which) {
    return crowd.stream().filter(w -> which.test(w.link())).mapToDouble(TimedWorker::speed).sum()
        / crowd.stream().mapToDouble(TimedWorker::speed).sum();
  }

  /**
   * The median plan among the links that need fragments, or among their followers if no link does;
   * null if no worker can send fragments.
   */
  private static @Nullable LinkPlan usualPlan(List<? extends TimedWorker> crowd) {
    List<Link> links = crowd.stream().map(TimedWorker::link).filter(Link::takesTurns).toList();
    boolean allFollow = links.stream().allMatch(Link::follows);
    List<LinkPlan> plans =
        links.stream()
            .filter(link -> allFollow || !link.follows())
            .map(link -> Objects.requireNonNull(link.plan()))
            .sorted(Comparator.comparingDouble(plan -> plan.level().perParameter()))
            .toList();
    return plans.isEmpty() ? null : plans.get((plans.size() - 1) / 2);
  }
}
