package org.estafette.actor.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ChildJvmTest {
  @Test
  void theBackoffShouldDoubleAfterTheImmediateRestarts() {
    assertThat(IntStream.rangeClosed(1, 7).mapToLong(n -> ChildJvm.backoffSeconds(n, 2)))
        .containsExactly(0L, 0L, 2L, 4L, 8L, 16L, 30L);
  }

  /** Workers are restarted without limit, so the count can exceed the width of a long. */
  @Test
  void theBackoffShouldStayAtItsMaximum() {
    assertThat(IntStream.rangeClosed(7, 200).mapToLong(n -> ChildJvm.backoffSeconds(n, 2)))
        .containsOnly(30L);
  }
}
