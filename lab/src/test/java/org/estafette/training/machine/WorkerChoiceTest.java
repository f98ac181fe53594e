package org.estafette.training.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerChoiceTest {
  private static RunConfig config(String settings) {
    Map<String, String> set = new LinkedHashMap<>();
    for (String pair : settings.split(" ", -1)) {
      set.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
    }
    return ConfigReader.read(null, set);
  }

  @Test
  void coresThatShareTheirMatrixUnitsGetOneWorker() {
    WorkerChoice.Machine mac = new WorkerChoice.Machine(16, 0, true);
    assertThat(WorkerChoice.ofCoordinator(config("tokens=100M"), () -> mac).count()).isOne();
    assertThat(WorkerChoice.ofNode(config("tokens=100M"), () -> mac).count()).isOne();
    assertThat(WorkerChoice.ofCoordinator(config("strategy=gossip"), () -> mac).count())
        .isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          seed=1                                  | 1  | 0 | 1
          seed=1                                  | 2  | 0 | 2
          seed=1                                  | 16 | 0 | 4
          tokens=100M                             | 6  | 0 | 6
          tokens=100M                             | 64 | 0 | 8
          tokens=100M compute.threads=4           | 12 | 0 | 3
          tokens=5000                             | 16 | 0 | 2
          epochs=3                                | 16 | 0 | 2
          outer.rate=0.5                          | 16 | 0 | 2
          outer.rule=delayed-nesterov             | 16 | 0 | 2
          model.gpt.width=256                     | 16 | 0 | 1
          model.gpt.width=256 outer.rate=0.5      | 16 | 0 | 1
          seed=1                                  | 16 | 1 | 1
          device="cuda:0,cuda:1,cuda:2"           | 16 | 3 | 3
          model.gpt.width=256 tuning=off          | 16 | 0 | 2
          model.gpt.width=256 strategy=gossip     | 16 | 0 | 2
          strategy=relay                          | 16 | 0 | 2
          strategy=sync privacy.epsilon=8         | 1  | 0 | 2
          outer.rule=fedbuff outer.aggregation.rule=median | 1  | 0 | 2
          faults.enabled=true                     | 1  | 0 | 2
          workers.speeds=[1,0.5]                  | 16 | 0 | 2
          simulation.regions.count=2              | 1  | 0 | 2
          grace.quorum=2                          | 1  | 0 | 2
          data.partition=dirichlet                | 16 | 0 | 2
          model.kind=process data.kind=process    | 16 | 0 | 2
          """)
  void theCoordinatorChoosesByModelAndMachine(
      String settings, int processors, int gpus, int workers) {
    assertThat(
            WorkerChoice.ofCoordinator(
                    config(settings), () -> new WorkerChoice.Machine(processors, gpus, false))
                .count())
        .isEqualTo(workers);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          tokens=100M                             | 16 | 4
          tokens=100M                             | 3  | 3
          tokens=100M workers.count=8             | 16 | 1
          tokens=100M workers.count=20            | 16 | 1
          tokens=5000                             | 16 | 1
          tokens=100M model.gpt.width=512         | 16 | 1
          tokens=100M strategy=gossip             | 16 | 1
          tokens=100M tuning=off                  | 16 | 1
          """)
  void aNodeLeavesRoomForTheOthersThatTheRunExpects(String settings, int processors, int workers) {
    RunConfig sent =
        ConfigReader.joined(ConfigWriter.renderForNodes(config(settings)), Settings.NONE);
    assertThat(
            WorkerChoice.ofNode(sent, () -> new WorkerChoice.Machine(processors, 0, false)).count())
        .isEqualTo(workers);
  }
}
