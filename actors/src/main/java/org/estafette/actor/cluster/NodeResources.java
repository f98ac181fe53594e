package org.estafette.actor.cluster;

import java.nio.file.Path;
import java.util.function.Consumer;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.fault.NodeFaults;
import org.estafette.actor.process.Processes;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.run.Placement;
import org.estafette.actor.run.Saving;
import org.estafette.actor.run.TrainingParts;
import org.estafette.actor.run.WorkerChoice;
import org.estafette.actor.transport.ChannelSettings;
import org.estafette.actor.transport.TensorPort;
import org.estafette.actor.worker.TrainingThreads;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.data.UnreadableDataException;
import org.slf4j.LoggerFactory;

/**
 * What a node's roles have opened for a run, and its workers share.
 *
 * @param workers number of workers on this node
 */
record NodeResources(
    long run, TrainingParts training, TensorPort port, TrainingThreads threads, int workers) {
  /**
   * Opens what a joining node needs, using the coordinator's configuration.
   *
   * @param own this node's local configuration
   * @param lost called if the tensor channel fails
   */
  static NodeResources open(
      RunDescription run,
      WorkerRole.Plan plan,
      RunConfig own,
      TrainingThreads threads,
      Consumer<String> lost) {
    RunConfig config =
        ConfigReader.parse(
            run.config(),
            plan.overrides(),
            key ->
                plan.notices()
                    .accept(
                        "  note      the coordinator's release "
                            + run.release()
                            + " has a key that this release does not know and ignores: "
                            + key));
    Processes processes = plan.processes().apply(run.run());
    if (processes == null && config.model().external()) {
      throw new ConfigException(
          "the workers of this run are external training processes (expected the command that"
              + " starts one: estafette node --join "
              + plan.join()
              + " -- python3 train.py)");
    }
    TrainingParts parts;
    try {
      parts =
          TrainingParts.open(config, ReadProgress.NONE, plan.notices(), processes)
              .placed(placement(config, plan), !run.server().onThisMachine());
    } catch (UnreadableDataException e) {
      throw new ConfigException(
          e.getMessage() + "; on this node, give its location with --data PATH");
    }
    try {
      int workers = parts.threads().workers();
      if (processes == null) {
        plan.notices().accept("  compute   " + parts.threads().describe());
        plan.notices().accept("  memory    " + parts.memory().orElseThrow().describe());
      }
      parts.model().openBase();
      String name = "node-" + plan.key();
      var channel =
          run.server().onThisMachine()
              ? ChannelSettings.sharing(config, run.run(), name, Path.of(run.server().directory()))
              : ChannelSettings.own(config, run.run(), name);
      TensorPort port =
          new TensorPort(
              channel,
              own.channel().advertise(),
              config.faults().enabled() ? new NodeFaults(name) : null,
              parts.codecs().payloads(),
              parts.servers().port(workers, 0),
              why -> lost.accept("the tensor channel ended: " + why));
      try {
        port.history().begin(config, run.run(), plan.key(), null);
      } catch (RuntimeException e) {
        port.close();
        throw e;
      }
      return new NodeResources(run.run(), parts, port, threads, workers);
    } catch (RuntimeException e) {
      parts.close();
      throw e;
    }
  }

  private static Placement placement(RunConfig config, WorkerRole.Plan plan) {
    boolean open = plan.workers() == 0;
    return new Placement(
        open ? WorkerChoice.ofNode(config) : new WorkerChoice(plan.workers(), ""),
        false,
        false,
        0,
        Saving.allowed(config, open, false, config::typed),
        Placement.possible(config, false));
  }

  /** Must come before the port is closed, whose vectors the threads use. */
  static void end(TrainingThreads threads) {
    if (!threads.end(20)) {
      LoggerFactory.getLogger(Node.class).warn("a training thread did not end in 20 s");
    }
  }
}
