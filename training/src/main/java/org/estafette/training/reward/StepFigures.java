package org.estafette.training.reward;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.DoubleStream;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.reward.Group;
import org.estafette.algorithm.reward.RewardFigures;
import org.estafette.training.score.Grades;

/** What a step reports on its answers. A figure without a value is left out. */
final class StepFigures {
  /** Of a score in the name of its figure, which leaves room for a number. */
  private static final int CHARACTERS = 30;

  private StepFigures() {}

  static Map<String, Double> of(List<Group> groups, Grades grades) {
    List<Completion> answers = groups.stream().flatMap(group -> group.answers().stream()).toList();
    double[] rewards =
        groups.stream().map(Group::rewards).flatMapToDouble(Arrays::stream).toArray();
    Map<String, DoubleStream> values = new LinkedHashMap<>();
    values.put(RewardFigures.REWARD, Arrays.stream(grades.withFailures(rewards)));
    if (grades.parts().size() > 1) {
      grades
          .parts()
          .forEach((name, marks) ->
              values.put(
                  figureOf(name, values.keySet()), Arrays.stream(grades.withFailures(marks))));
    }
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
