package org.estafette.kernel;

import java.util.concurrent.TimeUnit;
import org.estafette.kernel.image.ImageKernels;
import org.estafette.kernel.image.Windows;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** See {@link UnboxedVectorsTest}. */
final class UnboxedVectorsOfImagesTest {
  @Test
  @Tag("nightly")
  @Timeout(value = 3, unit = TimeUnit.MINUTES)
  void masksInALoopShouldStayInRegisters() {
    long x = UnboxedVectorsTest.MEMORY.address();
    ImageKernels kernels = ImageKernels.best();
    Windows tiles = Windows.tiles(16, 16, 7, 2);
    UnboxedVectorsTest.assertUnboxed(
        () -> kernels.maxPool(x + 8L * UnboxedVectorsTest.N, x, tiles, 1));
  }
}
