package org.estafette.cli.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.PrimitiveIterator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class GenerationSpeedTest {
  @Test
  void theFirstTokenShouldCountForThePrompt() {
    PrimitiveIterator.OfLong nanos =
        LongStream.of(1000, 1500, 1600, 1700).map(millis -> millis * 1_000_000).iterator();
    GenerationSpeed speed = new GenerationSpeed(20, nanos::nextLong);
    assertThat(speed.describe()).isEqualTo("no new tokens");
    speed.onToken();
    assertThat(speed.describe()).isEqualTo("prompt 40.0 tokens/s over 20");
    speed.onToken();
    speed.onToken();
    assertThat(speed.describe()).endsWith("; generation 10.0 tokens/s over 2");
  }
}
