package org.estafette.training.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import org.estafette.algorithm.guard.GuardState;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.server.WorkerState;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.training.invitation.PairedMachines;
import org.junit.jupiter.api.Test;

final class EarlierFieldsTest {
  private static <T> T read(String json, Class<T> type) throws IOException {
    return new ObjectMapper().readValue(EarlierFields.complete(json.getBytes(UTF_8)), type);
  }

  @Test
  void aServerWithoutAGuardOrOpenStepsShouldHaveNone() throws IOException {
    ServerState state = read("{\"schema\": 1, \"shardProgress\": [4]}", ServerState.class);

    assertThat(state.guard()).isEqualTo(GuardState.NONE);
    assertThat(state.open()).isEmpty();
  }

  @Test
  void workersAndTrainersShouldGetEmptyCollectionsAtAnyDepth() throws IOException {
    WorkerState worker = read("[{\"waiting\": true, \"current\": null}]", WorkerState[].class)[0];
    TrainerState trainer = read("{\"optimizerStep\": 3, \"moments\": []}", TrainerState.class);

    assertThat(worker.vectors()).isEmpty();
    assertThat(worker.codec()).isEmpty();
    assertThat(trainer.numbers()).isEmpty();
  }

  @Test
  void whatAFileHasShouldStay() throws IOException {
    String trainer = "{\"optimizerStep\": 3, \"moments\": [], \"numbers\": [0.1, -0.0, \"NaN\"]}";
    String seen = "{\"at\": 5, \"device\": null, \"hosts\": [\"a\"]}";

    assertThat(read(trainer, TrainerState.class).numbers()).containsExactly(0.1, -0.0, Double.NaN);
    assertThat(read(seen, PairedMachines.Seen.class))
        .isEqualTo(new PairedMachines.Seen(5, null, null, List.of("a"), List.of()));
  }
}
