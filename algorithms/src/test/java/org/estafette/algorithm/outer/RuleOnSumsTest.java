package org.estafette.algorithm.outer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class RuleOnSumsTest {
  private final SplittableRandom random = new SplittableRandom(1);

  static Stream<OuterRule> rules() {
    return Stream.of(
        new Rules.Sgd(0.7),
        new Rules.HeavyBall(0.7, 0.8),
        new Rules.Nesterov(0.7, 0.8),
        new Rules.BufferedNesterov(0.7, 0.8, 4),
        new Rules.FedBuff(0.7, 4),
        new DelayedNesterov(0.7, 0.8, 4, 0),
        new DelayedNesterov(0.7, 0.8, 4, 0.1));
  }

  /** Sums of one to five pushes straddle the periods, and guests' pushes come in between. */
  @ParameterizedTest
  @MethodSource("rules")
  void shouldEqualTheRuleOnTheMeanOfEachSum(OuterRule rule) {
    LinearOuter usual = new LinearOuter(rule, 1, Precision.FLOAT64);
    LinearOuter outer = new LinearOuter(rule, 1, Precision.FLOAT64);
    RuleOnSums onSums = RuleOnSums.of(outer).orElseThrow();
    FlatVector expected = number(0);
    FlatVector x = number(0);
    for (int exchange = 0; exchange < 30; exchange++) {
      double[] weights = random.doubles(random.nextInt(1, 6), 0.1, 1).toArray();
      double[] pushes = random.doubles(weights.length, -1, 1).toArray();
      double mean = 0;
      for (int j = 0; j < pushes.length; j++) {
        mean += weights[j] * pushes[j] / Arrays.stream(weights).sum();
      }
      List<RuleOnSums.Step> steps = new ArrayList<>();
      FlatVector sum = number(0);
      for (int j = 0; j < pushes.length; j++) {
        apply(usual, expected, mean, weights[j]);
        steps.add(onSums.step(() -> x, weights[j]));
        sum.axpy(steps.getLast().factor(), number(pushes[j]));
        if (random.nextBoolean()) {
          double ofGuest = random.nextDouble();
          apply(usual, expected, ofGuest, 0.5);
          apply(outer, x, ofGuest, 0.5);
        }
      }
      onSums.complete(x, steps, (to, factor) -> to.axpy(factor, sum));
      assertThat(x.get(0)).isCloseTo(expected.get(0), within(1e-12));
    }
  }

  @Test
  void membersShouldLackNothingOfAWholePeriodOfDelayedNesterov() {
    RuleOnSums onSums =
        RuleOnSums.of(new LinearOuter(new DelayedNesterov(0.7, 0.8, 4, 0), 1, Precision.FLOAT64))
            .orElseThrow();
    FlatVector x = number(0);
    for (int round = 0; round < 3; round++) {
      List<RuleOnSums.Step> steps =
          Stream.generate(() -> onSums.step(() -> x, 0.5)).limit(4).toList();
      double sum = steps.stream().mapToDouble(step -> step.factor() * random.nextDouble()).sum();
      double ofMembers = x.get(0) + sum;
      onSums.complete(x, steps, (to, factor) -> to.axpy(factor, number(sum)));
      assertThat(x.get(0)).isCloseTo(ofMembers, within(1e-12));
    }
  }

  @Test
  void anAverageShouldFollowTheModelOnceTheSumIsInIt() {
    OuterOptimizer usual = averaged();
    OuterOptimizer outer = averaged();
    RuleOnSums onSums = RuleOnSums.of(outer).orElseThrow();
    FlatVector expected = number(3);
    FlatVector x = number(3);
    for (double push : new double[] {1, -4, 2}) {
      apply(usual, expected, push, 0.5);
      RuleOnSums.Step step = onSums.step(() -> x, 0.5);
      onSums.complete(x, List.of(step), (to, f) -> to.axpy(f * step.factor(), number(push)));
    }
    assertThat(outer.vectors().lastEntry().getValue().get(0))
        .isCloseTo(usual.vectors().lastEntry().getValue().get(0), within(1e-12));
  }

  private static OuterOptimizer averaged() {
    return new AveragingOuter(
        new LinearOuter(new Rules.Sgd(1), 1, Precision.FLOAT64), 0.9, 1, Precision.FLOAT64);
  }

  private static void apply(OuterOptimizer outer, FlatVector x, double push, double weight) {
    outer.apply(x, new FlatVector[] {number(push)}, new double[] {weight}, 1);
  }

  private static FlatVector number(double value) {
    FlatVector number = Precision.FLOAT64.zeros(1);
    number.set(0, value);
    return number;
  }
}
