package org.estafette.lab.experiment.model;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowDataset;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.methods.loss.NoisySoftmax;

/** One worker takes 2,000 steps on 255 rows, which it learns by heart: 17 of each cluster. */
final class NoisySoftmaxClaims implements ModelClaims {
  private record Accuracies(double noisy, double plain) {}

  @Override
  public List<Claim> measure(Effort effort) {
    OverSeeds<Accuracies> runs = OverSeeds.measure(effort, NoisySoftmaxClaims::train);
    return List.of(
        new Claim(
            "with α = 0.3, at least 1.5 points more accurate than softmax on 255 training rows",
            text(
                "%s, softmax %s; ahead by %s",
                runs.text(Accuracies::noisy),
                runs.text(Accuracies::plain),
                runs.text(r -> r.noisy - r.plain)),
            runs.mean(r -> r.noisy - r.plain) >= 0.015));
  }

  private static Accuracies train(long seed) {
    RowDataset data = MixtureClients.rows(255, 1, new Partition.Iid(), seed);
    MixtureClients worker = new MixtureClients(data, 40, 50, 0.1, seed);
    return new Accuracies(
        worker.accuracy(NoisySoftmax.of(0.3, seed)), worker.accuracy(MixtureClients.CROSS_ENTROPY));
  }
}
