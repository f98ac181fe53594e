package org.estafette.training.reward;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.reward.Group;
import org.estafette.training.record.RewardedAnswer;
import org.estafette.training.score.Answer;
import org.estafette.training.score.Grades;
import org.estafette.training.score.Problems;

/** Turns rewarded answers into what the user sees: figures, examples and diagnoses. Thread-safe. */
final class AnswerMonitor {
  /** Groups whose best and worst answer are kept for display. */
  private static final int SHOWN_GROUPS = 2;

  /** A step's answers with their rewards, and its figures. */
  record Seen(List<Group> groups, Map<String, Double> figures) {}

  private record Rewarded(int problem, Group group) {}

  private final Problems problems;
  private final Diagnosis diagnosis;
  private final RecentFigures recent;
  private final Map<String, Double> lowest = new HashMap<>();
  private volatile List<Rewarded> latest = List.of();

  AnswerMonitor(Problems problems, Diagnosis diagnosis, RecentFigures recent) {
    this.problems = problems;
    this.diagnosis = diagnosis;
    this.recent = recent;
  }

  /** Takes note of another machine's group, whose probabilities have stayed there. */
  void add(SampledGroup group, Grades grades) {
    if (group.redrawn()) {
      redrawn();
      return;
    }
    Set<Integer> stops = problems.parser().stops();
    add(
        List.of(group),
        IntStream.range(0, group.answers().size())
            .mapToObj(group::tokens)
            .map(tokens ->
                new Completion(tokens, new float[0], stops.contains(tokens[tokens.length - 1])))
            .toList(),
        grades);
  }

  /** Takes note of a step, and returns its answers with their rewards. */
  synchronized Seen add(List<SampledGroup> step, List<Completion> answers, Grades grades) {
    int each = answers.size() / step.size();
    List<Rewarded> all = new ArrayList<>();
    for (SampledGroup sampled : step) {
      int problem = sampled.problem();
      int from = all.size() * each;
      Group group =
          new Group(
              problems.questions().get(problem).prompt(),
              answers.subList(from, from + each),
              finite(Arrays.copyOfRange(grades.total(), from, from + each)));
      all.add(new Rewarded(problem, group));
      diagnosis.add(
          group,
          group.answers().stream()
              .map(answer -> problems.answer(problem, answer.tokens()))
              .toList(),
          grades.failed().get(from, from + each));
    }
    latest = Stream.concat(all.stream(), latest.stream()).limit(SHOWN_GROUPS).toList();
    List<Group> groups = all.stream().map(Rewarded::group).toList();
    Map<String, Double> figures = StepFigures.of(step, groups, grades, lowest);
    groups.forEach(_ -> recent.add(figures));
    return new Seen(groups, figures);
  }

  /** Takes note of a group that was drawn a second time. */
  void redrawn() {
    recent.redrawn();
  }

  List<RewardedAnswer> latest() {
    return latest.stream().flatMap(each -> shown(each.problem(), each.group())).distinct().toList();
  }

  Map<String, Double> figures() {
    return recent.means();
  }

  /** A reward of −∞ becomes 1 less than the lowest other one, since an advantage must be finite. */
  private static double[] finite(double[] rewards) {
    double worst = Arrays.stream(rewards).filter(Double::isFinite).min().orElse(Double.NaN) - 1;
    return Arrays.stream(rewards)
        .map(reward -> Double.isInfinite(reward) ? worst : reward)
        .toArray();
  }

  private Stream<RewardedAnswer> shown(int problem, Group group) {
    List<Integer> ranked =
        IntStream.range(0, group.answers().size())
            .boxed()
            .sorted(Comparator.comparingDouble(i -> -group.rewards()[i]))
            .toList();
    return Stream.of(ranked.getFirst(), ranked.getLast())
        .map(i -> {
          Answer answer = problems.answer(problem, group.answers().get(i).tokens());
          return new RewardedAnswer(
              problems.text(answer.question()),
              answer.expected().shown(),
              answer.written().shown(),
              group.rewards()[i],
              !answer.ended());
        });
  }
}
