package org.estafette.lab.experiment.compression;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import java.util.Map;
import org.estafette.algorithm.codec.TopKProvider;
import org.estafette.algorithm.outer.Rules;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Sender;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;

/** The largest elements in two bits, with error feedback instead of outer momentum. */
final class SparseLoCoClaims implements CompressionClaims {
  private static final Map<String, Object> OPTIONS = Map.of("share", 1 / 64.0);

  @Override
  public List<Claim> measure(Effort effort) {
    try (NetworkRuns runs = new NetworkRuns(effort)) {
      double dense = runs.loss(new Rules.Sgd(1), k -> Sender.UNCOMPRESSED);
      // The mean over all workers is small where few of them have sent an element.
      Rules.Sgd outer = new Rules.Sgd(NetworkRuns.WORKERS);
      double sparse = runs.loss(outer, k -> sender(RandomNetwork.layout(), true, k));
      double withoutFeedback = runs.loss(outer, k -> sender(RandomNetwork.layout(), false, k));
      double factor = factor(effort);
      return List.of(
          new Claim(
              "at 146 times fewer bytes, 10 % better than plain averaging",
              text(
                  "excess loss %.0f against %.0f thousandths; %.0f times fewer bytes of a large"
                      + " tensor",
                  sparse, dense, factor),
              factor >= 146 && sparse <= 0.9 * dense),
          new Claim(
              "without error feedback it loses 40 %",
              text("%.0f against %.0f", withoutFeedback, sparse), withoutFeedback >= 1.4 * sparse));
    }
  }

  /** The compression ratio for a tensor so large that section headers are negligible. */
  private static double factor(Effort effort) {
    Float64Vector v = Samples.drawn(1 << 18, effort.seed(), x -> x);
    EncodedSender sender = sender(Layout.of("v", (int) v.length()), true, 0);
    sender.send(v, 0);
    return 1 / sender.share();
  }

  private static EncodedSender sender(Layout layout, boolean feedback, int k) {
    return new EncodedSender(new TopKProvider(), OPTIONS, feedback, layout, k);
  }
}
