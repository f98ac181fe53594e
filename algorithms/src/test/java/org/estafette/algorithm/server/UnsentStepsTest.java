package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.algorithm.PushPart;
import org.estafette.algorithm.ledger.Samples;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnsentStepsTest {
  private final UnsentSteps unsent = new UnsentSteps();
  private long sequence;

  private void push(@Nullable PushPart part, boolean travels) {
    sequence++;
    unsent.accepted(
        new UnsentSteps.Round(sequence, 0, new Samples(sequence, 1, 1), 10), part, travels);
  }

  private void fragment(int turn, int count) {
    push(new PushPart(turn, count, false), false);
  }

  @Test
  void aStepShouldBeSentOnceEveryPartHasHadItsTurn() {
    fragment(0, 4);
    fragment(1, 4);
    fragment(1, 4);
    fragment(2, 4);
    assertThat(unsent.steps()).isEqualTo(4);
    fragment(3, 4);
    assertThat(unsent.steps()).isEqualTo(4);
    fragment(0, 2);
    assertThat(unsent.withdraw())
        .extracting(UnsentSteps.Round::sequence)
        .containsExactly(4L, 5L, 6L);
  }

  @Test
  void aWholePushShouldBringAllEarlierStepsWhenItArrives() {
    fragment(0, 4);
    push(null, true);
    assertThat(unsent.steps()).isEqualTo(2);
    unsent.arrived(2, true);
    assertThat(unsent.isEmpty()).isTrue();
  }

  @Test
  void aMissedSliceShouldOnlyComeWithAPushThatIsEncodedAfterItsReceipt() {
    push(null, true);
    push(null, true);
    unsent.arrived(2, true);
    unsent.arrived(1, false);
    unsent.told();
    assertThat(unsent.steps()).isEqualTo(2);
    push(null, false);
    assertThat(unsent.isEmpty()).isTrue();
  }

  @Test
  void aWorkerThatKeepsLosingItsStepsShouldBeAskedForWholePushes() {
    for (int loss = 0; loss < 2; loss++) {
      unsent.begins(false);
      assertThat(unsent.wantsWhole()).isFalse();
      fragment(0, 4);
      unsent.withdraw();
    }
    unsent.begins(false);
    assertThat(unsent.wantsWhole()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anAbandonedRoundShouldLoseOnlyWhatTheTrainerHasKept(boolean inTrainer) {
    push(new PushPart(0, 4, inTrainer), false);
    unsent.overlapAbandoned();
    assertThat(unsent.isLost()).isEqualTo(inTrainer);
  }
}
