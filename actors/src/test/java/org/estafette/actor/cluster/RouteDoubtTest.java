package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RouteDoubtTest {
  private final RouteDoubt doubt = new RouteDoubt();

  @Test
  void noProbeShouldCountWhileATensorIsMoving() {
    for (long bytes = 1; bytes < 100; bytes++) {
      assertThat(doubt.failed(bytes)).isFalse();
    }
  }

  @Test
  void aSilentRouteShouldBeGivenUpAfterThreeEverLongerTries() {
    assertThat(doubt.isProvedBy(7)).isTrue();
    assertThat(doubt.isProvedBy(7)).isFalse();
    for (int attempt = 1; attempt <= 3; attempt++) {
      assertThat(RouteService.patience(doubt.attempt())).hasSeconds(2L * attempt);
      assertThat(doubt.failed(7)).isEqualTo(attempt == 3);
    }
  }

  @Test
  void oneByteShouldOutweighTheFailuresBeforeIt() {
    assertThat(doubt.failed(0)).isFalse();
    assertThat(doubt.failed(0)).isFalse();
    assertThat(doubt.isProvedBy(1)).isTrue();
    assertThat(doubt.failed(1)).isFalse();
    assertThat(doubt.failed(1)).isFalse();
  }
}
