package org.estafette.cli.model;

import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.train.Measurement;
import org.estafette.notice.Texts;
import org.estafette.training.record.NumberFormats;

/**
 * The result of {@code evaluate}.
 *
 * @param bytesPerToken bytes of text that a token stands for; 0 for models of other data
 * @param limited whether the limit on batches was reached
 * @param ofAverage loss of the running mean of the parameters; NaN if there is none
 * @param details what an extension adds
 */
record EvaluationReport(
    Path model,
    Measurement measured,
    double bytesPerToken,
    boolean limited,
    double ofAverage,
    Evaluation.Details details) {
  private static final double BIT = Math.log(2);

  /** Whether the loss is a mean over tokens, and not over pairs of preferences. */
  private boolean perToken() {
    return measured.terms() == measured.counted();
  }

  String toJson() {
    Score score = measured.score();
    StringBuilder json = new StringBuilder();
    json.append(
        Texts.format(
            "{\"checkpoint\": %s, \"validation_loss\": %.6f,",
            ConfigUtil.quoteString(model.toString()), score.loss()));
    if (score.classifies()) {
      json.append(Texts.format(" \"validation_accuracy\": %.6f,", score.accuracy()));
    }
    if (bytesPerToken > 0 && perToken()) {
      json.append(
          Texts.format(
              " \"perplexity\": %.6f, \"loss_per_byte\": %.6f,",
              Math.exp(score.loss()), score.loss() / bytesPerToken));
    }
    if (!Double.isNaN(ofAverage)) {
      json.append(Texts.format(" \"validation_loss_of_average\": %.6f,", ofAverage));
    }
    details.fields().forEach((name, value) -> json.append(" \"" + name + "\": " + value + ","));
    if (bytesPerToken > 0) {
      json.append(" \"counted_tokens\": ").append(measured.counted()).append(',');
    }
    json.append(
        Texts.format(
            " \"tokens\": %d, \"tokens_available\": %d, \"batches\": %d}",
            measured.tokens(), measured.available(), measured.batches()));
    return json.toString();
  }

  @Override
  public String toString() {
    Score score = measured.score();
    double loss = score.loss();
    String text = Texts.format("validation loss %.4f nats", loss);
    if (!perToken()) {
      text += Texts.format(" in the mean of %,d pairs", measured.terms());
    } else if (bytesPerToken > 0 && bytesPerToken != 1) {
      double perByte = loss / bytesPerToken;
      text += Texts.format(" per token, %.4f nats (%.4f bits) per byte", perByte, perByte / BIT);
    } else {
      text += Texts.format(" (%.4f bits)", loss / BIT);
    }
    if (bytesPerToken > 0 && perToken()) {
      text += Texts.format(", perplexity %.4g", Math.exp(loss));
    }
    if (score.classifies()) {
      text += ", " + NumberFormats.percent(score.accuracy()) + " correct";
    }
    String unit = bytesPerToken > 0 ? "tokens" : "samples";
    text +=
        measured.counted() < measured.tokens()
            ? Texts.format(
                " over %,d counted tokens of %,d, %s", measured.counted(), measured.tokens(), model)
            : Texts.format(" over %,d %s, %s", measured.tokens(), unit, model);
    if (measured.tokens() < measured.available()) {
      text +=
          Texts.format(
              "%nmeasured only %,d of %,d %s: %s",
              measured.tokens(),
              measured.available(),
              unit,
              limited
                  ? "the limit is --batches " + measured.batches()
                  : "this model reads only full sequences");
    }
    text +=
        details.lines().stream()
            .map(line -> System.lineSeparator() + line)
            .collect(Collectors.joining());
    return Double.isNaN(ofAverage)
        ? text
        : text + Texts.format("%nrunning mean    %.4f nats (outer.average)", ofAverage);
  }
}
