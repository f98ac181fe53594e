package org.estafette.actor.pretrained;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.actor.checkpoint.CheckpointException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModelFolderTest {
  @Test
  void shouldRefuseAdaptersThatNameNoBaseModel(@TempDir Path folder) throws IOException {
    Files.writeString(
        folder.resolve(AdapterConfig.NAME),
        "{\"base_model_name_or_path\": null, \"target_modules\": [\"q_proj\"]}");
    assertThatThrownBy(() -> ModelFolder.open(folder))
        .isInstanceOf(CheckpointException.class)
        .hasMessageContaining("base_model_name_or_path=null (expected the folder");
  }
}
