package org.estafette.training.config.setting;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys whose names are made up, as if they had been renamed. */
final class RenamedKeysTest {
  private final RenamedKeys renamed =
      new RenamedKeys(Map.of("speed", "outer.rate", "fence", "guard"));

  private RunConfig read(Path dir, String text, Map<String, String> settings) throws Exception {
    Path file = Files.writeString(dir.resolve("run.conf"), text);
    return Request.of(ConfigReader.set(settings, renamed))
        .withFile(ConfigReader.file(file, renamed))
        .resolve();
  }

  private static double rate(RunConfig config) {
    return config.source().getDouble("estafette.outer.rate");
  }

  @Test
  void aFormerNameShouldCount(@TempDir Path dir) throws Exception {
    String text = "estafette {\n  speed = 0.25\n  fence { norm-window = 64, probation = 7 }\n}";
    RunConfig config = read(dir, text, Map.of());
    assertThat(rate(config)).isEqualTo(0.25);
    assertThat(config.source().getInt("estafette.guard.norm-window")).isEqualTo(64);
    assertThat(config.source().getInt("estafette.guard.probation")).isEqualTo(7);
    assertThat(config.source().hasPath("estafette.speed")).isFalse();
    assertThat(renamed.hints(config.source()))
        .contains("speed was renamed to outer.rate; the old name still works");
    assertThat(renamed.hints(read(dir, "estafette.outer.rate = 0.5", Map.of()).source())).isEmpty();
  }

  @Test
  void whatIsSetShouldWinOverTheFileByWhicheverName(@TempDir Path dir) throws Exception {
    assertThat(rate(read(dir, "estafette.outer.rate = 0.5", Map.of("speed", "0.25"))))
        .isEqualTo(0.25);
    assertThat(rate(read(dir, "estafette.speed = 0.5", Map.of("outer.rate", "0.25"))))
        .isEqualTo(0.25);
    assertThat(rate(read(dir, "estafette { speed = 0.5, outer.rate = 0.75 }", Map.of())))
        .as("today's name")
        .isEqualTo(0.75);
  }

  @Test
  void aFormerNameShouldOverrideAnIncludedFileAndViceVersa(@TempDir Path dir) throws Exception {
    Files.writeString(dir.resolve("new.conf"), "estafette.outer.rate = 0.5");
    Files.writeString(dir.resolve("old.conf"), "estafette.speed = 0.5");
    assertThat(rate(read(dir, "include \"new.conf\"\nestafette.speed = 0.25", Map.of())))
        .isEqualTo(0.25);
    assertThat(rate(read(dir, "include \"old.conf\"\nestafette.outer.rate = 0.25", Map.of())))
        .isEqualTo(0.25);
  }

  @Test
  void nodesOfOlderReleasesShouldFindTheirOwnNames() {
    Config now = ConfigFactory.parseString("estafette { outer.rate = 0.25, guard.probation = 7 }");
    Config told = renamed.forOlderReleases(now);
    assertThat(told.getDouble("estafette.speed")).isEqualTo(0.25);
    assertThat(told.getInt("estafette.fence.probation")).isEqualTo(7);
    assertThat(told.hasPath("estafette.outer.rate")).isFalse();
    assertThat(renamed.current(told)).isEqualTo(now);
  }

  @Test
  void singleKeysShouldBeFoundByTheirFormerNames() {
    assertThat(renamed.current("fence.probation")).isEqualTo("guard.probation");
    assertThat(renamed.current("speeds")).isEqualTo("speeds");
  }
}
