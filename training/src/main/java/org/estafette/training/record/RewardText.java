package org.estafette.training.record;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.reward.RewardFigures;
import org.estafette.notice.Texts;
import org.estafette.training.record.summary.TaskScore;
import org.jspecify.annotations.Nullable;

/** Words the {@link RewardFigures}, in the same way for reports and the terminal. */
public final class RewardText {
  /** A figure as users see it. */
  public record Figure(String name, String label, String value, String meaning) {
    String title() {
      return Character.toUpperCase(label.charAt(0)) + label.substring(1);
    }

    @Override
    public String toString() {
      return label + " " + value;
    }
  }

  private RewardText() {}

  /**
   * The reward, and then the other figures that are known. Redraws and failures appear if there are
   * any.
   */
  public static List<Figure> of(Map<String, Double> figures) {
    List<String> names = new ArrayList<>(List.of(RewardFigures.REWARD));
    figures.keySet().stream()
        .filter(n -> n.startsWith(RewardFigures.PART))
        .sorted()
        .forEach(names::add);
    Stream.of(
            RewardFigures.ENTROPY,
            RewardFigures.LENGTH,
            RewardFigures.CUT_OFF,
            RewardFigures.EQUAL_GROUPS)
        .filter(figures::containsKey)
        .forEach(names::add);
    Stream.of(RewardFigures.REDRAWN, RewardFigures.FAILED)
        .filter(name -> figures.getOrDefault(name, 0.0) > 0)
        .forEach(names::add);
    return names.stream().map(n -> figure(n, figures.getOrDefault(n, Double.NaN))).toList();
  }

  /** Those figures in one line. */
  public static String line(Map<String, Double> figures, String separator) {
    return of(figures).stream().map(Figure::toString).collect(Collectors.joining(separator));
  }

  static Figure figure(String name, double value) {
    String share = NumberFormats.percent(value);
    return switch (name) {
      case RewardFigures.ENTROPY ->
          new Figure(name, name, reward(value), "nats for a sampled token");
      case RewardFigures.REDRAWN -> new Figure(name, name, share, "groups that were stuck");
      case RewardFigures.LENGTH ->
          new Figure(name, "length", NumberFormats.count(value), "tokens in an answer");
      case RewardFigures.CUT_OFF -> new Figure(name, "cut off", share, "answers that did not end");
      case RewardFigures.EQUAL_GROUPS ->
          new Figure(name, "equal groups", share, "groups with equal rewards");
      case RewardFigures.FAILED -> new Figure(name, "failed", share, "answers whose reward failed");
      default -> new Figure(name, name, reward(value), "mean of the latest steps");
    };
  }

  /** Three decimals, or a dash. */
  public static String reward(double value) {
    return Double.isNaN(value) ? "–" : Texts.format("%.3f", value);
  }

  /** A score without its interval, or a dash. */
  public static String score(@Nullable TaskScore score) {
    if (score == null) {
      return "–";
    }
    return score.share() ? NumberFormats.percent(score.value()) : reward(score.value());
  }

  /** An answer's reward, and whether it was cut off. */
  public static String mark(RewardedAnswer answer) {
    return reward(answer.reward()) + (answer.cutOff() ? ", cut off" : "");
  }
}
