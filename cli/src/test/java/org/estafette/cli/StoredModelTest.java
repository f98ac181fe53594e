package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.estafette.actor.session.StoredModel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StoredModelTest {
  @ParameterizedTest
  @CsvSource({
    "d8cf15c/run-folders/async, true",
    "1e0611e0/tuned/checkpoints/version-00000059, true",
    "1e0611e0/lora, false"
  })
  void aRunsFolderShouldTellWhetherItBeganFromScratch(String path, boolean scratch) {
    Path released =
        Path.of(System.getProperty("estafette.root"), "actors/src/test/resources/released", path);
    assertThat(released).isDirectory();
    assertThat(StoredModel.isFromScratch(released)).isEqualTo(scratch);
  }
}
