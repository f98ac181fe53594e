package org.estafette.actor.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TuningTest {
  private static RunConfig with(String... settings) {
    Map<String, String> all = new LinkedHashMap<>();
    for (String setting : settings) {
      all.put(
          setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
    }
    return ConfigReader.read(null, all);
  }

  private static String inner(RunConfig config) {
    return config.inner().optimizer().name() + " " + config.inner().rate();
  }

  @Test
  void shouldChooseWhereNothingIsSet() {
    RunConfig config = with("workers.count=4", "model.batch=2");
    assertThat(config.tuned()).isTrue();
    assertThat(inner(config)).isEqualTo("muon 0.019");
    assertThat(inner(with("workers.count=1"))).isEqualTo("muon 0.014");
    assertThat(inner(with("workers.count=8"))).isEqualTo("muon 0.021");
    assertThat(inner(with("workers.count=1", "model.gpt.width=32"))).isEqualTo("muon 0.02");
    assertThat(inner(with("model.kind=llama", "model.llama.size=60m"))).isEqualTo("muon 0.0061");
    assertThat(config.outer().rule().name()).isEqualTo("sgd");
    assertThat(config.localSteps().schedule().name()).isEqualTo("by-cost");
    assertThat(config.grace().window().open()).isTrue();
    assertThat(config.exchange().overlap()).isEqualTo(RunConfig.Overlap.AUTO);
    assertThat(with("strategy=sync").exchange().overlap()).isEqualTo(RunConfig.Overlap.OFF);
  }

  @ParameterizedTest
  @ValueSource(strings = {"relay", "gossip"})
  void shouldChooseWithoutAServerToo(String strategy) {
    RunConfig config = with("strategy=" + strategy);
    assertThat(inner(config)).isEqualTo("muon 0.016");
    assertThat(config.localSteps().count()).isEqualTo(2);
    assertThat(config.localSteps().schedule().name()).isEqualTo("by-cost");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "inner.rate=0.003",
        "outer.momentum=0.5",
        "local-steps.count=20",
        "grace.window=0s",
        "staleness.max=off",
        "tuning=off"
      })
  void shouldLeaveARunAloneThatIsSteeredByHand(String setting) {
    RunConfig config = with(setting);
    assertThat(config.tuned()).isFalse();
    assertThat(inner(config)).isEqualTo("adamw 0.003");
    assertThat(config.outer().rule().name()).isEqualTo("delayed-nesterov");
    assertThat(config.localSteps().count()).isEqualTo(20);
    assertThat(config.grace().window().open()).isFalse();
  }

  @Test
  void shouldChooseTheRestIfAskedTo() {
    RunConfig config = with("tuning=on", "local-steps.count=12");
    assertThat(config.localSteps().count()).isEqualTo(12);
    assertThat(config.localSteps().schedule().name()).isEqualTo("by-cost");
    assertThat(inner(config)).isEqualTo("muon 0.016");
    assertThat(inner(with("tuning=on", "inner.optimizer=adamw")))
        .as("another optimizer needs another rate")
        .isEqualTo("adamw 0.003");
    assertThatThrownBy(() -> with("tuning=yes")).hasMessageContaining("auto, on, off");
  }

  @Test
  void aFileShouldKeepItsMeaningUnlessItAsks(@TempDir Path dir) throws Exception {
    Path released = Files.writeString(dir.resolve("a.conf"), "estafette.model.batch = 4");
    assertThat(inner(ConfigReader.read(released, Map.of()))).isEqualTo("adamw 0.003");
    Path asks = Files.writeString(dir.resolve("b.conf"), "estafette { tuning = on, tokens = 5 }");
    assertThat(inner(ConfigReader.read(asks, Map.of()))).isEqualTo("muon 0.016");
  }

  @Test
  void aStoredConfigurationShouldKeepWhatWasChosen() {
    RunConfig config = with("tuning=on", "inner.rate=0.003", "seed=4");
    assertThat(ConfigReader.with(config, Map.of("tokens", "7")).inner()).isEqualTo(config.inner());
  }

  @Test
  void joiningNodesShouldTrainAlikeAndThoseOfTheFirstReleaseAsTheyCan() {
    RunConfig config = with("tuning=on", "inner.rate=0.003", "model.batch=3");
    String sent = ConfigReader.renderForNodes(config);
    RunConfig there = ConfigReader.parse(sent, Map.of(), key -> {});
    assertThat(there.inner()).isEqualTo(config.inner());
    assertThat(there.outer()).isEqualTo(config.outer());
    assertThat(there.localSteps()).isEqualTo(config.localSteps());
    assertThat(there.exchange()).isEqualTo(config.exchange());
    assertThat(ConfigFactory.parseString(sent).getBoolean("estafette.exchange.overlap"))
        .as("buffers for what the server may give out")
        .isTrue();
    Config old = ConfigFactory.parseString(ConfigReader.renderForNodes(with("model.batch=3")));
    assertThat(old.getInt("estafette.model.batch")).isEqualTo(3);
    assertThat(old.entrySet())
        .as("a method that it does not know")
        .noneMatch(e -> e.getKey().startsWith("estafette.inner."));
  }

  @Test
  void automaticLocalStepsShouldGoByCostWithAndWithoutTuning() {
    assertThat(with("local-steps.count=auto").tuned()).isTrue();
    RunConfig byHand =
        with("local-steps.count=auto", "local-steps.schedule=auto", "inner.rate=0.001");
    assertThat(inner(byHand)).isEqualTo("adamw 0.001");
    assertThat(byHand.localSteps()).isEqualTo(with().localSteps());
    assertThat(
            with("local-steps.count=auto", "local-steps.schedule=qsr")
                .localSteps()
                .schedule()
                .name())
        .isEqualTo("qsr");
  }

  @Test
  void moreWorkersShouldTrustTheirUnsentStepsLess() {
    assertThat(Stream.of(1, 2, 4, 64).map(n -> with("workers.count=" + n).exchange().stepAhead()))
        .containsExactly(1.0, 0.7, 0.5, 0.5);
    assertThat(with("tuning=off").exchange().stepAhead()).isEqualTo(1);
  }

  @Test
  void shouldGiveReasonsOnlyForWhatItChose() {
    assertThat(ConfigReader.choices(with("tuning=on", "inner.rate=0.001")))
        .anyMatch(line -> line.startsWith("outer.weight = by-speed: "))
        .noneMatch(line -> line.startsWith("inner.rate"));
    assertThat(ConfigReader.choices(with("tuning=off"))).isEmpty();
  }

  @Test
  void nodesOfTheFirstReleaseShouldNotSeeAPrecisionThatTheyRefuse() {
    String sent = ConfigReader.renderForNodes(with("compute.precision=auto"));
    assertThat(ConfigFactory.parseString(sent).hasPath("estafette.compute.precision")).isFalse();
    assertThat(ConfigReader.parse(sent, Map.of(), unknown -> {}).device().precision()).isNull();
  }

  @Test
  void allNodesShouldRelayInTheChosenFormUnlessTheUserHasSetUpTheRelay() {
    String sent = ConfigReader.renderForNodes(with("strategy=relay"));
    assertThat(ConfigFactory.parseString(sent).getString("estafette.relay.form")).isEqualTo("mix");
    assertThat(with("strategy=relay", "relay.form=mix").source().getDouble("estafette.relay.mix"))
        .isEqualTo(0.5);
  }
}
