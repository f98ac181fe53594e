package org.estafette.lab.experiment.compression;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.estafette.algorithm.codec.FourBitProvider;
import org.estafette.algorithm.outer.OuterRule;
import org.estafette.algorithm.outer.Rules;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Sender;
import org.estafette.memory.Layout;

/** Streaming DiLoCo against DiLoCo: a quarter of the model at a time, late and in 4 bits. */
final class StreamingClaims implements CompressionClaims {
  private static final OuterRule OUTER = new Rules.Nesterov(0.4, 0.9);

  @Override
  public List<Claim> measure(Effort effort) {
    try (NetworkRuns runs = new NetworkRuns(effort)) {
      double uncompressed = runs.loss(OUTER, k -> Sender.UNCOMPRESSED);
      double atOnce = new StreamedRun(runs, OUTER, 0, 0, n -> Sender.UNCOMPRESSED).loss();
      double late = new StreamedRun(runs, OUTER, 4, 0, n -> Sender.UNCOMPRESSED).loss();
      IntFunction<Sender> bits =
          n -> new EncodedSender(new FourBitProvider(), Map.of(), false, Layout.of("part", n), 0);
      double rounded = new StreamedRun(runs, OUTER, 1, 0, bits).loss();
      double alone = new StreamedRun(runs, OUTER, 0, 1, n -> Sender.UNCOMPRESSED).loss();
      return List.of(
          new Claim(
              "fragments in turn, 4 of 5 steps late, or in 4 bits: within 7 % of DiLoCo",
              text(
                  "excess loss %.0f, %.0f and %.0f against %.0f thousandths",
                  atOnce, late, rounded, uncompressed),
              Math.max(atOnce, Math.max(late, rounded)) <= 1.07 * uncompressed),
          new Claim(
              "15 % worse if workers ignore the merged model (α = 1)",
              text("%.0f", alone), alone >= 1.15 * uncompressed));
    }
  }
}
