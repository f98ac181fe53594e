package org.estafette.extension.stages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.estafette.actor.stage.StageStatus;
import org.estafette.notice.Notice;
import org.estafette.training.monitor.RunStatus;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.estafette.training.record.extra.Extras;
import org.estafette.training.record.extra.Place;
import org.estafette.training.text.Json;
import org.junit.jupiter.api.Test;

class StageReportsTest {
  @Test
  void aStatusThatWasReadFromJsonShouldNameEachStage() throws IOException {
    StageStatus stage = new StageStatus("chain-0", 1, "attic", 0, 14, 1L << 29, false, null, 0.5);
    RunStatus status =
        Json.LINES.readValue(Json.line(Map.of("stages", List.of(stage))), RunStatus.class);
    assertThat(StageStatus.in(status.extras())).containsExactly(stage);
    assertThat(Extras.lines(Place.STATUS_WORKERS, status.extras()).getFirst().text())
        .startsWith("1 of chain-0: ")
        .contains(" on attic, 50");
  }

  @Test
  void aNoteAboutStagesShouldBeShownUnderItsLabel() {
    Metric.RunEvent note = new Metric.RunEvent(0, Metric.RunKind.NOTE, "stages: a\nb");
    assertThat(EventTopic.shown(note).map(Notice::indented))
        .contains("  stages    a\n            b");
  }
}
