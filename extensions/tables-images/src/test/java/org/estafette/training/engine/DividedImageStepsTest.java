package org.estafette.training.engine;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** See {@link DividedStepsTest}. */
final class DividedImageStepsTest {
  @Test
  void theGradientOfAPartShouldBeTheMeanOverItsImages(@TempDir Path dir) throws IOException {
    DividedStepsTest steps = new DividedStepsTest();
    steps.dir = dir;
    steps.theGradientOfAPartShouldBeTheMeanOverItsSamples(
        DividedStepsTest.Data.ROWS, "model.kind=convnet data.kind=images");
  }
}
