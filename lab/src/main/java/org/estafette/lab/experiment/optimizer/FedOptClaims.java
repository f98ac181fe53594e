package org.estafette.lab.experiment.optimizer;

import static org.estafette.lab.experiment.ExperimentResult.text;
import static org.estafette.lab.experiment.optimizer.BagsOfWords.WORDS;
import static org.estafette.memory.Precision.FLOAT64;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.Sgd;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Rounds;
import org.estafette.memory.Float64Vector;
import org.estafette.methods.outer.FedOpt;
import org.estafette.methods.outer.FedOpt.SecondMoment;

/** FedAdagrad, FedAdam and FedYogi against FedAvg, on sparse features and a grid of both rates. */
final class FedOptClaims implements OptimizerClaims {
  private static final int CLIENTS = 30;
  private static final int PARTICIPANTS = 10;
  private static final int ROUNDS = 40;
  private static final int TASKS = 4;
  private static final double[] CLIENT_RATES = {0.01, 0.03, 0.1, 0.3, 1};
  private static final double[] SERVER_RATES = {0.01, 0.03, 0.1, 0.3, 1, 3, 10};
  private static final double[] FEW_CLIENT_RATES = {0.01, 0.03, 0.3, 1};
  private static final double[] FEW_SERVER_RATES = {0.03, 0.1, 1, 3};

  private record Best(double loss, double client, double server) {
    boolean sameRates(Best other) {
      return client == other.client && server == other.server;
    }

    String rates() {
      return text("%s/%s", client, server);
    }
  }

  @Override
  public List<Claim> measure(Effort effort) {
    List<BagsOfWords> tasks =
        LongStream.range(0, TASKS)
            .mapToObj(i -> new BagsOfWords(CLIENTS, CLIENTS, TASKS * effort.seed() + i))
            .toList();
    Best plain = best(effort, tasks, rate -> new LinearOuter(new Rules.Sgd(rate), WORDS, FLOAT64));
    Map<SecondMoment, Best> adaptive = new EnumMap<>(SecondMoment.class);
    for (SecondMoment rule : SecondMoment.values()) {
      adaptive.put(rule, best(effort, tasks, rate -> server(rule, rate)));
    }
    String rates =
        adaptive.entrySet().stream()
            .map(e -> e.getKey().name().toLowerCase(Locale.ROOT) + " " + e.getValue().rates())
            .collect(Collectors.joining(", "));
    String losses =
        adaptive.entrySet().stream()
            .map(e ->
                text("%s %.3f", e.getKey().name().toLowerCase(Locale.ROOT), e.getValue().loss()))
            .collect(Collectors.joining(", "));
    return List.of(
        new Claim(
            "the best pair of client and server rate differs from FedAvg's",
            "plain " + plain.rates() + ", " + rates,
            adaptive.values().stream().noneMatch(plain::sameRates)),
        new Claim(
            "each beats FedAvg on sparse features, all at their best rates",
            text("loss on held-out clients: plain %.3f, %s", plain.loss(), losses),
            adaptive.values().stream().allMatch(a -> a.loss() < plain.loss())));
  }

  private static FedOpt server(SecondMoment rule, double rate) {
    double beta1 = rule == SecondMoment.ADAGRAD ? 0 : 0.9;
    var coefficients = new FedOpt.Coefficients(rate, beta1, 0.99, 1e-3, false);
    return new FedOpt(rule, coefficients, 0, WORDS, FLOAT64);
  }

  private static Best best(
      Effort effort, List<BagsOfWords> tasks, DoubleFunction<OuterOptimizer> server) {
    Best best = new Best(Double.POSITIVE_INFINITY, Double.NaN, Double.NaN);
    for (double client : effort.quick() ? FEW_CLIENT_RATES : CLIENT_RATES) {
      for (double rate : effort.quick() ? FEW_SERVER_RATES : SERVER_RATES) {
        double loss = 0;
        for (BagsOfWords task : tasks) {
          loss += loss(task, client, server.apply(rate)) / tasks.size();
        }
        if (loss < best.loss()) {
          best = new Best(loss, client, rate);
        }
      }
    }
    return best;
  }

  private static double loss(BagsOfWords task, double rate, OuterOptimizer server) {
    Float64Vector x = Float64Vector.zeros(WORDS);
    Rounds run = new Rounds(x, Rounds.workers(CLIENTS, x, task, new Sgd(0), rate), server);
    for (int round = 0; round < ROUNDS; round++) {
      run.round(4, PARTICIPANTS, CounterRandom.key(2, round));
    }
    return task.loss(x);
  }
}
