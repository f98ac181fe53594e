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

/** What runs when gossip or relay meet slow links, a codec or the name all-reduce. */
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
    "strategy=gossip, dp-sgd, elastic",
    "strategy=relay, sweep, elastic",
    "strategy=gossip gateway.enabled=true workers.count=1, dp-sgd, elastic",
    "strategy=relay gateway.enabled=true workers.count=1, sweep, elastic",
    "strategy=relay simulation.bandwidth=1000, sweep, elastic",
    "strategy=gossip gateway.enabled=true gossip.method=qg, qg, ring",
    "strategy=gossip gateway.enabled=true topology.kind=torus, dp-sgd, torus",
    "strategy=gossip gateway.enabled=true tuning=off, dp-sgd, ring"
  })
  void peersShouldRunWhatIsNamedOnAnyLinks(String settings, String method, String graph) {
    RunConfig config = chosen(settings);
    assertThat(config.withoutServer()).isTrue();
    assertThat(config.peers().method().name()).isEqualTo(method);
    assertThat(config.topology().kind()).isEqualTo(graph);
    assertThat(config.exchange().codec().name()).isEqualTo("none");
  }

  @ParameterizedTest
  @CsvSource({
    "strategy=gossip gossip.method=all-reduce, async, auto",
    "strategy=relay relay.form=all-reduce exchange.codec=2-bit, async, 2-bit",
    "strategy=relay relay.form=all-reduce local-steps.schedule=fixed, sync, auto",
    "recipe=gossip gossip.method=all-reduce, sync, none"
  })
  void theNameAllReduceShouldSelectAServer(String settings, String strategy, String codec) {
    RunConfig config = chosen(settings);
    assertThat(config.strategyKind()).hasToString(strategy);
    assertThat(config.source().getString("estafette.outer.rule")).isEqualTo("sgd");
    assertThat(config.source().getDouble("estafette.outer.rate")).isEqualTo(1);
    assertThat(config.exchange().codec().name()).isEqualTo(codec);
    assertThat(config.notes()).anyMatch(note -> note.contains("strategy = " + strategy));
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
        "strategy=gossip exchange.codec=2-bit | one that works with strategy = gossip: auto, none",
        "strategy=relay exchange.codec=top-k | one that works with strategy = relay"
      })
  void whatCannotWorkShouldBeRefusedWithTheRemedy(String settings, String message) {
    assertThatThrownBy(() -> ConfiguredPeers.check(chosen(settings))).hasMessageContaining(message);
  }
}
