package org.estafette.algorithm.server.direct;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.DirectPlan;
import org.estafette.testing.RecordedEffects;
import org.junit.jupiter.api.Test;

final class DirectRoundsTest {
  private static final List<PeerId> WORKERS =
      IntStream.range(0, 3).mapToObj(PeerId::worker).toList();

  private final RecordedEffects effects = new RecordedEffects(1);

  private static Header from(PeerId worker) {
    return new Header(1, worker, 1, 0, 1, 0, 0);
  }

  @Test
  void aNewcomerThatFetchesParametersShouldOwnNoSliceUntilItsNextPush() {
    DirectGroup group = new DirectGroup(DirectPlan.fasterWay(), new DirectWire());
    PeerId newcomer = WORKERS.getLast();
    WORKERS.forEach(worker -> group.heard(from(worker), true, 0));
    group.fetches(newcomer, 0);

    group.regroup(WORKERS, 0, from(PeerId.SERVER), effects);
    assertThat(group.members()).contains(newcomer);
    assertThat(group.partition().owners()).hasSize(3).doesNotContain(newcomer);

    group.heard(from(newcomer), true, 1);
    group.regroup(WORKERS, 1, from(PeerId.SERVER), effects);
    assertThat(group.partition().owners()).contains(newcomer);
  }
}
