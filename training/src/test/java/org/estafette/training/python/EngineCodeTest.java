package org.estafette.training.python;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class EngineCodeTest {
  @Test
  void theEngineShouldNumberGpusAsThisProcessDoes() {
    assertThat(EngineCode.environment())
        .doesNotContainKeys("CUDA_DEVICE_ORDER", "CUDA_VISIBLE_DEVICES");
  }
}
