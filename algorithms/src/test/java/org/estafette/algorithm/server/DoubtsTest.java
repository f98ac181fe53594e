package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.junit.jupiter.api.Test;

/** Whom a run doubts, and from which version on. */
class DoubtsTest {
  private static final PeerId GOOD = PeerId.worker(0);
  private static final PeerId BAD = PeerId.worker(1);

  private final Doubts doubts = new Doubts();
  private long version;

  private void apply(PeerId worker, int pushes) {
    for (int i = 0; i < pushes; i++) {
      doubts.applied(worker, ++version);
    }
  }

  private void refuse(PeerId worker, Refusal why) {
    doubts.decided(new Decision.Refused(new Header(1, worker, 1, 1, 1, 0, 1), why, "odd"));
  }

  @Test
  void shouldDoubtAWorkerWhoseLastPushesWereUnusableWhileOthersPass() {
    apply(GOOD, 3);
    refuse(BAD, Refusal.TOO_STALE);
    assertThat(doubts.all()).isEmpty();
    refuse(BAD, Refusal.NOT_FINITE);
    assertThat(doubts.all())
        .containsExactly(new Doubts.Doubt(BAD, "its last push was refused: not_finite, odd", null));
    assertThat(doubts.lasting()).isEmpty();
    refuse(GOOD, Refusal.NOT_FINITE);
    assertThat(doubts.all()).as("the run is at fault").isEmpty();
    apply(GOOD, 1);
    apply(BAD, 1);
    assertThat(doubts.all()).isEmpty();
  }

  @Test
  void shouldGoBackToBeforeThePushesThatMayHaveGoneUnnoticed() {
    apply(GOOD, 10);
    apply(BAD, 100);
    doubts.outlier(BAD, "long");
    apply(BAD, 5);
    assertThat(doubts.all()).extracting(Doubts.Doubt::goodVersion).containsExactly(110L - 64);
  }

  @Test
  void shouldDropOnlyAMarkThatWasSoonCleared() {
    doubts.outlier(BAD, "long");
    apply(BAD, 10);
    doubts.outlier(BAD, null);
    assertThat(doubts.all()).isEmpty();
    doubts.outlier(BAD, "long");
    apply(BAD, 30);
    doubts.outlier(BAD, null);
    assertThat(doubts.all())
        .containsExactly(new Doubts.Doubt(BAD, "it was marked as an outlier: long", 0L));
  }

  @Test
  void theNextWorkerInTheSlotShouldNotClearTheDoubt() {
    apply(BAD, 4);
    doubts.outlier(BAD, "long");
    doubts.decided(new Decision.Left(BAD, 1, 0));
    doubts.forget(BAD);
    doubts.outlier(BAD, null);
    assertThat(doubts.all()).extracting(Doubts.Doubt::worker).containsExactly(BAD);
  }
}
