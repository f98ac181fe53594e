package org.estafette.lab.experiment.compression;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.methods.codec.OrqProvider;

/** Levels fitted to the data against evenly spaced ones, both with stochastic rounding. */
final class OrqClaims implements CompressionClaims {
  private static final int SAMPLES = 1 << 14;

  /** The codec's block size: each block has its own levels. */
  private static final int BLOCK = 2048;

  @Override
  public List<Claim> measure(Effort effort) {
    Float64Vector v = Samples.normal(SAMPLES, effort.seed());
    long key = CounterRandom.key(effort.seed(), 26);
    List<Claim> claims = new ArrayList<>();
    for (int levels : new int[] {3, 5, 9}) {
      double placed =
          Samples.error(
              v,
              new EncodedSender(
                  new OrqProvider(),
                  Map.of("orq-levels", levels),
                  false,
                  Layout.of("v", SAMPLES),
                  0));
      double even =
          Samples.error(
              v,
              LossySender.plain(
                  SAMPLES, Compressors.evenLevels(levels, BLOCK, Compressors.Uniform.of(key))));
      claims.add(
          Claim.of(
              "a smaller error than " + levels + " evenly spaced levels",
              placed < even,
              "%.3f against %.3f per variance of normal elements",
              placed,
              even));
    }
    return claims;
  }
}
