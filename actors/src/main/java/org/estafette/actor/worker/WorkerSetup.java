package org.estafette.actor.worker;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.kernel.ComputeThreads;
import org.estafette.training.config.RunConfig;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.run.RunParts;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;

/**
 * What a worker's actor needs.
 *
 * @param key identifies the worker across restarts: a replacement with the same key gets its slot
 * @param index the worker's position in the configuration, which determines its device
 * @param threads keeps track of the training thread, which may outlive the actor by a step
 * @param trainer makes the trainer from the worker's encoder, on the training thread
 * @param subserver the server with which the worker exchanges; empty for the run's own
 */
public record WorkerSetup(
    String key,
    int index,
    long run,
    RunParts parts,
    TensorPort port,
    TrainingThreads threads,
    NodeFacts facts,
    WorkerListener listener,
    Function<@Nullable PushEncoder, LocalTrainer> trainer,
    Optional<Subserver> subserver) {

  /**
   * A server between a worker and the run's own.
   *
   * @param role with which the worker registers
   * @param lost why the worker gives up its round when it has to register again
   * @param redirect wraps the worker's participant so that it addresses the subserver
   */
  public record Subserver(String role, String lost, UnaryOperator<ServerWorker> redirect) {}

  /** For a worker whose steps the node's engine takes. */
  public WorkerSetup(
      String key,
      int index,
      long run,
      RunParts parts,
      TensorPort port,
      TrainingThreads threads,
      NodeFacts facts,
      WorkerListener listener) {
    this(
        key,
        index,
        run,
        parts,
        port,
        threads,
        facts,
        listener,
        encoder -> parts.engine().newTrainer(index, encoder),
        Optional.empty());
  }

  RunConfig config() {
    return parts.config();
  }

  ConfiguredModel model() {
    return parts.model();
  }

  /** Makes the trainer on the worker's own thread, which keeps its share of the cores for good. */
  LocalTrainer newTrainer(@Nullable PushEncoder encoder) {
    ComputeThreads.use(parts.threads().each());
    return trainer.apply(encoder);
  }

  /** A copy with another trainer. */
  public WorkerSetup training(Function<@Nullable PushEncoder, LocalTrainer> other) {
    return new WorkerSetup(
        key, index, run, parts, port, threads, facts, listener, other, subserver);
  }

  /** A copy for a worker of that subserver, with a remark in its facts. */
  public WorkerSetup behind(Subserver server, String remark) {
    return new WorkerSetup(
        key,
        index,
        run,
        parts,
        port,
        threads,
        facts.noting(remark),
        listener,
        trainer,
        Optional.of(server));
  }
}
