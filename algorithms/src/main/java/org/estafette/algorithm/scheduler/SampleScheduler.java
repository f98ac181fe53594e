package org.estafette.algorithm.scheduler;

import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.pace.LocalSteps;
import org.jspecify.annotations.Nullable;

/**
 * The scheduler of new runs. It gives each machine the samples that fit into a round of the {@link
 * RoundLength}, and its update the {@link Weights} that follow from them.
 */
public final class SampleScheduler implements Scheduler {
  /** A cut step may end so many of the fastest machine's steps late in a round of its own. */
  private static final double SLACK = 0.25;

  private final LocalSteps schedule;

  /** False if the user has chosen the steps of a round, so that only the weights are left. */
  private final boolean choosesWork;

  private final RoundLength length;
  private final Weights weights;
  private RoundPlan plan = RoundPlan.NONE;

  /**
   * @param schedule gives the fewest steps for a link, or all steps unless it is by cost
   * @param peakRate of the run; NaN unless a step moves each parameter by about that rate, and
   *     learns from the tokens that it reports
   */
  public SampleScheduler(Timing timing, LocalSteps schedule, double peakRate) {
    this.schedule = schedule;
    this.choosesWork = schedule instanceof LocalSteps.ByCost;
    this.length = new RoundLength(choosesWork ? timing : Timing.FREE, schedule);
    this.weights = new Weights(peakRate);
  }

  @Override
  public void replan(Supplier<List<Pace>> paces, long batches) {
    plan = length.plan(paces.get(), batches, plan);
  }

  @Override
  public RoundPlan plan() {
    return plan;
  }

  @Override
  public @Nullable Work sharedWork(Pace pace, double seconds) {
    if (!plan.includes(pace)) {
      return null;
    }
    Work work = pace.fit(seconds - pace.exchange());
    if (plan.timing() != Timing.SYNCHRONOUS) {
      return work;
    }
    // A machine that holds up the round must not make the others' rounds long without limit.
    double most = (plan.steps() + 1) * plan.fastestStep();
    work = seconds - pace.exchange() > most ? pace.fit(plan.steps() * plan.fastestStep()) : work;
    return work == null ? pace.smallest() : work;
  }

  @Override
  public Work ownWork(Pace pace, LocalSteps.Situation situation) {
    int steps = schedule.steps(situation);
    double fastest = situation.fastestSpeed();
    if (!choosesWork || steps > 1 || pace.parts() == 1 || Double.isNaN(fastest)) {
      return Work.whole(steps);
    }
    // The batch is cut if one step would outlast the fastest machine's round over the same link.
    int ofFastest =
        schedule.steps(
            new LocalSteps.Situation(
                fastest,
                fastest,
                situation.slowestAwaited(),
                situation.done(),
                situation.exchange(),
                situation.share(),
                situation.rate(),
                situation.left()));
    Work work = pace.fit(Math.min(pace.step(), (ofFastest + SLACK) / fastest));
    return work == null ? pace.smallest() : work;
  }

  @Override
  public double[] weigh(List<Contribution> round) {
    return weights.ofRound(round, plan);
  }

  @Override
  public double weigh(PseudoGradient push, Machine sender, Crowd crowd) {
    return weights.ofPush(push.report(), sender, crowd, plan);
  }

  @Override
  public void assigned(Machine machine, Crowd crowd) {
    InFlight.begin(machine, Weights.relative(machine, crowd), crowd);
  }

  @Override
  public void accepted(PseudoGradient push, Machine sender, Crowd crowd) {
    weights.accepted(push, sender.inFlight(), crowd.count());
  }

  @Override
  public void sketched(PeerId machine, byte[] sketch, double weight) {
    weights.agreement.add(machine.slot(), sketch, weight, plan.machines());
  }

  @Override
  public boolean passesOverMachines() {
    return true;
  }

  @Override
  public LongRoundMomentum momentum() {
    return weights.momentum;
  }

  /** The agreement that has been measured, from 1/64 to 1. */
  public double agreement() {
    return weights.agreement.value();
  }

  @Override
  public State state(Crowd crowd) {
    List<List<Double>> flights =
        crowd.all().stream()
            .map(Machine::inFlight)
            .map(flight -> List.of(flight.own(), flight.sum(), flight.squares()))
            .toList();
    return new State(weights.agreement.state(), weights.momentum.state(), flights, plan);
  }

  @Override
  public void restore(State saved, Crowd crowd) {
    weights.agreement.restore(saved.agreement());
    weights.momentum.restore(saved.turn());
    plan = Objects.requireNonNullElse(saved.plan(), RoundPlan.NONE);
    int next = 0;
    for (Machine machine : crowd.all()) {
      List<Double> flight = saved.claims().get(next++);
      machine.inFlight().set(flight.get(0), flight.get(1), flight.get(2));
    }
  }
}
