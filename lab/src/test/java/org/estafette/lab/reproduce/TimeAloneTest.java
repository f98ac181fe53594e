package org.estafette.lab.reproduce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntToDoubleFunction;
import org.estafette.lab.reproduce.TimeAlone.End;
import org.estafette.lab.reproduce.TimeAlone.Limit;
import org.junit.jupiter.api.Test;

class TimeAloneTest {
  private final Set<Integer> made = new TreeSet<>();

  /** The usual run takes 100 seconds. */
  private TimeAlone to(double loss, IntToDoubleFunction lossOfLength) {
    made.clear();
    return TimeAlone.to(
        loss,
        length -> {
          made.add(length);
          return new End(100 * Math.pow(2, length / 2.0), lossOfLength.applyAsDouble(length));
        });
  }

  @Test
  void onlyTheRunsUpToThoseThatEncloseTheLossShouldBeMade() {
    assertThat(to(21.5, length -> 20 - length).seconds()).isCloseTo(59.46, within(0.01));
    assertThat(made).containsExactly(-2, -1, 0);
    assertThat(to(18, length -> 20 - length)).isEqualTo(new TimeAlone(200, Limit.EXACT, false));
    assertThat(made).containsExactly(-1, 0, 1, 2);
  }

  @Test
  void aLossBeyondAllRunsShouldBeMarkedAndNotExtrapolated() {
    assertThat(to(1, length -> 20 - length)).isEqualTo(new TimeAlone(400, Limit.AT_LEAST, false));
    assertThat(to(99, length -> 20 - length))
        .isEqualTo(new TimeAlone(100.0 / 64, Limit.AT_MOST, false));
  }

  @Test
  void aMachineThatOverfitsShouldBeTimedByItsShortestRunThatIsGoodEnough() {
    IntToDoubleFunction bestAtAQuarter = length -> 1 + Math.abs(length + 4);
    assertThat(to(3, bestAtAQuarter).seconds()).isCloseTo(12.5, within(1e-9));
    assertThat(to(0.5, bestAtAQuarter)).isEqualTo(new TimeAlone(25, Limit.AT_LEAST, true));
    assertThat(made).doesNotContain(1);
  }
}
