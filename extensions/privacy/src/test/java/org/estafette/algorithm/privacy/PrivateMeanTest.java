package org.estafette.algorithm.privacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.estafette.algorithm.random.KeyedNoise;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.junit.jupiter.api.Test;

class PrivateMeanTest {
  private static final Layout LAYOUT = Layout.builder().add("a", 5000).add("b", 4999).build();
  private static final byte[] KEY = new byte[KeyedNoise.KEY_BYTES];

  private static PrivateMean mean(double clip, double noise, double sampling) {
    return new PrivateMean(
        new PrivateMean.Plan(8, 1e-5, clip, noise, sampling, 10, 10, false),
        new PrivacyAccount(List.of()),
        LAYOUT,
        KEY);
  }

  private static Float64Vector of(double value) {
    Float64Vector v = Float64Vector.zeros(LAYOUT.length());
    v.set(0, value);
    return v;
  }

  @Test
  void noWorkerShouldMoveTheModelFartherThanTheClippingAllows() {
    Float64Vector with = Float64Vector.zeros(LAYOUT.length());
    Float64Vector without = Float64Vector.zeros(LAYOUT.length());
    FlatVector[] all = {of(0.3), of(-0.2), of(1e6)};
    mean(0.5, 1, 1).aggregate(with, all, new double[3], 3);
    mean(0.5, 1, 1).aggregate(without, all, new double[3], 2);
    with.axpy(-1, without);
    assertThat(Math.sqrt(with.squaredNorm())).isCloseTo(0.5 / 10, within(1e-12));
  }

  @Test
  void theNoiseShouldHaveTheConfiguredDeviationAndSkipPadding() {
    Float64Vector into = Float64Vector.zeros(LAYOUT.length());
    PrivateMean mean = mean(2, 3, 0.5);
    mean.aggregate(into, new FlatVector[0], new double[0], 0);
    double deviation = Math.sqrt(into.squaredNorm() / LAYOUT.parameters());
    assertThat(deviation).isCloseTo(3 * 2 / (0.5 * 10), within(0.03));
    long end = LAYOUT.get("a").offset() + 5000;
    for (long i = end; i < LAYOUT.get("b").offset(); i++) {
      assertThat(into.get(i)).isZero();
    }
    assertThat(LAYOUT.get("b").offset()).isGreaterThan(end);
  }

  @Test
  void eachRoundShouldHaveNoiseOfItsOwn() {
    PrivateMean mean = mean(1, 1, 1);
    Float64Vector first = Float64Vector.zeros(LAYOUT.length());
    Float64Vector second = Float64Vector.zeros(LAYOUT.length());
    assertThat(mean.allows(0)).isTrue();
    mean.aggregate(first, new FlatVector[0], new double[0], 0);
    mean.allows(1);
    mean.aggregate(second, new FlatVector[0], new double[0], 0);
    double product = first.dot(second) / first.squaredNorm();
    assertThat(product).isCloseTo(0, within(0.05));
  }

  @Test
  void shouldSampleWorkersAtTheConfiguredRate() {
    PrivateMean mean = mean(1, 5, 0.3);
    int invited = 0;
    for (int round = 0; round < 1000; round++) {
      mean.allows(round);
      invited += mean.selects(round, round % 7) ? 1 : 0;
    }
    assertThat(invited).isBetween(250, 350);
  }

  @Test
  void aRoundThatIsRepeatedShouldCostAgain() {
    PrivateMean mean = mean(1, 1, 1);
    for (int i = 0; i < 2; i++) {
      assertThat(mean.allows(0)).isTrue();
      mean.aggregate(Float64Vector.zeros(LAYOUT.length()), new FlatVector[0], new double[0], 0);
    }
    assertThat(mean.allows(0)).isFalse();
  }

  @Test
  void anExtraWorkerShouldOnlyStandInForTheOneWhoseShardItHas() {
    PrivateMean mean = mean(1, 5, 1);
    mean.allows(0);
    assertThat(mean.selects(0, 0)).isTrue();
    assertThat(mean.selects(0, 10)).isFalse();
    assertThat(mean.selects(0, 11)).isTrue();
  }

  @Test
  void shouldEndBeforeTheBudgetIsExceeded() {
    PrivateMean mean = mean(1, 2, 1);
    PrivacyAccountant accountant = new PrivacyAccountant(2, 1);
    long rounds = 0;
    while (mean.allows(rounds)) {
      mean.aggregate(Float64Vector.zeros(LAYOUT.length()), new FlatVector[0], new double[0], 0);
      rounds++;
    }
    assertThat(accountant.epsilon(rounds, 1e-5)).isLessThanOrEqualTo(8);
    assertThat(accountant.epsilon(rounds + 1, 1e-5)).isGreaterThan(8);
  }
}
