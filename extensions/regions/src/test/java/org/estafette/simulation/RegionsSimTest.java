package org.estafette.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.WorkerState;
import org.estafette.algorithm.server.region.RegionServer;
import org.estafette.algorithm.server.region.RegionWorker;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultEvent;
import org.estafette.fault.FaultPlan;
import org.estafette.history.HistoryListener;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.junit.jupiter.api.Test;

/** Two regions with a server and three workers each, below one server over slow links. */
class RegionsSimTest {
  private static final int DIMENSION = 4;
  private static final int REGIONS = 2;
  private static final int WORKERS = 6;
  private static final int STEPS = 5;
  private static final int PUSHES = 6;
  private static final long BUDGET = 6000;

  private final VectorPool pool = VectorPool.unbounded("regions", Precision.FLOAT64, DIMENSION);
  private final TreeSet<Integer> shards = new TreeSet<>();
  private final List<Double> scheduleSteps = new ArrayList<>();
  private long localSteps;
  private boolean flushDuringExchange;

  /** Is flushed just before the answer to its first push arrives. */
  private record Flushed(RegionServer region) implements ServerWorker {
    @Override
    public void on(Event event, Effects effects) {
      if (event instanceof Event.Received e
          && e.message() instanceof GlobalModel answer
          && answer.header().version() > 0) {
        region.flush(e.at(), effects);
      }
      region.on(event, effects);
    }

    @Override
    public WorkerState state() {
      return region.state();
    }

    @Override
    public void restore(WorkerState state) {
      region.restore(state);
    }

    @Override
    public boolean atRest() {
      return region.atRest();
    }

    @Override
    public void close() {
      region.close();
    }
  }

  private static ParameterServer server(LocalSteps steps, long budget, int shards, double rate) {
    Float64Vector x = Float64Vector.zeros(DIMENSION);
    x.fill(3);
    long[] sizes = new long[shards];
    Arrays.fill(sizes, 1);
    ServerPlan plan =
        new ServerPlan(
            1,
            1,
            new StalenessPolicy.Constant(),
            0,
            steps,
            GraceWindow.NONE,
            new ShardChoice.Own(),
            sizes,
            budget,
            ServerPlan.ScheduleScope.RUN,
            1);
    return new ParameterServer(
        plan, x, new LinearOuter(new Rules.Sgd(rate), DIMENSION, Precision.FLOAT64));
  }

  private ReferenceTrainer trainer() {
    return new ReferenceTrainer(
        DIMENSION,
        (shard, step, x, g) -> {
          shards.add(shard);
          for (int j = 0; j < DIMENSION; j++) {
            g.set(j, x.get(j) - shard);
          }
          return 1;
        },
        at -> {
          scheduleSteps.add(at);
          return 0.02;
        });
  }

  private SimulatedWorkerParts<ServerWorker> participant(int slot, int incarnation) {
    if (slot < REGIONS) {
      RegionServer region =
          new RegionServer(
              new LocalSgdWorker(1, 20, Double.NaN),
              server(new LocalSteps.Fixed(STEPS), Long.MAX_VALUE, 3, 0.5),
              new RegionServer.Plan(PUSHES, 0.25, new int[] {slot, slot + 2, slot + 4}, false));
      return new SimulatedWorkerParts<>(
          flushDuringExchange ? new Flushed(region) : region, trainer(), StepTime.constant(1));
    }
    ServerWorker worker = new LocalSgdWorker(1, 5, Double.NaN);
    return new SimulatedWorkerParts<>(
        new RegionWorker(worker, PeerId.worker(slot % REGIONS)),
        trainer(),
        StepTime.constant(0.1 + 0.01 * slot));
  }

  private ServerSimulator simulator(ParameterServer above, List<FaultPlan.Timed> faults) {
    Link slow = new Link(3, 0);
    return new ServerSimulator(
        new SimulationPlan(
            REGIONS + WORKERS,
            (from, to) -> from < 0 || to < 0 ? slow : Link.INSTANT,
            MessageLoss.NONE,
            0.5,
            List.of(),
            List.of(),
            new FaultPlan(1, faults),
            null,
            ProcessorTime.FREE),
        new SimulatedServerParts(above, new FifoQueue(QueueOptions.of(8, 1))),
        this::participant,
        pool::lease,
        (at, who, decision) -> {
          if (who.isServer() && decision instanceof Decision.Applied a) {
            localSteps += a.report().steps();
          }
        },
        HistoryListener.NONE,
        FaultEvent.Listener.NONE);
  }

  private double run(FaultPlan.Timed... faults) {
    ParameterServer above =
        server(new RegionServer.Steps(BUDGET, REGIONS, STEPS * PUSHES), BUDGET, 1, 0.5);
    try (ServerSimulator simulator = simulator(above, List.of(faults))) {
      simulator.start();
      simulator.run(1e5, above::finished);
      assertThat(above.finished()).isTrue();
      double seconds = simulator.now();
      simulator.run(seconds + 100, () -> false);
      assertThat(localSteps).isEqualTo(BUDGET);
      for (int j = 0; j < DIMENSION; j++) {
        // The mean of the shards 0 … 5.
        assertThat(above.parameters().get(j)).isBetween(2.0, 3.0);
      }
      return seconds;
    } finally {
      assertThat(pool.outstanding()).isZero();
    }
  }

  @Test
  void nobodyShouldWaitForTheSlowLinkAndEveryShardShouldBeUsed() {
    double seconds = run();
    // Six workers that never wait take 0.15 s a step.
    assertThat(seconds).isLessThan(1.2 * BUDGET / WORKERS * 0.15);
    assertThat(shards).containsExactly(0, 1, 2, 3, 4, 5);
    // The schedule is that of the whole run, not of a region.
    assertThat(scheduleSteps.stream().mapToDouble(s -> s).max().orElseThrow())
        .isBetween(0.9 * BUDGET, 1.1 * BUDGET);
  }

  @Test
  void aFlushDuringAnExchangeShouldNotCountStepsThatNoPushHolds() {
    flushDuringExchange = true;
    ParameterServer above =
        server(new RegionServer.Steps(BUDGET, REGIONS, STEPS * PUSHES), BUDGET, 1, 0.5);
    try (ServerSimulator simulator = simulator(above, List.of())) {
      simulator.start();
      simulator.run(60, () -> false);
      assertThat(localSteps).isEqualTo(REGIONS * PUSHES * STEPS);
    }
  }

  @Test
  void aRegionThatLosesItsServerOrAWorkerShouldContinueWithTheNext() {
    run(
        new FaultPlan.Timed(20, new Fault.Kill(PeerId.worker(0), 8)),
        new FaultPlan.Timed(60, new Fault.Kill(PeerId.worker(3), 5)),
        new FaultPlan.Timed(80, new Fault.Lose(0.2, 10)));
  }
}
