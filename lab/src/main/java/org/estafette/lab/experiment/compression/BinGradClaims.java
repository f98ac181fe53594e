package org.estafette.lab.experiment.compression;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import org.estafette.algorithm.codec.OneBitProvider;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Sender;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;

/** One bit per element: BinGrad-b against signs scaled by the mean magnitude. */
final class BinGradClaims implements CompressionClaims {
  private static final int SAMPLES = 1 << 14;

  @Override
  public List<Claim> measure(Effort effort) {
    double[] even = errors(effort, x -> x);
    double[] skewed = errors(effort, Math::exp);
    return List.of(
        new Claim(
            "its error is at most that of scaled signs, and clearly smaller where the elements'"
                + " distribution is skewed",
            text(
                "per variance %.3f against %.3f for normal, %.3f against %.3f for lognormal"
                    + " elements",
                even[0], even[1], skewed[0], skewed[1]),
            even[0] <= 1.01 * even[1] && skewed[0] <= 0.8 * skewed[1]));
  }

  /** Squared errors of both, relative to the elements' variance. */
  private static double[] errors(Effort effort, DoubleUnaryOperator distribution) {
    Float64Vector v = Samples.drawn(SAMPLES, effort.seed(), distribution);
    Sender bins =
        new EncodedSender(new OneBitProvider(), Map.of(), false, Layout.of("v", SAMPLES), 0);
    Sender signs = LossySender.plain(SAMPLES, Compressors.scaledSign());
    return new double[] {Samples.error(v, bins), Samples.error(v, signs)};
  }
}
