package org.estafette.training.files;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BackoffTest {
  private final Backoff backoff = new Backoff(ofSeconds(1), new SplittableRandom(1));

  private List<Duration> pauses(int count, Duration attempt) {
    return Stream.generate(() -> backoff.next(attempt)).limit(count).toList();
  }

  @Test
  void pausesShouldGrowToHalfAMinuteWhileAttemptsTimeOut() {
    for (int bound : List.of(1, 2, 4, 8, 16)) {
      assertThat(backoff.next(ofSeconds(3))).isBetween(ofMillis(250L * bound), ofSeconds(bound));
    }
    assertThat(pauses(100, Duration.ofDays(1000)))
        .doesNotHaveDuplicates()
        .allSatisfy(pause -> assertThat(pause).isBetween(ofMillis(7500), ofSeconds(30)))
        .anyMatch(pause -> pause.toSeconds() < 10)
        .anyMatch(pause -> pause.toSeconds() > 27);
    backoff.reset();
    assertThat(backoff.next(ofSeconds(3))).isLessThanOrEqualTo(ofSeconds(1));
  }

  @Test
  void pausesShouldStayShortWhileAttemptsFailAtOnce() {
    assertThat(pauses(100, ofMillis(1))).allMatch(pause -> pause.compareTo(ofSeconds(5)) <= 0);
  }
}
