package org.estafette.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NextAttemptTest {
  private final NextAttempt attempts = new NextAttempt();

  private List<Long> pauses(int status) {
    return Stream.generate(() -> attempts.after(status, Duration.ofSeconds(3)).pause().toSeconds())
        .limit(20)
        .toList();
  }

  @Test
  void aMachineWithoutRoomShouldAskAgainEverMoreRarely() {
    assertThat(pauses(NextAttempt.NO_ROOM.code()))
        .startsWith(10L, 15L)
        .isSorted()
        .endsWith(300L, 300L);
    assertThat(attempts.after(NextAttempt.NO_ROOM.code(), Duration.ofHours(1)).pause())
        .hasSeconds(10);
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 137})
  void aNodeThatIsLostOrKilledAgainAndAgainShouldNeverGiveTheRunUp(int status) {
    assertThat(pauses(status)).startsWith(0L, 0L).isSorted().endsWith(300L);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 8, 130})
  void aRunThatIsOverOrRefusedShouldNotBeAskedAgain(int status) {
    assertThat(attempts.after(status, Duration.ZERO).pause()).isNull();
  }
}
