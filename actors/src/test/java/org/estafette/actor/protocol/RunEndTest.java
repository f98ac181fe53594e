package org.estafette.actor.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class RunEndTest {
  @Test
  void endsShouldKeepTheWordsOfReleasedNodes() {
    Map.of(
            "finished",
            RunEnd.FINISHED,
            "interrupted",
            RunEnd.INTERRUPTED,
            "stopped by anna",
            new RunEnd.Stopped("anna"),
            "interrupted while reading",
            new RunEnd.Other("interrupted while reading"))
        .forEach((reason, end) -> {
          assertThat(end.reason()).isEqualTo(reason);
          assertThat(RunEnd.parse(reason)).isEqualTo(end);
        });
  }
}
