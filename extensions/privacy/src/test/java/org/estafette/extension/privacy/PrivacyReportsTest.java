package org.estafette.extension.privacy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.estafette.training.monitor.RunStatus;
import org.estafette.training.record.extra.Extras;
import org.estafette.training.record.extra.Place;
import org.estafette.training.record.extra.ReportExtension.Line;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.text.Json;
import org.junit.jupiter.api.Test;

class PrivacyReportsTest {
  @Test
  void aStatusShouldSayWhatIsSpent() throws IOException {
    RunStatus status =
        Json.LINES.readValue("{\"version\":3,\"epsilon\":2,\"tokens\":7}", RunStatus.class);
    assertThat(Extras.lines(Place.STATUS, status.extras()))
        .containsExactly(new Line("privacy", "epsilon 2.00 spent"));
    assertThat(Json.line(status))
        .containsOnlyOnce("\"epsilon\":2")
        .containsOnlyOnce("\"tokens\"")
        .doesNotContain("fields", "added");
  }

  @Test
  void aStoredSummaryShouldSayWhatIsSpentOfTheBudget() throws IOException {
    Summary summary =
        Json.LINES.readValue(
            "{\"versions\":{},\"privacy\":{\"epsilon\":7.5,\"delta\":1e-4,\"budget\":8,\"rounds\":5}}",
            Summary.class);
    assertThat(Extras.lines(Place.SUMMARY, summary.extras()))
        .containsExactly(
            new Line("privacy", "epsilon 7.50 of 8.00 for delta 1.0e-04, after 5 rounds"));
    assertThat(Extras.lines(Place.TILES, summary.extras()))
        .containsExactly(new Line("Privacy spent", "ε 7.50", "of 8.00, for δ 1.0e-04"));
  }
}
