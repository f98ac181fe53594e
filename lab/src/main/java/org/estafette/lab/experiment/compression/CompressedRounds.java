package org.estafette.lab.experiment.compression;

import java.util.Arrays;
import java.util.List;
import java.util.function.DoubleSupplier;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;

/**
 * Synchronous rounds in which each worker's pseudo-gradient passes through a {@link Sender}, and
 * the server applies the mean of what arrives. Worker k trains on shard k.
 */
public final class CompressedRounds {
  private static final double[] ONE = {1};

  private final List<? extends LocalTrainer> workers;
  private final List<? extends Sender> senders;
  private final OuterOptimizer server;
  private final FlatVector parameters;
  private final FlatVector start;
  private final FlatVector push;
  private final FlatVector[] mean;
  private long rounds;
  private long steps;

  /**
   * Creates the workers.
   *
   * @param parameters the model, updated
   * @param senders one for each worker
   */
  public CompressedRounds(
      FlatVector parameters,
      List<? extends LocalTrainer> workers,
      List<? extends Sender> senders,
      OuterOptimizer server) {
    this.parameters = parameters;
    this.workers = List.copyOf(workers);
    this.senders = List.copyOf(senders);
    this.server = server;
    this.start = zeros();
    this.push = zeros();
    this.mean = new FlatVector[] {zeros()};
  }

  private FlatVector zeros() {
    return parameters.precision().zeros(parameters.length());
  }

  /** A round of all workers. */
  public void round(int localSteps) {
    mean[0].fill(0);
    for (int k = 0; k < workers.size(); k++) {
      start.copyFrom(parameters);
      senders.get(k).startFrom(start);
      LocalTrainer worker = workers.get(k);
      worker.load(start);
      worker.train(new TrainOrder(localSteps, k, steps, steps, 1), () -> false);
      worker.pseudoGradient(push);
      senders.get(k).send(push, rounds);
      mean[0].axpy(1.0 / workers.size(), push);
    }
    server.apply(parameters, mean, ONE, 1);
    rounds++;
    steps += localSteps;
  }

  /** Several rounds; returns the mean of what is measured after each of the last ones. */
  double rounds(int count, int localSteps, int measured, DoubleSupplier value) {
    double[] last = new double[measured];
    for (int round = 0; round < count; round++) {
      round(localSteps);
      if (round >= count - measured) {
        last[round - count + measured] = value.getAsDouble();
      }
    }
    return Arrays.stream(last).average().orElseThrow();
  }
}
