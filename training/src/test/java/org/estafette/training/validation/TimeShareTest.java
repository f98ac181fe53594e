package org.estafette.training.validation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TimeShareTest {
  @Test
  void shouldWaitUntilTheWorkIsASmallPartOfTheTimeAgain() {
    long[] now = {1000};
    TimeShare share = new TimeShare(0.02, () -> now[0]);
    assertThat(share.hasTimeLeft()).isTrue();
    share.start();
    now[0] += 10;
    share.stop();
    assertThat(share.hasTimeLeft()).isFalse();
    now[0] += 489;
    assertThat(share.hasTimeLeft()).isFalse();
    now[0] += 1;
    assertThat(share.hasTimeLeft()).isTrue();
  }
}
