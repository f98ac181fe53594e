package org.estafette.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.ScaledRate;
import org.estafette.algorithm.train.StepScale;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.fault.FaultPlan;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;

/**
 * The schedule of a tuned fine-tune in virtual time, without a model. A step of the first worker
 * takes a second, and no worker knows its speed beforehand.
 */
final class ToyFineTune {
  private final int budget;
  private final VectorPool pool = VectorPool.unbounded("toy", Precision.FLOAT32, 1);
  private final List<StepTime> times = new ArrayList<>();
  private final List<Link> links = new ArrayList<>();
  private final List<SimulationPlan.Join> joins = new ArrayList<>();
  private final List<SimulationPlan.Death> deaths = new ArrayList<>();

  boolean usesAll;
  boolean rewards;
  int withOwnData = -1;

  /** Whether that worker's steps come on top of the run's. */
  boolean extraSteps;

  /** The steps of its data that it has then taken, in their order. */
  final List<Long> ownSteps = new ArrayList<>();

  /** Of the logarithm of a round's time. */
  double jitter;

  /** Whether pushes are averaged by speed, with a scaled rate. */
  boolean averages;

  double overlapAbove = 0.1;

  /** The run is saved and resumed whenever it is at rest after that many further events. */
  long resumeEvery = Long.MAX_VALUE;

  int resumes;

  /** All decisions with their times. */
  final List<String> log = new ArrayList<>();

  long seed;
  double timeout = Double.POSITIVE_INFINITY;

  /** What the run has come to: the steps in the model by worker, and the repeated rounds. */
  final int[] steps = new int[32];

  final List<Decision.Applied> applied = new ArrayList<>();
  int repeated;
  long answerBytes;

  /** What the server has said in the course of the run about not using the second worker. */
  final Set<String> whyUnused = new HashSet<>();

  /** The first worker is beside the server. */
  ToyFineTune(int budget) {
    this(budget, StepTime.constant(1), 0.02);
  }

  ToyFineTune(int budget, StepTime first, double exchange) {
    this.budget = budget;
    with(first, exchange);
  }

  /** Adds a worker whose push and answer together take that many seconds. */
  ToyFineTune with(double speed, double exchange) {
    return with(StepTime.constant(1 / speed), exchange);
  }

  ToyFineTune with(StepTime time, double exchange) {
    times.add(time);
    links.add(new Link(0, exchange / 2));
    return this;
  }

  ToyFineTune joining(int slot, double at) {
    joins.add(new SimulationPlan.Join(at, slot));
    return this;
  }

  ToyFineTune leaving(int slot, double at) {
    deaths.add(new SimulationPlan.Death(at, slot, Double.POSITIVE_INFINITY));
    return this;
  }

  /** The worker dies, and one as fast as the first takes its slot a second later. */
  ToyFineTune restarting(int slot, double at) {
    deaths.add(new SimulationPlan.Death(at, slot, 1));
    return this;
  }

  /** Runs, checks that each step has entered the model once, and returns the seconds. */
  double seconds() {
    TrainOrder[] orders = new TrainOrder[times.size()];
    int[] taken = new int[budget];
    ServerSimulator simulator = simulator(orders, taken);
    simulator.start();
    while (true) {
      ServerSimulator running = simulator;
      long begin = running.handled();
      running.run(
          1e5,
          () ->
              running.server().finished()
                  || (running.handled() - begin >= resumeEvery && running.atRest()));
      try (running) {
        if (running.server().finished()
            || running.handled() - begin < resumeEvery
            || !running.atRest()) {
          assertThat(Arrays.stream(taken)).as("seed %d", seed).containsOnly(1);
          answerBytes = running.answerBytes();
          return running.now();
        }
        simulator = simulator(orders, taken);
        simulator.restore(SimulatorTest.copy(running.state(), pool));
        resumes++;
      }
    }
  }

  private ServerSimulator simulator(TrainOrder[] orders, int[] taken) {
    ServerPlan plan =
        new ServerPlan(
                1,
                averages ? ServerPlan.BY_SPEED : ServerPlan.BY_STEPS,
                new StalenessPolicy.Constant(),
                0,
                new LocalSteps.ByCost(1, 0.3, 0.03, usesAll, Double.POSITIVE_INFINITY),
                GraceWindow.ofRound(0.25),
                new ShardChoice.Shared(),
                new long[1],
                budget,
                ServerPlan.ScheduleScope.RUN,
                1)
            .withOverlap(overlapAbove)
            .with(
                rewards
                    ? GuardPlan.STANDARD.withRewards(new GuardPlan.Rewards(8, false))
                    : GuardPlan.STANDARD);
    LearningRate rate = new ScaledRate(LearningRate.constant(1), 2);
    ParameterServer server =
        new ParameterServer(
            averages ? plan.with(rate, StepScale.NORMALIZED) : plan,
            Float32Vector.allocate(1),
            new LinearOuter(new Rules.Sgd(1), 1, Precision.FLOAT32));
    if (withOwnData >= 0) {
      server.admit(PeerId.worker(withOwnData), true, false);
      server.extraSteps(extraSteps);
    }
    return new ServerSimulator(
        new SimulationPlan(
            times.size(),
            (from, to) -> links.get(Math.max(from, to)),
            MessageLoss.NONE,
            0,
            deaths,
            joins,
            FaultPlan.NONE,
            null,
            ProcessorTime.FREE),
        new SimulatedServerParts(server, new FifoQueue(QueueOptions.of(64, 1))),
        (slot, incarnation) ->
            new SimulatedWorkerParts<>(
                new LocalSgdWorker(1, timeout, Double.NaN),
                new Steps(),
                (round, n) ->
                    (incarnation > 1 ? times.getFirst() : times.get(slot)).seconds(round, n)
                        * Math.exp(
                            jitter
                                * CounterRandom.gaussian(CounterRandom.key(seed, slot, 0), round))),
        pool::lease,
        (at, who, decision) -> {
          log.add(at + " " + who + " " + decision);
          whyUnused.add(server.whyUnused(PeerId.worker(1)));
          if (decision instanceof Decision.Assigned a) {
            orders[a.worker().slot()] = a.assignment().order();
            repeated += a.assignment().reason().contains("late") ? 1 : 0;
          } else if (decision instanceof Decision.Applied a) {
            int slot = a.header().sender().slot();
            applied.add(a);
            steps[slot] += a.report().steps();
            for (int i = 0; i < a.report().steps(); i++) {
              if (extraSteps && slot == withOwnData) {
                ownSteps.add(orders[slot].shardStep() + i);
              } else {
                taken[(int) orders[slot].shardStep() + i]++;
              }
            }
          }
        });
  }

  /** Every step moves the only parameter equally. */
  private static final class Steps extends StatelessTrainer {
    private int steps;

    Steps() {
      super(1);
    }

    @Override
    public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
      steps = order.steps();
      return new TrainedRound(steps, steps, 1, 1, 1);
    }

    @Override
    public void pseudoGradient(FlatVector into) {
      into.fill(Math.sqrt(steps));
    }
  }
}
