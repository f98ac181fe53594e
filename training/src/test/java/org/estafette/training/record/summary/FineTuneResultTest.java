package org.estafette.training.record.summary;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.estafette.training.text.Json;
import org.junit.jupiter.api.Test;

final class FineTuneResultTest {
  private static FineTuneResult result(double before, double best, double after, boolean complete) {
    FineTuneResult.Best lowest =
        new FineTuneResult.Best(best, 1000, "best/version-00000003", null, false);
    return new FineTuneResult(
        before, after, null, lowest, "data", complete, true, null, null, null, null, null, false,
        null);
  }

  @Test
  void shouldWarnOnlyOfAClearRiseOrOfNoProgress() {
    assertThat(result(1.5, 0.13, 0.13, true).warning()).isNull();
    assertThat(result(1.5, 0.130, 0.132, true).warning()).isNull();
    assertThat(result(1.5, 0.13, 0.2, false).warning()).isNull();
    assertThat(result(1.5, 0.13, 0.2, true).warning()).contains("overfitted", "best checkpoint");
    assertThat(result(1.5, 0.13, 2.0, true).warning()).contains("overfitted");
    assertThat(result(1.5, 0.13, Double.NaN, true).warning()).contains("best checkpoint");
    assertThat(result(1.5, 1.49, 1.49, true).warning()).contains("no better", "raise --lr");
    assertThat(result(1.5, 1.7, 2.0, true).warning())
        .contains("worse than at the start", "Lower --lr");
  }

  @Test
  void shouldWarnOfAnEmptyAnswerHoweverLowTheLoss() {
    HeldOutQuestion asked = new HeldOutQuestion("Peru?", "Lima", null);
    assertThat(
            new FineTuneResult(
                    9.0, 0.1, null, null, "data", true, true, asked, "", null, null, null, false,
                    null)
                .warnings())
        .singleElement()
        .asString()
        .contains("answer is empty");
  }

  @Test
  void shouldNotCallItOverfittingIfAWorkerIsDoubted() {
    FineTuneResult spoiled = result(1.5, 1.19, 2.01, true).doubting("worker-1 (attic)");
    assertThat(spoiled.overfitted()).isFalse();
    assertThat(spoiled.warning())
        .contains("worker-1 (attic)", "best checkpoint")
        .doesNotContain("overfitted");
    assertThat(result(1.5, 1.7, 12.69, true).doubting("worker-1").warning())
        .contains("worse than at the start", "worker-1");
  }

  @Test
  void itsJsonShouldHoldTheWarningAndBeReadBack() throws IOException {
    FineTuneResult result = result(1.5, 0.13, 0.2, true);
    String json = Json.line(result);
    assertThat(json).contains("\"overfitted\":true", "\"warning\":\"The model has overfitted");
    assertThat(Json.LINES.readValue(json, FineTuneResult.class)).isEqualTo(result);
  }
}
