package org.estafette.training.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ProcessShareTest {
  @Test
  void aProcessGetsItsThreadsUnlessTheUserHasSetThem() {
    ProcessShare share = new ProcessShare(2, 4, "auto");
    assertThat(share.environment(1, Map.of())).isEqualTo(Map.of("OMP_NUM_THREADS", "4"));
    assertThat(share.environment(1, Map.of("OMP_NUM_THREADS", "7"))).isEmpty();
  }

  @Test
  void theNodesOfAMachineTakeItsGpusInTurn() {
    assertThat(new ProcessShare(1, 1, "cuda:0,cuda:3").environment(1, Map.of()))
        .containsEntry("CUDA_VISIBLE_DEVICES", "3");
    assertThat(new ProcessShare(1, 1, "cuda:0,cuda:3").environment(2, Map.of()))
        .containsEntry("CUDA_VISIBLE_DEVICES", "0");
  }

  @Test
  void allGpusAreThoseThatTheUserHasLeftVisible() {
    assertThat(
            new ProcessShare(2, 1, "cuda:*").environment(1, Map.of("CUDA_VISIBLE_DEVICES", "2, 5")))
        .containsEntry("CUDA_VISIBLE_DEVICES", "5");
  }
}
