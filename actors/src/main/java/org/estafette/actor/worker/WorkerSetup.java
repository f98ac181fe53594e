package org.estafette.actor.worker;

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
 * @param index of the worker in the configuration, which determines its device
 * @param run number of the run
 * @param parts of the run, which the workers of a node share
 * @param port for tensors
 * @param threads keeps track of the training thread, which may outlive the actor by a step
 * @param facts what it tells the run about its machine
 * @param listener follows its progress
 * @param trainer makes its trainer from its encoder, on its own thread
 * @param region whose server it exchanges with; empty for the run's own
 * @param redirect has its participant address that server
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
    String region,
    UnaryOperator<ServerWorker> redirect) {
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
        "",
        UnaryOperator.identity());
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

  /** A copy that trains in another way. */
  public WorkerSetup training(Function<@Nullable PushEncoder, LocalTrainer> other) {
    return new WorkerSetup(
        key, index, run, parts, port, threads, facts, listener, other, region, redirect);
  }

  /** A copy for a worker of that region. */
  public WorkerSetup in(String name, UnaryOperator<ServerWorker> toServer) {
    return new WorkerSetup(
        key,
        index,
        run,
        parts,
        port,
        threads,
        facts.noting("in " + name),
        listener,
        trainer,
        name,
        toServer);
  }
}
