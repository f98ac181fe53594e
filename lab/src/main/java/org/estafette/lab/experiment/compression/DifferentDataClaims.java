package org.estafette.lab.experiment.compression;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;

/** D-QSGD, and the two remedies for workers whose data differ (arXiv 2009.02388). */
final class DifferentDataClaims implements CompressionClaims {
  private static final int DIMENSION = 64;
  private static final int KEPT = 6;

  @Override
  public List<Claim> measure(Effort effort) {
    HeterogeneousQuadratics task = new HeterogeneousQuadratics(10, DIMENSION, effort.seed());
    long key = CounterRandom.key(effort.seed(), 22);
    Compressor largest = Compressors.largest(KEPT);
    double plain =
        task.floor(k ->
            LossySender.plain(
                DIMENSION,
                Compressors.quantized(1, Compressors.Uniform.of(CounterRandom.key(key, k)))));
    double withFeedback = task.floor(k -> LossySender.withFeedback(DIMENSION, largest));
    double shifted =
        task.floor(k ->
            LossySender.shifted(
                DIMENSION,
                largest,
                Compressors.random(KEPT, true, CounterRandom.key(key, k)),
                (double) KEPT / DIMENSION));
    // The same coordinates from all workers: their mean is that of one worker with all data.
    double shared =
        task.floor(k -> LossySender.withFeedback(DIMENSION, Compressors.random(KEPT, false, key)));
    return List.of(
        new Claim(
            "error feedback around learned shifts, and with the same coordinates from all workers,"
                + " reach the optimum where QSGD and plain error feedback do not",
            text(
                "squared distance %.0e and %.0e; QSGD %.1e, error feedback %.1e",
                shifted, shared, plain, withFeedback),
            Math.max(shifted, shared) < 1e-20 && Math.min(plain, withFeedback) > 1e-6));
  }
}
