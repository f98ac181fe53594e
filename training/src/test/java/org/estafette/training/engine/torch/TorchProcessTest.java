package org.estafette.training.engine.torch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TorchProcessTest {
  @Test
  void theEngineShouldNumberGpusAsThisProcessDoes() {
    assertThat(TorchProcess.environment())
        .doesNotContainKeys("CUDA_DEVICE_ORDER", "CUDA_VISIBLE_DEVICES");
  }
}
