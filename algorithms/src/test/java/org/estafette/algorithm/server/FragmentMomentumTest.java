package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.PushPart;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.codec.AutoFormats;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.scheduler.LongRounds;
import org.estafette.memory.Blocks;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.junit.jupiter.api.Test;

/** The model has two fragments of one block, and a push moves all elements of its own alike. */
final class FragmentMomentumTest {
  private static final double BETA = 0.6;
  private static final Layout LAYOUT = Layout.builder().add("x", 2, Blocks.SIZE).build();
  private static final AutoFormats FORMATS = new AutoFormats(LAYOUT);
  private static final LongRounds IN_FRAGMENTS = new LongRounds(BETA, 1, true);
  private static final LongRounds OF_WHOLE_MODELS = new LongRounds(BETA, 1, false);

  private final Float32Vector x = Float32Vector.allocate(LAYOUT.length());
  private FragmentMomentum momentum = new FragmentMomentum();

  private static Header header(int slot) {
    return new Header(1, PeerId.worker(slot), 1, 1, 1, 0, 0);
  }

  private void pushFragment(int slot, int turn, double weighted) {
    AutoFormats.Format format =
        IntStream.iterate(0, FORMATS::has, number -> number + 1)
            .mapToObj(FORMATS::numbered)
            .filter(one -> one.level().equals(new Level(2, 2)) && one.turn() == turn)
            .findFirst()
            .orElseThrow();
    RoundReport report = new RoundReport(1, 1, 1, 1, 0).withPart(new PushPart(turn, 2, false));
    momentum.before(
        new PseudoGradient(header(slot), EncodedVector.elsewhere(format), report),
        IN_FRAGMENTS,
        () -> x);
    subtract(turn, weighted);
  }

  private void pushWhole(int slot, double weighted, LongRounds rounds) {
    momentum.before(
        new PseudoGradient(header(slot), Update.NO_TENSOR, new RoundReport(1, 1, 1, 1, 0)),
        rounds,
        () -> x);
    subtract(0, weighted);
    subtract(1, weighted);
  }

  private void subtract(int block, double value) {
    for (long i = 0; i < Blocks.SIZE; i++) {
      long at = (long) block * Blocks.SIZE + i;
      x.set(at, x.get(at) - value);
    }
  }

  @Test
  void eachFragmentShouldTakeNesterovsStepsOnTheMeanOfItsPushes() {
    double[] expected = new double[2];
    double[] m = new double[2];
    for (int round = 0; round < 12; round++) {
      int turn = round % 2;
      double first = Math.sin(round);
      double second = Math.cos(3 * round);
      // Either worker may be the first to push.
      pushFragment(round / 4 % 2, turn, (1 + BETA) * first / 2);
      pushFragment(1 - round / 4 % 2, turn, (1 + BETA) * second / 2);

      double g = (first + second) / 2;
      m[turn] = BETA * m[turn] + g;
      expected[turn] -= g + BETA * m[turn];
      assertThat(x.get(0)).isCloseTo(expected[0], within(1e-5));
      assertThat(x.get(Blocks.SIZE)).isCloseTo(expected[1], within(1e-5));
    }
  }

  @Test
  void aPushShouldMoveTheModelEquallyFarWheneverItComesAndWhoeverSendsIt() {
    pushFragment(0, 0, 1);
    pushFragment(0, 0, 0);
    pushFragment(1, 0, 2); // This worker is late, and then dies.
    pushWhole(2, 4, IN_FRAGMENTS); // This one cannot send fragments.
    pushFragment(3, 1, 8); // This one is new.
    for (int round = 0; round < 60; round++) {
      pushFragment(3, round % 2, 0);
    }

    assertThat(x.get(0)).isCloseTo(-7 / (1 - BETA * BETA), within(1e-4));
    assertThat(x.get(Blocks.SIZE)).isCloseTo(-12 / (1 - BETA * BETA), within(1e-4));
  }

  @Test
  void shortRoundsShouldEndTheMomentum() {
    pushWhole(0, 1, OF_WHOLE_MODELS);
    pushWhole(0, 0, LongRounds.NONE);
    pushWhole(0, 0, OF_WHOLE_MODELS);
    pushWhole(0, 0, OF_WHOLE_MODELS);

    assertThat(x.get(0)).isEqualTo(-1);
  }

  @Test
  void aSavedPeriodShouldGoOn() {
    pushWhole(0, 1, OF_WHOLE_MODELS);
    Map<String, FlatVector> saved = new HashMap<>();
    momentum.addTo(saved);
    momentum = new FragmentMomentum();
    momentum.restore(saved);

    pushWhole(1, 1, OF_WHOLE_MODELS);
    assertThat(x.get(0)).isEqualTo(-2);
    pushWhole(0, 0, OF_WHOLE_MODELS);
    assertThat(x.get(0)).isCloseTo(-2 - 2 * BETA * BETA / (1 + BETA), within(1e-6));
  }
}
