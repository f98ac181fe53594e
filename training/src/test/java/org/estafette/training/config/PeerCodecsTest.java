package org.estafette.training.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.training.method.ConfiguredPeers;
import org.estafette.training.plan.UnusedKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a run without a server compresses. */
final class PeerCodecsTest {
  private static RunConfig chosen(String settings) {
    Map<String, String> keys = new LinkedHashMap<>(Map.of("workers.count", "8"));
    for (String setting : settings.split(" ", 0)) {
      String[] pair = setting.split("=", 2);
      keys.put(pair[0], pair[1]);
    }
    return Request.of(ConfigReader.set(keys)).resolve();
  }

  @ParameterizedTest
  @CsvSource({
    "strategy=gossip, dp-sgd, none",
    "strategy=relay, sweep, none",
    "strategy=gossip gateway.enabled=true, all-reduce, auto",
    "strategy=relay simulation.bandwidth=1000, all-reduce, auto",
    "strategy=relay simulation.lines.upload=1000, all-reduce, auto",
    "strategy=gossip exchange.codec=2-bit, all-reduce, 2-bit",
    "strategy=gossip gossip.method=all-reduce, all-reduce, auto",
    "strategy=gossip gateway.enabled=true exchange.codec=none, dp-sgd, none",
    "strategy=gossip gateway.enabled=true gossip.method=qg, qg, none",
    "strategy=gossip gateway.enabled=true topology.kind=torus, dp-sgd, none",
    "strategy=relay gateway.enabled=true mailbox=relay, sweep, none",
    "strategy=gossip gossip.method=all-reduce local-steps.schedule=fixed, all-reduce, none",
    "strategy=gossip gateway.enabled=true tuning=off, dp-sgd, none"
  })
  void linksThatMayBeSlowShouldGetTheAllReduceUnlessTheUserChooses(
      String settings, String method, String codec) {
    RunConfig config = chosen(settings);
    assertThat(config.peers().method().name()).isEqualTo(method);
    assertThat(config.exchange().codec().name()).isEqualTo(codec);
  }

  @Test
  void aUsersCodecShouldStillBeAcceptedAndBeNamedAsUnused() {
    RunConfig config = chosen("strategy=gossip gateway.enabled=true exchange.codec=my.Codec");
    ConfiguredPeers.check(config);
    assertThat(config.peers().method().name()).isEqualTo("dp-sgd");
    assertThat(UnusedKeys.isUnused("exchange.codec", config)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "strategy=gossip gossip.method=qg exchange.codec=8-bit | gossip.method = all-reduce",
        "strategy=relay exchange.codec=top-k | one that works with strategy = relay",
        "strategy=relay relay.form=all-reduce relay.overlap=true | relay.overlap = true"
      })
  void whatCannotWorkShouldBeRefusedWithTheRemedy(String settings, String message) {
    assertThatThrownBy(() -> ConfiguredPeers.check(chosen(settings))).hasMessageContaining(message);
  }
}
