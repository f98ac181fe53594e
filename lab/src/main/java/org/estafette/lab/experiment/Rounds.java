package org.estafette.lab.experiment;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.random.Permutations;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;

/**
 * Synchronous rounds: the participants take local steps from the same parameters, each one's
 * pseudo-gradient passes through its {@link Sender}, and the server applies the mean of what
 * arrives. Worker k trains on shard k.
 */
public final class Rounds {
  private static final double[] ONE = {1};

  private final FlatVector x;
  private final List<? extends LocalTrainer> workers;
  private final OuterOptimizer server;
  private final long[] steps;
  private final FlatVector push;
  private final FlatVector[] mean;
  private List<? extends Sender> senders;
  private long rounds;

  /**
   * @param x the model, which the rounds update
   */
  public Rounds(FlatVector x, List<? extends LocalTrainer> workers, OuterOptimizer server) {
    this.x = x;
    this.workers = List.copyOf(workers);
    this.server = server;
    this.steps = new long[workers.size()];
    this.push = x.precision().zeros(x.length());
    this.mean = new FlatVector[] {x.precision().zeros(x.length())};
    this.senders = Collections.nCopies(workers.size(), Sender.UNCOMPRESSED);
  }

  /** So many workers in float64, each with that optimizer at a constant rate. */
  public static List<ReferenceTrainer> workers(
      int count,
      FlatVector x,
      ReferenceTrainer.Objective objective,
      InnerOptimizer inner,
      double rate) {
    return Stream.generate(
            () -> new ReferenceTrainer((int) x.length(), objective, _ -> rate, inner))
        .limit(count)
        .toList();
  }

  /** A server that applies the mean as it is. */
  public static OuterOptimizer averaging(FlatVector x) {
    return new LinearOuter(new Rules.Sgd(1), x.length(), x.precision());
  }

  /** The parameters that a single worker reaches from a copy of {@code start}. */
  public static Float64Vector alone(
      Float64Vector start,
      ReferenceTrainer.Objective objective,
      InnerOptimizer inner,
      double rate,
      int steps) {
    Float64Vector x = Float64Vector.of(start.toArray());
    new Rounds(x, workers(1, x, objective, inner, rate), averaging(x)).round(steps);
    return x;
  }

  public Rounds through(IntFunction<? extends Sender> sender) {
    senders = IntStream.range(0, workers.size()).mapToObj(sender).toList();
    return this;
  }

  public void round(int localSteps) {
    round(localSteps, IntStream.range(0, workers.size()));
  }

  /** A round of so many workers, which the key draws without replacement. */
  public void round(int localSteps, int drawn, long key) {
    round(
        localSteps,
        IntStream.range(0, drawn).map(i -> (int) Permutations.at(key, workers.size(), i)));
  }

  private void round(int localSteps, IntStream chosen) {
    int[] participants = chosen.sorted().toArray();
    if (server instanceof PhasedOuter phased) {
      do {
        exchange(phased.question(x), phased.phase(), phased.steps(localSteps), participants);
      } while (phased.phase() != 0);
    } else {
      exchange(x, 0, localSteps, participants);
    }
    rounds++;
  }

  private void exchange(FlatVector sent, int phase, int count, int[] participants) {
    mean[0].fill(0);
    for (int k : participants) {
      LocalTrainer worker = workers.get(k);
      push.copyFrom(sent);
      senders.get(k).startFrom(push);
      worker.load(push);
      worker.train(new TrainOrder(count, k, steps[k], steps[k], 1, phase, 1), () -> false);
      steps[k] += count;
      worker.pseudoGradient(push);
      senders.get(k).send(push, rounds);
      mean[0].axpy(1.0 / participants.length, push);
    }
    server.apply(x, mean, ONE, 1);
  }

  /** Several rounds; returns the mean of what is measured after each of the last ones. */
  public double rounds(int count, int localSteps, int measured, DoubleSupplier value) {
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
