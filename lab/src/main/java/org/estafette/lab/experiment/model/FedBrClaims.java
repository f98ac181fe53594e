package org.estafette.lab.experiment.model;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowDataset;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.methods.loss.FedBr;

/** FedBR with both of its terms against FedAvg: 10 clients, 40 rounds of 20 steps. */
final class FedBrClaims implements ModelClaims {
  private record Accuracies(double fedBr, double fedAvg) {}

  @Override
  public List<Claim> measure(Effort effort) {
    OverSeeds<Accuracies> runs = OverSeeds.measure(effort, FedBrClaims::train);
    return List.of(
        new Claim(
            "at least 1 point more accurate than FedAvg at α = 0.3",
            text(
                "%s, FedAvg %s; ahead by %s",
                runs.text(Accuracies::fedBr),
                runs.text(Accuracies::fedAvg),
                runs.text(r -> r.fedBr - r.fedAvg)),
            runs.mean(r -> r.fedBr - r.fedAvg) >= 0.01));
  }

  private static Accuracies train(long seed) {
    RowDataset data = MixtureClients.rows(6000, 10, new Partition.Dirichlet(0.3), seed);
    MixtureClients clients = new MixtureClients(data, 40, 20, 0.1, seed);
    return new Accuracies(
        clients.accuracy(FedBr.of(FedBr.Options.DEFAULT, data, seed)),
        clients.accuracy(MixtureClients.CROSS_ENTROPY));
  }
}
