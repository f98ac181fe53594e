package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What keeps a run from the direct exchange is said at its start, or refused if that is named. */
final class RouteNamingTest {
  private static final String COMMON =
      "tuning=on workers.count=3 simulation.parameters=150000000 simulation.lines.upload=1e7 ";

  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          strategy=sync                  | strategy = sync
          outer.rule=adamw               | outer.rule = adamw: the rule is not linear
          staleness.compensation=0.1     | staleness.compensation: the coordinator corrects
          OWN mailboxes.own.reads=yes    | mailbox = own: the mailbox reads each update
          outer.weight=by-speed          | another outer.weight than by-agreement
          exchange.codec=top-k           | exchange.codec = top-k
          exchange.flush-every=50        | exchange.flush-every
          """)
  void anObstacleShouldBeNamed(String settings, String reason) throws Exception {
    try (RunParts parts = open(settings)) {
      assertThat(parts.overview().mainFacts().get("route"))
          .startsWith("through the coordinator, because of " + reason);
    }
    assertThatThrownBy(() -> open(settings + " exchange.route=direct"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("exchange.route = direct with " + reason);
  }

  @Test
  void aSmallModelShouldGoDirectlyOnlyIfThatIsNamed() throws Exception {
    try (RunParts auto = open("simulation.parameters=0");
        RunParts named = open("simulation.parameters=0 exchange.route=direct")) {
      assertThat(auto.overview().facts().get("route")).contains("so few trained parameters");
      assertThat(auto.overview().mainFacts()).doesNotContainKey("route");
      assertThat(named.overview().mainFacts())
          .containsEntry("route", "members on slow links exchange directly");
    }
  }

  private RunParts open(String more) throws Exception {
    Map<String, String> settings = TinyRuns.settings(TinyRuns.text(dir));
    settings.remove("local-steps.count");
    for (String setting : (COMMON + more.replace("OWN", GatheringMailbox.SETTINGS)).split(" ", 0)) {
      settings.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    return RunBuilder.open(ConfigReader.read(null, settings), ReadProgress.NONE, _ -> {});
  }
}
