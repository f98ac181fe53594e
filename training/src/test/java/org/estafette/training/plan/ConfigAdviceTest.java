package org.estafette.training.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.junit.jupiter.api.Test;

class ConfigAdviceTest {
  private static List<String> advice(String... settings) {
    Map<String, String> all = new TreeMap<>(Map.of("strategy", "sync"));
    for (int i = 0; i < settings.length; i += 2) {
      all.put(settings[i], settings[i + 1]);
    }
    List<String> lines = new ArrayList<>();
    ConfigAdvice.advise(ConfigReader.read(null, all), Notices.asLines(lines::add));
    return lines;
  }

  @Test
  void shouldAdviseToTuneBothRatesOfAnAdaptiveServer() {
    assertThat(advice("outer.rule", "fedadam"))
        .singleElement()
        .asString()
        .contains("fedadam", "inner.rate and outer.rate");
    assertThat(advice("outer.rule", "fedadam", "outer.rate", "0.03", "inner.rate", "0.1"))
        .isEmpty();
    assertThat(advice("outer.rule", "fedadam", "strategy", "gossip")).isEmpty();
  }

  @Test
  void shouldAdviseWeightingByTokensForUnequalShards() {
    assertThat(advice("data.partition", "dirichlet"))
        .singleElement()
        .asString()
        .contains("outer.averaging = tokens");
    assertThat(advice("data.partition", "dirichlet", "outer.averaging", "tokens")).isEmpty();
    assertThat(advice("data.partition", "balanced-dirichlet")).isEmpty();
    assertThat(advice()).isEmpty();
  }
}
