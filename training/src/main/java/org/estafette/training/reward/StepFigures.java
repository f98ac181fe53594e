package org.estafette.training.reward;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.reward.Group;
import org.estafette.algorithm.reward.RewardFigures;
import org.estafette.training.score.Grades;
import org.jspecify.annotations.Nullable;

/** What a step reports on its answers. A figure without a value is left out. */
final class StepFigures {
  /** The most characters of a score within a figure's name, which leaves room for a number. */
  private static final int CHARACTERS = 30;

  private StepFigures() {}

  /** Updates {@code lowest}, which has the lowest value so far of each figure. */
  static Map<String, Double> of(
      List<SampledGroup> sent, List<Group> groups, Grades grades, Map<String, Double> lowest) {
    List<Completion> answers = groups.stream().flatMap(group -> group.answers().stream()).toList();
    double[] rewards =
        groups.stream().map(Group::rewards).flatMapToDouble(Arrays::stream).toArray();
    Map<String, DoubleStream> values = new LinkedHashMap<>();
    values.put(RewardFigures.REWARD, withFailures(RewardFigures.REWARD, rewards, grades, lowest));
    if (grades.parts().size() > 1) {
      grades
          .parts()
          .forEach((name, marks) ->
              values.put(
                  figureOf(name, values.keySet()), withFailures(name, marks, grades, lowest)));
    }
    values.put(
        RewardFigures.ENTROPY,
        sent.stream()
            .map(SampledGroup::entropy)
            .filter(Objects::nonNull)
            .mapToDouble(Double::doubleValue));
    values.put(
        RewardFigures.LENGTH, answers.stream().mapToDouble(answer -> answer.tokens().length));
    values.put(
        RewardFigures.CUT_OFF, answers.stream().mapToDouble(answer -> answer.ended() ? 0 : 1));
    values.put(
        RewardFigures.EQUAL_GROUPS,
        groups.stream().mapToDouble(group -> group.rewardsDiffer() ? 0 : 1));
    values.put(
        RewardFigures.FAILED,
        DoubleStream.of((double) grades.failed().cardinality() / answers.size()));
    Map<String, Double> means = new LinkedHashMap<>();
    values.forEach((name, all) ->
        all.filter(Double::isFinite).average().ifPresent(mean -> means.put(name, mean)));
    return means;
  }

  /** The mean of −log p over the tokens; null if the model has diverged. */
  static @Nullable Double entropy(List<Completion> answers) {
    double sum = 0;
    int tokens = 0;
    for (Completion answer : answers) {
      for (float logP : answer.logProbabilities()) {
        sum -= logP;
        tokens++;
      }
    }
    return Double.isFinite(sum) ? sum / tokens : null;
  }

  /**
   * Leaving failed answers out would raise the mean, so they count as 0 or as the lowest so far.
   */
  private static DoubleStream withFailures(
      String name, double[] marks, Grades grades, Map<String, Double> lowest) {
    double least =
        lowest.merge(
            name, Arrays.stream(marks).filter(Double::isFinite).reduce(0, Math::min), Math::min);
    return IntStream.range(0, marks.length)
        .mapToDouble(i -> grades.failed().get(i) && Double.isNaN(marks[i]) ? least : marks[i]);
  }

  /** A figure's name is short and plain, so it has neither a function's file nor a pattern. */
  private static String figureOf(String score, Set<String> taken) {
    String word =
        score.startsWith("regex:")
            ? "regex"
            : score.substring(score.lastIndexOf(':') + 1).replaceAll("[^\\w-]", "_");
    String name = RewardFigures.PART + word.substring(0, Math.min(word.length(), CHARACTERS));
    return taken.contains(name) ? name + "." + taken.size() : name;
  }
}
