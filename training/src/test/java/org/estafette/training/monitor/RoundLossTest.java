package org.estafette.training.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RoundLossTest {
  private long seconds;
  private final RoundLoss loss = new RoundLoss(() -> seconds * 1_000_000_000);

  @Test
  void shouldAskOnlyNowAndThenInALongRound() {
    List<Long> asked = new ArrayList<>();
    for (int steps : List.of(1, 1, 1, 5)) {
      loss.begin();
      for (int step = 0; step < steps; step++) {
        if (loss.asks()) {
          asked.add(seconds);
        }
        seconds++;
      }
    }

    assertThat(asked).containsExactly(5L, 7L);
  }

  @Test
  void shouldAverageOnlyWhatTheRoundHasTold() {
    loss.add(9, 1);
    loss.begin();
    loss.add(Double.NaN, 1);
    assertThat(loss.mean()).isNaN();

    loss.add(1, 3);
    loss.add(5, 1);
    assertThat(loss.mean()).isEqualTo(2);
    assertThat(loss.exactFor(5)).isZero();

    loss.begin();
    loss.add(1, 3);
    assertThat(loss.exactFor(3)).isEqualTo(3);
  }
}
