package org.estafette.lab.experiment;

import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.simulation.Link;
import org.estafette.simulation.ServerSimulator;
import org.estafette.simulation.SimulatedServerParts;
import org.estafette.simulation.SimulatedWorkerParts;
import org.estafette.simulation.SimulationPlan;
import org.estafette.simulation.StepTime;

/** Simulates a server with equally fast workers and instant links. Worker k trains on shard k. */
public final class IdealCluster {
  private IdealCluster() {}

  /** A plan that applies every push with weight 1. */
  public static ServerPlan plan(
      int workers, LocalSteps steps, long budget, ServerPlan.ScheduleScope scope) {
    long[] sizes = new long[workers];
    Arrays.fill(sizes, 1);
    return new ServerPlan(
        1,
        1,
        new StalenessPolicy.Constant(),
        0,
        steps,
        GraceWindow.NONE,
        new ShardChoice.Own(),
        sizes,
        budget,
        scope,
        0);
  }

  /** Trains the server's parameters, with a trainer for each worker. */
  public static void run(
      Server server, int workers, Supplier<LocalTrainer> trainer, BooleanSupplier until) {
    FlatVector x = server.parameters();
    try (ServerSimulator simulator =
        new ServerSimulator(
            SimulationPlan.of(workers, Link.INSTANT),
            new SimulatedServerParts(server, new FifoQueue(QueueOptions.of(100, 1))),
            (slot, incarnation) ->
                new SimulatedWorkerParts<>(
                    new LocalSgdWorker(1, Double.POSITIVE_INFINITY, 1),
                    trainer.get(),
                    StepTime.constant(1)),
            () -> Lease.unpooled(x.precision().zeros(x.length())),
            (at, who, decision) -> {})) {
      simulator.start();
      simulator.run(Double.POSITIVE_INFINITY, until);
    }
  }
}
