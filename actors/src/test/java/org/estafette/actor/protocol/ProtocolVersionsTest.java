package org.estafette.actor.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProtocolVersionsTest {
  @ParameterizedTest
  @CsvSource({
    // own newest, oldest, wire; cluster's newest, oldest, wire; together?
    "1, 0, 1, 1, 0, 1, true",
    "1, 0, 1, 0, 0, 1, true", // A release that reports no version.
    "2, 1, 1, 3, 2, 1, true",
    "3, 2, 1, 2, 1, 1, true",
    "2, 2, 1, 1, 1, 1, false",
    "1, 1, 1, 3, 2, 1, false",
    "2, 1, 1, 2, 1, 2, false",
  })
  void shouldBeCompatibleIfRangesOverlapAndWireVersionsMatch(
      int newest, int oldest, int wire, int n, int o, int w, boolean together) {
    ProtocolVersions own = new ProtocolVersions("1.4.0", newest, oldest, wire);
    ProtocolVersions cluster = new ProtocolVersions("2.7.1", n, o, w);
    String refusal = own.refusal(cluster);
    if (together) {
      assertThat(refusal).isEmpty();
    } else {
      assertThat(refusal).contains("1.4.0", "2.7.1");
      boolean older = wire < w || newest < n;
      assertThat(refusal)
          .endsWith("upgrade Estafette on " + (older ? "this node" : "the coordinator"));
    }
  }

  @Test
  void onlyARunWithAnAllReduceShouldTurnAwayTheReleaseBeforeIt() {
    ProtocolVersions released = new ProtocolVersions("0.6.0", 4, 0, 1);
    assertThat(released.refusal(ProtocolVersions.own(1).withRewards())).isEmpty();
    assertThat(released.refusal(ProtocolVersions.own(1).withAllReduce()))
        .endsWith("upgrade Estafette on this node");
  }

  @Test
  void onlyScriptsWithAQueueShouldTurnAwayTheReleaseBeforeIt() {
    ProtocolVersions released = new ProtocolVersions("0.7.0", 5, 0, 1);
    assertThat(released.refusal(ProtocolVersions.own(1).withAllReduce())).isEmpty();
    assertThat(released.refusal(ProtocolVersions.own(1).withScriptQueue()))
        .endsWith("upgrade Estafette on this node");
  }

  @Test
  void onlyARunWithRewardsShouldTurnAwayTheReleaseBeforeThem() {
    ProtocolVersions released = new ProtocolVersions("0.1.0", 3, 0, 1);
    assertThat(released.refusal(ProtocolVersions.own(1))).isEmpty();
    assertThat(released.refusal(ProtocolVersions.own(1).withRewards()))
        .endsWith("upgrade Estafette on this node");
  }
}
