package org.estafette.algorithm.server;

import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.pace.Agreement;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.Sketcher;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * The policy of {@link ServerPlan#BY_AGREEMENT}: each {@link Claim} is weighed by the {@link
 * Agreement}.
 *
 * <p>Speeds decide only how the allowance is shared. A push is weighed against all rounds that were
 * really out at the same time, so wrong or jumping speeds and newcomers cannot break the bound.
 * Even if ρ is measured wrongly, Σw² stays at or below 1.
 */
final class AgreementWeighting extends PushWeighting.BySpeed {
  /** Many newcomers must not throttle the others while they turn out to be slow. */
  private static final double UNKNOWN_PACE = 0.125;

  private final KnownWorkers workers;
  private final StepBudget budget;
  private final double peakRate;
  private final boolean ownShards;
  private final Agreement agreement = new Agreement();
  private final LongRoundMomentum momentum = new LongRoundMomentum();
  private @Nullable Sketcher sketcher;

  AgreementWeighting(ServerPlan plan, KnownWorkers workers, StepBudget budget) {
    super(workers.active);
    this.workers = workers;
    this.budget = budget;
    this.peakRate = plan.stepScale().peakRate(plan.rate(), plan.budget());
    this.ownShards = plan.ownShards();
  }

  @Override
  public void assigned(KnownWorker worker) {
    Claim.stake(
        worker,
        claim(worker, worker.timings.secondsPerStep() * worker.round().share()),
        workers.all());
  }

  /** Data that nobody else has must not be forgotten because its worker is slow. */
  private double claim(KnownWorker worker, double secondsPerStep) {
    double pace = 1 / (secondsPerStep * active.fastestSpeed());
    if (worker.distrusted()) {
      pace = UNKNOWN_PACE;
    } else if (hasOwnData(worker) || Double.isNaN(active.fastestSpeed())) {
      pace = 1;
    }
    return Agreement.claim(Double.isNaN(pace) ? UNKNOWN_PACE : pace, worker.round().share());
  }

  private boolean hasOwnData(KnownWorker worker) {
    return ownShards || workers.hasOwnData(worker);
  }

  @Override
  public void accepted(PseudoGradient push, KnownWorker sender) {
    FlatVector delta = push.delta().vector();
    if (sketcher == null) {
      sketcher = new Sketcher(delta.length());
    }
    Claim claim = sender.claim;
    if (!claim.known()) {
      claim.own = 1;
      claim.sum = Math.max(1, active.count());
      claim.squares = claim.sum;
    }
    agreement.add(sender.id().slot(), sketcher.of(delta), claim.own, active.count());
    momentum.pushed(push.report().steps(), claim.own / claim.sum);
  }

  @Override
  public Weigher weigher() {
    return (push, sender) -> {
      Claim claim = sender.claim;
      Round round = sender.round();
      double planned = round.steps() * active.stepsPerStepOf(sender) + active.count();
      double promptness = TOLERATED_DELAY * planned / (budget.done() - round.doneBefore());
      return agreement.weight(claim.own, claim.sum, claim.squares)
          * Math.min(1, promptness)
          * reach(push.report(), round);
    };
  }

  @Override
  public double[] ofRound(
      List<PseudoGradient> pushes, LocalSteps schedule, RoundCoordinator.Averaging averaging) {
    int most = pushes.stream().mapToInt(push -> push.report().steps()).max().orElseThrow();
    double[] weights = new double[pushes.size()];
    double sum = 0;
    double squares = 0;
    for (int j = 0; j < weights.length; j++) {
      KnownWorker sender = sender(pushes.get(j));
      RoundReport report = pushes.get(j).report();
      double pace = hasOwnData(sender) ? 1 : (double) report.steps() / most;
      weights[j] = Agreement.claim(pace, sender.round().share());
      sum += weights[j];
      squares += weights[j] * weights[j];
    }
    double reach = reach(pushes.getFirst().report(), sender(pushes.getFirst()).round());
    for (int j = 0; j < weights.length; j++) {
      weights[j] = reach * agreement.weight(weights[j], sum, squares);
    }
    return weights;
  }

  private KnownWorker sender(PseudoGradient push) {
    return Objects.requireNonNull(workers.find(push.header().sender()));
  }

  /** A worker that is alone in its run trains as it would without a server. */
  private double reach(RoundReport report, Round round) {
    int live = 0;
    int longest = 1;
    double claimed = 0;
    for (KnownWorker w : workers.all()) {
      live += w.live() && !w.distrusted() ? 1 : 0;
      if (w.participation.active()) {
        longest = Math.max(longest, w.round().steps());
        claimed += w.claim.own * w.claim.own;
      }
    }
    double tokensOfStep = report.tokens() / (report.steps() * round.share());
    double runSteps = budget.total() * active.shareOfFastest();
    return live <= 1
        ? 1
        : momentum.rate() * Agreement.reach(claimed * tokensOfStep, longest, runSteps, peakRate);
  }

  @Override
  public LongRoundMomentum momentum() {
    return momentum;
  }

  /** Overlap is never switched off again, so one slow exchange must not switch it on. */
  @Override
  public double overhead(Timings timings) {
    return Math.min(timings.overhead(), timings.overlap.seconds());
  }

  /** That makes rounds of four steps. Shorter ones overshoot if they are a whole round late. */
  @Override
  public double leastOverlapCost() {
    return 1;
  }

  @Override
  public boolean passesOverWorkers() {
    return true;
  }

  @Override
  public boolean isAbsent(KnownWorker worker) {
    return worker.distrusted();
  }

  @Override
  public ScheduleState.Weights state() {
    return new ScheduleState.Weights(
        agreement.state(),
        momentum.state(),
        workers.all().stream()
            .map(w -> List.of(w.claim.own, w.claim.sum, w.claim.squares))
            .toList());
  }

  @Override
  public void restore(ScheduleState.Weights saved) {
    agreement.restore(saved.agreement());
    momentum.restore(saved.turn());
    int next = 0;
    for (KnownWorker w : workers.all()) {
      List<Double> claim = saved.claims().get(next++);
      w.claim.own = claim.get(0);
      w.claim.sum = claim.get(1);
      w.claim.squares = claim.get(2);
    }
  }
}
