package org.estafette.lab.experiment.compression;

import static org.estafette.lab.experiment.ExperimentResult.text;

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
    Float64Vector v = Samples.drawn(SAMPLES, effort.seed(), x -> x);
    long key = CounterRandom.key(effort.seed(), 26);
    List<Claim> claims = new ArrayList<>();
    for (int levels : new int[] {3, 5, 9}) {
      Map<String, Integer> options = Map.of("orq-levels", levels);
      Layout layout = Layout.of("v", SAMPLES);
      Compressor evenly = Compressors.evenLevels(levels, BLOCK, Compressors.Uniform.of(key));
      double placed =
          Samples.error(v, new EncodedSender(new OrqProvider(), options, false, layout, 0));
      double even = Samples.error(v, LossySender.plain(SAMPLES, evenly));
      claims.add(
          new Claim(
              "a smaller error than " + levels + " evenly spaced levels",
              text("%.3f against %.3f per variance of normal elements", placed, even),
              placed < even));
    }
    return claims;
  }
}
