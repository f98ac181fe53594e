package org.estafette.training.config.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.reference.DeclaredKeys;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Declared keys become the reference, and are read as HOCON would read them. */
final class KeysTest {
  @Test
  void anOptionShouldBecomeAKeyWithItsDefaultAndComment() {
    Keys keys =
        new Keys()
            .section("a", "About a.")
            .add(Option.duration("a.b.wait", "5s", Range.above(0), "How long.").or("off"));
    Config config = ConfigFactory.parseString(keys.hocon()).getConfig("estafette");
    assertThat(config.getString("a.b.wait")).isEqualTo("off");
    assertThat(config.getValue("a.b.wait").origin().comments())
        .containsExactly(" How long. [\"off\", > 0]");
    assertThat(config.getValue("a").origin().comments()).containsExactly(" About a.");
  }

  /** A key that is declared but never read would accept anything. */
  @Test
  void everyDeclaredKeyShouldBeChecked() {
    for (var entry : ConfigFactory.parseString(DeclaredKeys.OF_SECTIONS.hocon()).entrySet()) {
      String key = entry.getKey();
      assertThatThrownBy(() -> ConfigReader.read(null, Map.of(key, "[[]]")), key)
          .isInstanceOf(ConfigException.class)
          .hasMessageStartingWith(key + " = ");
    }
  }

  @Test
  void theStandardGuardShouldBeThatOfARunWithoutSettings() {
    assertThat(ConfigReader.read(null, Map.of()).server().guard()).isEqualTo(GuardPlan.STANDARD);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "7ns",
        "3 micros",
        "250ms",
        "1 milli",
        "1.5s",
        "+2 m",
        ".5h",
        "1e1 days",
        "1 hour"
      })
  void aDurationShouldMeanTheSameAsInHocon(String text) {
    assertThat(Option.duration("time", "1s", Range.ANY, "").read(text))
        .isEqualTo(ConfigFactory.parseMap(Map.of("time", text)).getDuration("time"));
  }

  @Test
  void numbersShouldKeepTheirDigits() {
    RunConfig config =
        ConfigReader.read(null, Map.of("seed", "9007199254740993", "run.folder", "1.10"));
    assertThat(config.seed()).isEqualTo(9007199254740993L);
    assertThat(config.output().runFolder()).isEqualTo("1.10");
  }

  @Test
  void aListShouldAlsoBeSetElementByElement() {
    RunConfig config =
        ConfigReader.read(
            null,
            Map.of(
                "workers.speeds.0",
                "1",
                "workers.speeds.1",
                "0.5",
                "strategy",
                "gossip",
                "topology.kind",
                "edges",
                "topology.edges.0",
                "[0, 1]"));
    assertThat(config.workers().speeds()).containsExactly(1.0, 0.5);
    assertThat(config.topology().graph().values().get(Option.pairs("edges", "")))
        .containsExactly(List.of(0, 1));
  }
}
