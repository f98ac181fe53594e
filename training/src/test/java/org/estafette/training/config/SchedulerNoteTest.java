package org.estafette.training.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SchedulerNoteTest {
  private static List<String> notes(String settings) {
    Map<String, String> keys = new LinkedHashMap<>();
    for (String setting : ("tuning=on workers.count=4 " + settings).split(" ", -1)) {
      keys.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    return ConfigReader.read(null, keys).notes().stream()
        .filter(note -> note.contains("scheduler"))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "outer.weight=by-speed schedule.warmup=0.1, outer.weight = by-speed",
    "strategy=sync local-steps.schedule=fixed, local-steps.schedule = fixed",
    "strategy=gossip topology.kind=torus, topology.kind = torus"
  })
  void theKeyThatSwitchesTheSchedulerOffShouldBeNamed(String settings, String named) {
    assertThat(notes(settings))
        .singleElement()
        .asString()
        .startsWith("with " + named + ", the run");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"schedule.warmup=0.1", "outer.rule=nesterov", "tuning=off outer.rule=nesterov"})
  void aRunThatLosesNothingShouldHearNothing(String settings) {
    assertThat(notes(settings)).isEmpty();
  }
}
