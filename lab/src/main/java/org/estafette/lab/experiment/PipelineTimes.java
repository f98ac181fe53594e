package org.estafette.lab.experiment;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.stage.Dsp;
import org.estafette.algorithm.stage.Flush;
import org.estafette.algorithm.stage.Ouroboros;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.stage.Stash;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.stage.chain.ChainTrainer;
import org.estafette.algorithm.stage.chain.Stage;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.memory.Layout;
import org.estafette.simulation.Link;
import org.estafette.simulation.Links;
import org.estafette.simulation.chain.DryStageWork;
import org.estafette.simulation.chain.OperationTime;
import org.estafette.simulation.chain.VirtualChain;

/**
 * The published timings of schedules, in a chain of four real stages that skip the arithmetic. As
 * in the papers, a batch is not divided, links take no time, and the unit is a stage's forward
 * pass.
 */
public final class PipelineTimes {
  private static final int STAGES = 4;
  private static final int BATCHES = 4000;
  private static final List<Integer> QUEUES = List.of(1, 2, 4, 8);

  /** In one batch of so many, one stage is {@link #SLOWNESS} times as slow. */
  private static final int EVERY = 10;

  private static final int SLOWNESS = 3;

  private static final OperationTime KEEPING =
      (_, operation) -> OperationTime.passes(operation, false);
  private static final OperationTime RECOMPUTING =
      (_, operation) -> OperationTime.passes(operation, true);

  private final Device device;
  private final long seed;

  /**
   * @param device that computes in main memory
   * @param seed decides when which stage is slow
   */
  public PipelineTimes(Device device, long seed) {
    this.device = device;
    this.seed = seed;
  }

  /** Measures the time of a batch under each schedule, and what a slow stage costs DSP. */
  public ExperimentResult run() {
    double flush = perBatch(new Flush(), KEEPING);
    double ouroboros = perBatch(new Ouroboros(), KEEPING);
    double ideal = perBatch(new Dsp(1), KEEPING);
    double dsp = perBatch(new Dsp(1), RECOMPUTING);
    double stash = perBatch(new Stash(1), KEEPING);
    Table times =
        new Table(
            "times",
            "Four equal stages and undivided batches; a forward pass takes 1 unit, a backward pass"
                + " 2",
            List.of("schedule", "units a batch", "times the throughput"),
            List.of(
                List.of("flush, which is plain backpropagation here", flush, 1.0),
                List.of("ouroboros", ouroboros, flush / ouroboros),
                List.of("dsp, if repeating a forward pass took no time", ideal, flush / ideal),
                List.of("dsp", dsp, flush / dsp),
                List.of("stash", stash, flush / stash)));
    List<List<Object>> rows = new ArrayList<>();
    List<Double> costs = new ArrayList<>();
    for (int queue : QUEUES) {
      costs.add(percentLost(queue, false));
      rows.add(List.of(queue, costs.getLast(), percentLost(queue, true)));
    }
    Table queues =
        new Table(
            "queues",
            "% of DSP's throughput lost if in one batch of "
                + EVERY
                + ", at random, a stage is "
                + SLOWNESS
                + " times as slow",
            List.of("queue", "any stage", "always the second"),
            rows);
    double one = costs.get(QUEUES.indexOf(1));
    double four = costs.get(QUEUES.indexOf(4));
    return new ExperimentResult(
        List.of(
            new Claim(
                "Ouroboros takes 6 instead of 12 time units a batch with 4 stages",
                text("%.2f instead of %.2f", ouroboros, flush),
                near(ouroboros, 6) && near(flush, 12)),
            new Claim(
                "DSP has 4 times the throughput with 4 stages, less its recomputation",
                text(
                    "%.2f times if repeated forward passes are not counted, %.2f times with them",
                    flush / ideal, flush / dsp),
                near(flush / ideal, 4) && near(flush / dsp, 3)),
            new Claim(
                "weight stashing, which repeats nothing, has 4 times the throughput",
                text("%.2f times", flush / stash),
                near(flush / stash, 4)),
            new Claim(
                "a stage that is slow at times costs DSP less than 10 % with queues of 4, and more"
                    + " with queues of 1",
                text(
                    "%.1f %% with 4, %.1f %% with 1; it is any of the stages, at random",
                    four, one),
                four < 10 && one > four)),
        List.of(times, queues),
        List.of());
  }

  private static boolean near(double measured, double expected) {
    return Math.abs(measured / expected - 1) < 0.005;
  }

  private double percentLost(int queue, boolean alwaysTheSame) {
    OperationTime disturbed =
        (stage, operation) -> {
          long key = CounterRandom.key(seed, operation.number());
          int slow = alwaysTheSame ? 1 : (int) (STAGES * CounterRandom.uniform(key, 1));
          boolean struck = stage == slow && CounterRandom.uniform(key, 0) * EVERY < 1;
          return RECOMPUTING.seconds(stage, operation) * (struck ? SLOWNESS : 1);
        };
    return 100 * (1 - perBatch(new Dsp(queue), RECOMPUTING) / perBatch(new Dsp(queue), disturbed));
  }

  /** The mean over one long round, with the filling and draining of the pipeline. */
  private double perBatch(Schedule schedule, OperationTime time) {
    ChainPlan plan =
        new ChainPlan(
            1,
            IntStream.range(0, STAGES)
                .mapToObj(s -> new ChainPlan.Member(s + 1, new LayerRange(s, s + 1), false))
                .toList(),
            1,
            1,
            1);
    Layout none = Layout.builder().build();
    VirtualChain chain =
        new VirtualChain(
            plan,
            (s, sender) -> new Stage(plan, s, schedule, new DryStageWork(0, _ -> 1), sender),
            time,
            Links.uniform(Link.INSTANT));
    try (ChainTrainer driver =
        new ChainTrainer(
            plan,
            schedule,
            none,
            Collections.nCopies(STAGES, none),
            (_, _, _) -> {},
            TrainerOptions.of(new Sgd(0), LearningRate.constant(0)),
            device,
            chain)) {
      driver.train(new TrainOrder(BATCHES, 0, 0, 0, 1), () -> false);
      return chain.now() / BATCHES;
    }
  }
}
