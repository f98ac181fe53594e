package org.estafette.training.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.scheduler.LinkPlan;
import org.estafette.algorithm.train.TrainOrder;
import org.junit.jupiter.api.Test;

final class EarlierSimulationsTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @Test
  void pullsOnTheirWayShouldKeepWhatTheyOffered() throws IOException {
    JsonNode state =
        JSON.readTree(
            """
            {"events": [
              {"message": {"codecs": []}},
              {"message": {"codecs": ["8-bit/1", "link:own-codec", "link:no-overlap"]}},
              {"message": {"codecs": ["auto/1", "link:any-bits", "series/1", "initial:0a", "direct/1"]}}
            ]}
            """);

    EarlierSimulations.upgrade(state);

    assertThat(state.findValues("message"))
        .map(pull -> JSON.treeToValue(pull, Pull.class).offer())
        .containsExactly(
            null,
            new Pull.Offer(false, false, false, false, false, null),
            new Pull.Offer(true, false, true, true, true, new Pull.Initial(true, "0a")));
  }

  @Test
  void bitsShouldBecomeLevelsAndTheFormerMomentumShouldGo() throws IOException {
    JsonNode state =
        JSON.readTree(
            """
            {"server": {"vectors": {"parameters": 0, "long-round-momentum": 1, "long-round-start": 2}},
             "assignments": [{"format": {"bits": 0.0, "turn": 3}}, {"format": {"bits": 4.0, "turn": 3}}],
             "schedule": {"plan": {}, "weights": {"turn": {"decay": 0.5}},
                          "workers": [{"link": {"choice": {"plan": {"bits": 0.25, "seconds": 2.0}}}}]}}
            """);

    EarlierSimulations.upgrade(state);

    assertThat(state.findValues("format"))
        .map(format -> JSON.treeToValue(format, PushFormat.class))
        .containsExactly(new PushFormat(null, 3), new PushFormat(new Level(4, 1), 3));
    assertThat(JSON.treeToValue(state.at("/schedule/workers/0/link/choice/plan"), LinkPlan.class))
        .isEqualTo(new LinkPlan(Level.QUARTER_BIT, 2, false));
    assertThat(state.at("/schedule/plan")).hasToString("{\"fragments\":1}");
    assertThat(state.at("/schedule/weights")).isEmpty();
    assertThat(state.at("/server/vectors")).hasToString("{\"parameters\":0}");
  }

  @Test
  void anOrderShouldKeepItsPhase() throws IOException {
    JsonNode state = JSON.readTree("{\"order\": {\"steps\": 1, \"shardStep\": 0, \"stage\": 2}}");

    EarlierSimulations.upgrade(state);

    assertThat(JSON.treeToValue(state.get("order"), TrainOrder.class).phase()).isEqualTo(2);
  }

  @Test
  void aScheduleShouldLoseOnlyItsDerivedFigures() throws IOException {
    JsonNode state =
        JSON.readTree(
            """
            {"schedule": {"steps": {"fresh": 1, "outstanding": 2},
                          "workers": [{"slot": 0, "rate": 0.1, "othersRate": 0.2}]}}
            """);

    EarlierSimulations.upgrade(state);

    assertThat(state)
        .hasToString("{\"schedule\":{\"steps\":{\"fresh\":1},\"workers\":[{\"slot\":0}]}}");
  }
}
