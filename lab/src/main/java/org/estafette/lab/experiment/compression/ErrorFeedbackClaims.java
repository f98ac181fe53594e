package org.estafette.lab.experiment.compression;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import java.util.Map;
import org.estafette.algorithm.codec.TopKProvider;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.memory.Layout;

/** Top-k with error feedback against unbiased compression, on workers whose data differ. */
final class ErrorFeedbackClaims implements CompressionClaims {
  private static final int DIMENSION = 64;
  private static final int KEPT = 6;

  @Override
  public List<Claim> measure(Effort effort) {
    Layout layout = Layout.of("x", DIMENSION);
    Map<String, Object> share = Map.of("share", (double) KEPT / DIMENSION);
    HeterogeneousQuadratics task = new HeterogeneousQuadratics(10, DIMENSION, effort.seed());
    double withFeedback =
        task.floor(k -> new EncodedSender(new TopKProvider(), share, true, layout, k));
    double random =
        task.floor(k ->
            LossySender.plain(
                DIMENSION,
                Compressors.random(KEPT, true, CounterRandom.key(effort.seed(), 20, k))));
    return List.of(
        new Claim(
            "on heterogeneous data, top-k gets 10 times closer to the optimum than unbiased"
                + " compression to the same number of elements",
            text("squared distance %.1e against %.1e", withFeedback, random),
            10 * withFeedback <= random));
  }
}
