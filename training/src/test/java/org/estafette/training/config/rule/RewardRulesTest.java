package org.estafette.training.config.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.method.ConfiguredMethods;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RewardRulesTest {
  private static RunConfig chosen(int problems, int workers, boolean gpu, String method) {
    return Request.of(
            ConfigReader.set(
                Map.of(
                    "rewards.scores",
                    "[exact]",
                    "workers.count",
                    "" + workers,
                    "rewards.method",
                    method)))
        .knowing(new Known.Machine(workers, "", Known.Layout.THREADS, Known.Sharing.SHARED, gpu))
        .knowing(new Known.Data(true, false, problems))
        .resolve();
  }

  @ParameterizedTest
  @CsvSource({
    "40,1,false,2",
    "64,1,false,4",
    "200,1,false,4",
    "512,1,false,8",
    "512,2,false,2",
    "64,1,true,4",
    "200,1,true,8",
    "512,2,true,8"
  })
  void theBatchShouldFollowTheMachineAsFarAsStepsRemain(
      int problems, int workers, boolean gpu, int batch) {
    assertThat(chosen(problems, workers, gpu, "redraw").model().stepBatch()).isEqualTo(batch);
  }

  /** Each of K pushes of one step weighs 1/√K. */
  @ParameterizedTest
  @CsvSource({"1, 1", "4, 2", "9, 3"})
  void theGainShouldFollowTheWeightsOfRewards(int workers, double gain) {
    Map<String, String> keys =
        Map.of(
            "rewards.scores",
            "[exact]",
            "workers.count",
            "" + workers,
            "outer.weight",
            "by-steps",
            "local-steps.count",
            "1");
    RunConfig config = Request.of(ConfigReader.set(keys)).resolve();
    assertThat(ConfiguredMethods.gain(config)).isCloseTo(gain, within(1e-6));
  }

  @Test
  void plainGrpoShouldKeepItsDefaults() {
    RunConfig plain = chosen(512, 1, true, "grpo");
    assertThat(plain.model().stepBatch()).isEqualTo(2);
    assertThat(plain.rewards().method().temperature()).isOne();
    assertThat(plain.rewards().redraws()).isFalse();
  }
}
