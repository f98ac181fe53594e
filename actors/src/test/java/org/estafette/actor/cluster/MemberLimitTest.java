package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.training.config.ConfigReader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemberLimitTest {
  private long nanos;

  @ParameterizedTest
  @CsvSource({
    "strategy, async, 6, 11",
    "strategy, async, 64, 31",
    "strategy, sync, 2, 3",
    "strategy, gossip, 2, 40",
    "gateway.direct, always, 2, 40"
  })
  void thoseWhoAreOnTheirWayShouldCountForAWhile(
      String key, String value, int cores, int admitted) {
    MemberLimit limit =
        new MemberLimit(ConfigReader.read(null, Map.of(key, value)), cores, () -> 1, () -> nanos);
    assertThat(IntStream.range(0, 40).filter(_ -> limit.admit() == null).count())
        .isEqualTo(admitted);
    nanos += Duration.ofMinutes(1).toNanos();
    assertThat(limit.admit()).isNull();
  }
}
