package org.estafette.algorithm.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.ledger.SampleLedger;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.Work;
import org.junit.jupiter.api.Test;

final class RunCoordinatorTest {
  private static final PeerId DIVIDING = PeerId.worker(0);
  private static final PeerId WHOLE = PeerId.worker(1);

  private final RunCoordinator coordinator =
      new RunCoordinator(new BatchSize(8, 0), 3, new SampleLedger(new ShardChoice.Shared(), 1, 8));

  private Samples train(PeerId worker, Work work) {
    Samples samples = coordinator.assign(worker, 0, work, false);
    return coordinator.count(worker, 0, samples, samples.steps());
  }

  @Test
  void aPartOfACompletedBatchShouldNotBeTakenBackTwice() {
    coordinator.members().admit(DIVIDING, false, true);
    Samples oneAndAHalf = train(DIVIDING, new Work(3, 0.5));
    train(WHOLE, Work.whole(1));
    coordinator.completeBatch(0);
    train(WHOLE, Work.whole(1));
    assertThat(coordinator.finished()).isTrue();

    coordinator.withdraw(0, oneAndAHalf);

    assertThat(coordinator.unassignedSamples()).isEqualTo(8);
    assertThat(train(WHOLE, Work.whole(3))).isEqualTo(new Samples(0, 1, 8));
    assertThat(coordinator.finished()).isTrue();
  }
}
