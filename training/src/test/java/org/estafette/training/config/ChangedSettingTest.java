package org.estafette.training.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.record.RunFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChangedSettingTest {
  private static List<String> changed(Map<String, String> settings) {
    String effective = ConfigWriter.render(ConfigReader.read(null, settings));
    return ChangedSetting.of(effective).stream()
        .map(c ->
            c.key() + "=" + c.value() + " (" + c.defaultValue() + (c.chosen() ? ", chosen)" : ")"))
        .toList();
  }

  @Test
  void shouldFindOnlyTheRecipeWhereAllElseHasItsDefault() {
    assertThat(changed(Map.of("tuning", "off")))
        .containsExactly("recipe=async-local-sgd (adaptive)");
  }

  @Test
  void shouldTellWhatTheUserHasSetFromWhatWasChosen() {
    assertThat(changed(Map.of("workers.count", "4", "checkpoint.every", "90")))
        .contains(
            "checkpoint.every=90s (60s)",
            "workers.count=4 (2)",
            "inner.optimizer=muon (adamw, chosen)")
        .filteredOn(line -> !line.endsWith("chosen)"))
        .hasSize(2);
  }

  @Test
  void shouldCompareWithTheDefaultsOfTheChosenMethod() {
    assertThat(changed(Map.of("inner.optimizer", "sgd", "data.path", "a <b>", "tuning", "off")))
        .containsExactly(
            "data.path=a <b> ()",
            "inner.optimizer=sgd (adamw)",
            "recipe=async-local-sgd (adaptive)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "gossip", "relay"})
  void shouldReadWhatTheFirstReleaseWrote(String run) throws Exception {
    Path file = Releases.FOLDER.resolve("d8cf15c/run-folders/" + run + "/config.conf");
    List<ChangedSetting> changed = ChangedSetting.of(new RunFolder(file.getParent()).readConfig());
    assertThat(changed)
        .extracting(ChangedSetting::key)
        .contains("model.gpt.width", "data.path")
        .doesNotContain("checkpoint.every", "channel.mtu", "cluster.timeout")
        .noneMatch(key -> key.startsWith("mailboxes."));
    assertThat(changed).noneMatch(ChangedSetting::chosen);
  }

  @Test
  void shouldSayWhatIsNoConfiguration() {
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> ChangedSetting.of("x = {"))
        .withMessageStartingWith("the configuration is not valid HOCON: ");
  }
}
