package org.estafette.algorithm.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.function.ObjDoubleConsumer;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.device.DeviceVector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FigureTallyTest {
  private final FigureTally tally = new FigureTally();

  private void batch(int terms, String name, double value) {
    tally.add(
        new LossModel(null) {
          @Override
          public double lossAndGradient(Batch batch, DeviceVector x, DeviceVector gradient) {
            return 0;
          }

          @Override
          public double loss(Batch batch, DeviceVector x) {
            return 0;
          }

          @Override
          public void reportFigures(ObjDoubleConsumer<String> figures) {
            figures.accept(name, value);
          }
        },
        terms);
  }

  @Test
  void shouldWeighTheBatchesOfOneRoundByTheirTerms() {
    batch(5, "earlier", 7);
    tally.clear();
    batch(1, "reward", 8);
    batch(3, "reward", -4);
    batch(0, "reward", 100);
    batch(9, "reward", Double.NaN);
    batch(2, "rare", 0.5);
    assertThat(tally.means()).isEqualTo(Map.of("reward", -1.0, "rare", 0.5));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "mean reward",
        "<b>",
        "a\"b",
        "a\n",
        "_x",
        "a2345678901234567890123456789012345678901"
      })
  void shouldRefuseANameThatIsNotShortAndPlain(String name) {
    assertThatThrownBy(() -> batch(1, name, 1)).hasMessageContaining("rename it");
    assertThatThrownBy(() -> new TrainedRound(1, 1, 1, 1, 1).withFigures(Map.of(name, 1.0)))
        .hasMessageContaining("rename it");
  }

  @Test
  void shouldRefuseTooManyNames() {
    for (int i = 0; i < Figures.MOST; i++) {
      batch(1, "f" + i, i);
    }
    assertThat(new TrainedRound(1, 1, 1, 1, 1).withFigures(tally.means()).figures()).hasSize(16);
    assertThatThrownBy(() -> batch(1, "more", 1)).hasMessageContaining("at most 16");
  }
}
