package org.estafette.lab.experiment.compression;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import java.util.Map;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Sender;
import org.estafette.memory.Float64Vector;
import org.estafette.methods.codec.PowerProvider;

/** Rank-2 approximation, with and without error feedback, each at its best learning rate. */
final class PowerSgdClaims implements CompressionClaims {

  @Override
  public List<Claim> measure(Effort effort) {
    MatrixRegression task = new MatrixRegression(effort.seed());
    double exact = task.best(k -> Sender.UNCOMPRESSED);
    EncodedSender first = sender(true, 0);
    double rank2 = task.best(k -> sender(true, k));
    double withoutFeedback = task.best(k -> sender(false, k));
    first.send(Float64Vector.zeros(MatrixRegression.LAYOUT.length()), 0);
    return List.of(
        new Claim(
            "rank 2 with error feedback ends within 3 % of exact gradients, at 12 % of their size",
            text(
                "relative loss %.5f against %.5f, at %.1f %% of the bytes",
                rank2, exact, 100 * first.share()),
            rank2 <= 1.03 * exact),
        new Claim(
            "without error feedback the loss is 1.5 times higher",
            text("%.5f", withoutFeedback),
            withoutFeedback >= 1.5 * rank2));
  }

  private static EncodedSender sender(boolean feedback, int k) {
    return new EncodedSender(
        new PowerProvider(), Map.of("rank", 2), feedback, MatrixRegression.LAYOUT, k);
  }
}
