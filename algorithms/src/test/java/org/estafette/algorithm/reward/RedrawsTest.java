package org.estafette.algorithm.reward;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.model.Completion;
import org.junit.jupiter.api.Test;

class RedrawsTest {
  private static final Redraws REDRAWS = new Redraws(1);

  /** Each character is a token of which the model is sure. */
  private static Group group(double reward, String... answers) {
    double[] rewards = new double[answers.length];
    Arrays.fill(rewards, reward);
    return new Group(
        new int[1],
        Stream.of(answers)
            .map(text -> new Completion(text.chars().toArray(), new float[text.length()], true))
            .toList(),
        rewards);
  }

  private static String avoided(Group group, Group... others) {
    return REDRAWS.of(group, List.of(others), 0.5).stream()
        .map(branch -> Character.toString(branch.avoided()))
        .collect(Collectors.joining());
  }

  @Test
  void answersShouldLeaveOnlyWhatMostOfThemShare() {
    assertThat(avoided(group(0, "abc.", "abc.", "abc.", "x."))).isEqualTo("abc.");
    assertThat(avoided(group(0, "abw7.", "abx7.", "aby7.", "abz7."))).isEqualTo("ab7.");
    assertThat(avoided(group(0, "w.", "x.", "y.", "z."))).isEmpty();
  }

  @Test
  void aFullRewardShouldBeDoubtedOnlyBesideAHigherOne() {
    Group full = group(1, "a", "a");
    assertThat(avoided(full, full)).isEmpty();
    assertThat(avoided(group(3, "a", "a"))).as("a scale with an unknown top").isEqualTo("aa");
    assertThat(avoided(full, group(2, "b", "b"))).isEqualTo("aa");
    assertThat(avoided(group(Double.NaN, "a", "a"), full)).isEmpty();
  }

  @Test
  void onlyBetterAnswersShouldBeLearned() {
    Group stuck = group(0.2, "a", "a", "a", "a");
    List<Completion> found = group(0, "w", "x", "y", "z").answers();
    assertThat(Redraws.improved(stuck, found, new double[] {0, 0.2, Double.NaN, -1}).answers())
        .isEqualTo(stuck.answers());
    Group better = Redraws.improved(stuck, found, new double[] {0.5, 1, 1, 1});
    assertThat(better.rewards()).containsExactly(1, 1, 0.2, 0.2);
    assertThat(better.answers()).startsWith(found.get(1), found.get(2));
  }
}
