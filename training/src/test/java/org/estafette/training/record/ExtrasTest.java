package org.estafette.training.record;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Map;
import org.estafette.training.monitor.RunStatus;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.text.Json;
import org.junit.jupiter.api.Test;

/**
 * No extension is on this class path, so nobody has declared the fields that these records hold.
 */
class ExtrasTest {
  private static final String FIELDS = "\"epsilon\":1.5,\"spent\":{\"rounds\":5},\"parts\":[1,2]";

  private static void assertKept(Object read) throws IOException {
    JsonNode written = Json.LINES.readTree(Json.line(read));
    Json.LINES
        .readTree("{" + FIELDS + "}")
        .forEachEntry((name, value) -> assertThat(written.get(name)).isEqualTo(value));
    assertThat(written.has("extras")).isFalse();
  }

  @Test
  void aSummaryShouldKeepTheFieldsOfAMissingExtension() throws IOException {
    Summary read =
        Json.PRETTY.readValue("{\"versions\":{}," + FIELDS + ",\"tokens\":7}", Summary.class);
    assertKept(read);
    assertThat(read.tokens()).isEqualTo(7);
    assertThat(read.toJson()).doesNotContain("extras");
  }

  @Test
  void aPointShouldKeepTheFieldsOfAMissingExtension() throws IOException {
    Metric.ProgressPoint read = point(FIELDS + ",\"diverged\":null");
    assertKept(read);
    assertThat(read.extras()).containsOnlyKeys("epsilon", "spent", "parts");
    assertThat(read.validatedAs(point("\"epsilon\":1.0,\"other_loss\":2.0")).extras())
        .containsAllEntriesOf(Map.of("epsilon", 1.5, "other_loss", 2.0));
  }

  @Test
  void aPointWithoutAServerShouldHaveNoEpsilon() throws IOException {
    assertThat(point(FIELDS + ",\"exchanges\":{}").extras()).containsOnlyKeys("spent", "parts");
  }

  @Test
  void aStatusShouldBeReadWithoutTheExtensionsOfItsRun() throws IOException {
    RunStatus read =
        Json.LINES.readValue(
            "{\"name\":\"a\",\"version\":3," + FIELDS + ",\"tokens\":7,\"workers\":2}",
            RunStatus.class);
    assertThat(read.extras()).isEmpty();
    assertThat(read.progress().tokens()).isEqualTo(7);
    assertThat(read.crew().workers()).isEqualTo(2);
  }

  private static Metric.ProgressPoint point(String fields) throws IOException {
    return (Metric.ProgressPoint)
        Json.LINES.readValue("{\"type\":\"progress\"," + fields + "}", Metric.class);
  }
}
