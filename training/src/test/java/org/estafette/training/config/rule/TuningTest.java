package org.estafette.training.config.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.config.setting.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
    assertThat(inner(config)).isEqualTo("muon 0.014");
    assertThat(inner(with("workers.count=1"))).isEqualTo("muon 0.014");
    assertThat(inner(with("workers.count=8", "outer.weight=by-speed"))).isEqualTo("muon 0.021");
    assertThat(inner(with("workers.count=1", "model.gpt.width=32"))).isEqualTo("muon 0.02");
    assertThat(inner(with("model.kind=llama", "model.llama.size=60m"))).isEqualTo("muon 0.0053");
    assertThat(config.server().outer().rule().name()).isEqualTo("sgd");
    assertThat(config.localSteps().schedule().name()).isEqualTo("by-cost");
    assertThat(config.server().grace().window().open()).isTrue();
    assertThat(config.exchange().overlap()).isEqualTo(ExchangeSection.Overlap.AUTO);
    assertThat(with("strategy=sync").exchange().overlap()).isEqualTo(ExchangeSection.Overlap.AUTO);
    assertThat(with("strategy=sync", "outer.weight=1").exchange().overlap())
        .isEqualTo(ExchangeSection.Overlap.OFF);
  }

  @ParameterizedTest
  @ValueSource(strings = {"relay", "gossip"})
  void shouldChooseWithoutAServerToo(String strategy) {
    RunConfig config = with("strategy=" + strategy);
    assertThat(inner(config)).isEqualTo("muon 0.014");
    assertThat(config.localSteps().count()).isEqualTo(1);
    assertThat(config.localSteps().schedule().name()).isEqualTo("by-cost");
  }

  @Test
  void shouldLeaveARunAloneIfItIsOff() {
    RunConfig config = with("tuning=off");
    assertThat(config.tuned()).isFalse();
    assertThat(inner(config)).isEqualTo("adamw 0.003");
    assertThat(config.server().outer().rule().name()).isEqualTo("delayed-nesterov");
    assertThat(config.localSteps().count()).isEqualTo(20);
    assertThat(config.server().grace().window().open()).isFalse();
  }

  @Test
  void aRateShouldBeThatOfTheChosenOptimizer() {
    assertThat(inner(with("inner.rate=0.001"))).isEqualTo("muon 0.001");
    assertThat(inner(with("inner.rate=0.001", "inner.optimizer=adamw"))).isEqualTo("adamw 0.001");
  }

  @Test
  void namingWhatWouldBeChosenShouldChangeNothing() {
    assertThat(with("inner.optimizer=muon", "outer.rule=sgd").source()).isEqualTo(with().source());
    assertThat(with("inner.optimizer=muon", "outer.weight=by-agreement").source())
        .isEqualTo(with().source());
    assertThat(with("strategy=relay", "topology.kind=auto").source())
        .isEqualTo(with("strategy=relay").source());
  }

  @ParameterizedTest
  @CsvSource({
    "sync, outer.averaging=tokens",
    "sync, local-steps.schedule=fixed",
    "gossip, topology.kind=ring",
    "relay, relay.form=mix"
  })
  void aPublishedMethodThatIsAskedForShouldKeepItsMeaning(String strategy, String setting) {
    assertThat(with("strategy=" + strategy).server().outer().byAgreement()).isTrue();
    assertThat(with("strategy=" + strategy, setting).server().outer().byAgreement()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "async, mailbox=delayed-nesterov",
    "async, outer.rule=adamw",
    "sync, outer.rule=nesterov"
  })
  void aNamedOuterRuleShouldKeepTheScheduler(String strategy, String rule) {
    RunConfig named = with("strategy=" + strategy, rule);
    assertThat(named.server().outer().byAgreement()).isTrue();
    assertThat(named.localSteps()).isEqualTo(with("strategy=" + strategy).localSteps());
  }

  @Test
  void aCrowdShouldGetABatchThatLeavesItEnoughSteps() {
    String crowd = "workers.count=64";
    assertThat(with(crowd).model().stepBatch()).isEqualTo(1);
    assertThat(with(crowd, "tokens=5000000").model().stepBatch()).isEqualTo(2);
    assertThat(with(crowd, "tokens=900000000").model().stepBatch()).isEqualTo(8);
    assertThat(with(crowd, "model.batch=4").model().stepBatch()).isEqualTo(4);
    assertThat(with(crowd, "workers.speeds=[1" + ",0.05".repeat(63) + "]").model().stepBatch())
        .isEqualTo(8);
  }

  @Test
  void aRunWithWeightsBySpeedShouldKeepThemAndStillLoseMuonsRate(@TempDir Path dir)
      throws Exception {
    RunConfig resumed =
        ConfigReader.recorded(
            record(with("outer.weight=by-speed"), dir),
            ConfigReader.set(Map.of("inner.optimizer", "adamw")));
    assertThat(merging(resumed)).isEqualTo("by-speed 1.0");
    assertThat(inner(resumed)).isEqualTo("adamw 0.003");
  }

  private static Path record(RunConfig config, Path dir) throws IOException {
    return Files.writeString(dir.resolve("config.conf"), ConfigWriter.render(config));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "seed=1",
        "inner.rate=0.001",
        "outer.rule=nesterov",
        "recipe=diloco",
        "local-steps.count=20",
        "strategy=relay",
        "tuning=off"
      })
  void resumedRunsAndJoiningNodesShouldHaveTheSameSettings(String setting, @TempDir Path dir)
      throws Exception {
    RunConfig config = with(setting);
    Map<String, String> again = Map.of(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    for (Map<String, String> settings : List.of(Map.<String, String>of(), again)) {
      assertThat(ConfigReader.recorded(record(config, dir), ConfigReader.set(settings)).source())
          .isEqualTo(config.source());
      RunConfig node =
          ConfigReader.joined(ConfigWriter.renderForNodes(config), ConfigReader.set(settings));
      assertThat(node.source().withoutPath("estafette.tuning"))
          .isEqualTo(config.source().withoutPath("estafette.tuning"));
    }
  }

  @Test
  void aRunThatHasBegunShouldLoseOnlyTheChoicesThatNoLongerFit(@TempDir Path dir) throws Exception {
    Path run = record(with(), dir);
    String sent = ConfigWriter.renderForNodes(with());
    Map<String, String> adam = Map.of("inner.optimizer", "adamw");
    assertThat(inner(ConfigReader.recorded(run, ConfigReader.set(adam)))).isEqualTo("adamw 0.003");
    assertThat(inner(ConfigReader.joined(sent, ConfigReader.set(adam)))).isEqualTo("adamw 0.003");
    assertThat(inner(ConfigReader.recorded(run, ConfigReader.set(Map.of("inner.rate", "0.01")))))
        .isEqualTo("muon 0.01");
    assertThat(inner(ConfigReader.recorded(run, ConfigReader.set(Map.of("workers.count", "8")))))
        .isEqualTo("muon 0.014");
    assertThat(
            ConfigReader.recorded(run, ConfigReader.set(Map.of("outer.rule", "adamw")))
                .server()
                .outer()
                .rate())
        .isEqualTo(0.01);
    assertThat(
            ConfigReader.recorded(run, ConfigReader.set(Map.of("exchange.codec", "8-bit")))
                .exchange()
                .codec()
                .name())
        .isEqualTo("8-bit");
  }

  private static String merging(RunConfig config) {
    return config.source().getString("estafette.outer.weight") + " " + config.schedule().scaling();
  }

  @Test
  void aFineTuneShouldScaleItsRateOnlyWhereItsPushesAreAveragedOnArrival() {
    String tune = "model.fine-tuning=true";
    assertThat(merging(with(tune))).isEqualTo("by-agreement 2.0");
    assertThat(merging(with(tune, "schedule.scaling=1"))).isEqualTo("by-agreement 1.0");
    assertThat(merging(with(tune, "outer.weight=by-steps"))).isEqualTo("by-steps 1.0");
    assertThat(merging(with(tune, "strategy=sync"))).isEqualTo("by-agreement 2.0");
    assertThat(merging(with(tune, "outer.rule=delayed-nesterov"))).isEqualTo("by-agreement 1.0");
  }

  @Test
  void aBegunFineTuneShouldKeepItsMergingUnlessANewRuleForbidsIt(@TempDir Path dir)
      throws Exception {
    Map<String, String> rule = Map.of("outer.rule", "nesterov");
    Map<String, String> other = Map.of("inner.clip", "2");
    Path former = record(with("model.fine-tuning=true", "outer.weight=by-steps"), dir);
    assertThat(merging(ConfigReader.recorded(former, ConfigReader.set(other))))
        .isEqualTo("by-steps 1.0");

    Path bySpeed =
        record(with("model.fine-tuning=true", "outer.weight=by-speed", "schedule.scaling=2"), dir);
    assertThat(merging(ConfigReader.recorded(bySpeed, ConfigReader.set(other))))
        .isEqualTo("by-speed 2.0");
    Path present = record(with("model.fine-tuning=true"), dir);
    assertThat(merging(ConfigReader.recorded(present, ConfigReader.set(other))))
        .isEqualTo("by-agreement 2.0");
    assertThat(merging(ConfigReader.recorded(present, ConfigReader.set(rule))))
        .isEqualTo("by-agreement 1.0");
  }

  @Test
  void aRunThatIsResumedWithItsFileShouldKeepItsOptions(@TempDir Path dir) throws Exception {
    Path file = Files.writeString(dir.resolve("a.conf"), "estafette {  tokens = 5 }");
    RunConfig first = ConfigReader.read(file, Map.of("data.path", "book", "workers.count", "8"));
    Files.writeString(file, "estafette {  tokens = 9 }");
    RunConfig resumed = Request.of(file, Settings.NONE).resuming(record(first, dir)).resolve();
    assertThat(resumed.source())
        .isEqualTo(first.with(ConfigReader.set(Map.of("tokens", "9"))).source());
    assertThat(resumed.notes())
        .singleElement()
        .asString()
        .endsWith("the file does not set them: data.path, workers.count");
  }

  @Test
  void shouldChooseTheRestIfAskedTo() {
    RunConfig config = with("tuning=on", "local-steps.count=12");
    assertThat(config.localSteps().count()).isEqualTo(12);
    assertThat(config.localSteps().schedule().name()).isEqualTo("by-cost");
    assertThat(inner(config)).isEqualTo("muon 0.014");
    assertThat(inner(with("tuning=on", "inner.optimizer=adamw")))
        .as("another optimizer needs another rate")
        .isEqualTo("adamw 0.003");
    assertThatThrownBy(() -> with("tuning=yes")).hasMessageContaining("auto, on, off");
  }

  @Test
  void aStoredConfigurationShouldKeepWhatWasChosen() {
    RunConfig config = with("tuning=on", "inner.rate=0.003", "seed=4");
    assertThat(config.with(ConfigReader.set(Map.of("tokens", "7"))).inner())
        .isEqualTo(config.inner());
  }

  @Test
  void joiningNodesShouldTrainAlike() {
    RunConfig config = with("tuning=on", "inner.rate=0.003", "model.batch=3");
    String sent = ConfigWriter.renderForNodes(config);
    RunConfig there = ConfigReader.joined(sent, Settings.NONE);
    assertThat(there.inner()).isEqualTo(config.inner());
    assertThat(there.server().outer()).isEqualTo(config.server().outer());
    assertThat(there.localSteps()).isEqualTo(config.localSteps());
    assertThat(there.exchange()).isEqualTo(config.exchange());
  }

  @Test
  void automaticLocalStepsShouldGoByCostWithAndWithoutTuning() {
    assertThat(with("local-steps.count=auto").tuned()).isTrue();
    RunConfig byHand = with("local-steps.count=auto", "local-steps.schedule=auto", "tuning=off");
    assertThat(inner(byHand)).isEqualTo("adamw 0.003");
    assertThat(byHand.localSteps()).isEqualTo(with("outer.weight=by-speed").localSteps());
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
    assertThat(Tuning.choices(with("tuning=on", "inner.rate=0.001").settings()))
        .anyMatch(line -> line.toString().startsWith("outer.weight = by-agreement: "))
        .noneMatch(line -> line.toString().startsWith("inner.rate"));
    assertThat(Tuning.choices(with("tuning=off").settings())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "model.batch=2, 2400000, 18",
    "model.batch=16, 2400000, 1",
    "model.batch=2, 200000, 1",
    "model.batch=2, 1000000000, 1",
    "model.batch=2 model.accumulate=1, 2400000, 1",
    "model.batch=2 tuning=off, 2400000, 1"
  })
  void aBatchFarBelowTheBestShouldBeAccumulatedUnlessThatIsForbidden(
      String settings, long tokens, int batches) {
    RunConfig run =
        with(
            ("workers.count=1 model.context=32 workers.step-seconds=0.5 tokens="
                    + tokens
                    + " "
                    + settings)
                .split(" "));

    assertThat(run.model().stepBatch() / run.model().batch()).isEqualTo(batches);
    assertThat(run.workers().stepSeconds()).isEqualTo(0.5 * batches);
    assertThat(Tuning.unusualChoices(run.settings()))
        .filteredOn(choice -> choice.key().equals("model.accumulate"))
        .hasSize(batches > 1 ? 1 : 0);
  }
}
