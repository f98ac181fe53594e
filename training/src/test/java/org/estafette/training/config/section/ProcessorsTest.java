package org.estafette.training.config.section;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessorsTest {
  @ParameterizedTest
  @CsvSource({
    "auto, 1, 16, 16, 16",
    "auto, 3, 16, 5, 16",
    "auto, 4, 2, 1, 2",
    "auto, 0, 8, 8, 8",
    "1, 1, 16, 1, 1",
    "2, 3, 16, 2, 6",
    "2, 0, 16, 2, 2",
    "4, 2, 2, 4, 4",
  })
  void coresAreDividedAmongTheWorkers(String set, int workers, int processors, int each, int all) {
    Processors config = ConfigReader.read(null, Map.of("compute.threads", set)).device();
    assertThat(config.threadsOfEach(workers, processors)).isEqualTo(each);
    assertThat(config.threadsOfAll(workers, processors)).isEqualTo(all);
  }

  @Test
  void aNodeHasItsOwnThreadsAndMemory() {
    RunConfig run =
        ConfigReader.read(null, Map.of("compute.threads", "3", "compute.memory", "6GB"));
    assertThat(run.device())
        .isEqualTo(
            new Processors(
                "auto", run.device().precision(), 3, 6_000_000_000L, Processors.Engine.AUTO, 1));
    String sent = ConfigWriter.renderForNodes(run);
    assertThat(sent).doesNotContain("threads", "memory");
    Processors node =
        ConfigReader.joined(sent, ConfigReader.set(Map.of("compute.threads", "5"))).device();
    assertThat(node.threads()).isEqualTo(5);
    assertThat(node.memory()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "compute.threads, 0",
    "compute.threads, many",
    "compute.memory, 0",
    "compute.memory, 4",
    "compute.memory, 4096",
    "compute.memory, much"
  })
  void nonsenseIsRefused(String key, String value) {
    assertThatThrownBy(() -> ConfigReader.read(null, Map.of(key, value)))
        .hasMessageContaining(key)
        .hasMessageContaining("auto");
  }
}
