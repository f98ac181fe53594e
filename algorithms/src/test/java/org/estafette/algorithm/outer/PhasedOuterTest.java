package org.estafette.algorithm.outer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.estafette.algorithm.train.RoundStages;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.junit.jupiter.api.Test;

class PhasedOuterTest {
  /** Two exchanges, of which the second counts. */
  private static final RoundStages TWO =
      new RoundStages() {
        @Override
        public int count() {
          return 2;
        }

        @Override
        public FlatVector broadcast(int phase) {
          return Float64Vector.zeros(1);
        }

        @Override
        public FlatVector reduce(int phase, long round, FlatVector parameters, FlatVector mean) {
          return mean;
        }

        @Override
        public SequencedMap<String, FlatVector> vectors() {
          return new LinkedHashMap<>();
        }
      };

  private static PhasedOuter outer() {
    return new PhasedOuter(TWO, new AdamOuter(0.1, 0.5, 0.9, 1e-8, 0, 1, Precision.FLOAT64));
  }

  private static void push(PhasedOuter outer, Float64Vector x, double value) {
    outer.apply(x, new FlatVector[] {Float64Vector.of(value)}, new double[] {1}, 1);
  }

  @Test
  void aRoundThatWasAbortedShouldNotCountAfterASave() {
    PhasedOuter whole = outer();
    Float64Vector x = Float64Vector.of(1);
    push(whole, x, 5);
    whole.restart();
    assertThat(whole.phase()).isZero();
    push(whole, x, 5);
    push(whole, x, 1);
    PhasedOuter resumed = outer();
    resumed.restoreCounter(whole.counter());
    whole.vectors().forEach((name, saved) -> resumed.vectors().get(name).copyFrom(saved));
    Float64Vector there = Float64Vector.of(x.get(0));
    for (int i = 0; i < 4; i++) {
      push(whole, x, 2 + i);
      push(resumed, there, 2 + i);
    }
    assertThat(there.get(0)).isEqualTo(x.get(0));
  }
}
