package org.estafette.algorithm.model;

import java.util.List;
import org.estafette.algorithm.data.ImageForm;
import org.estafette.algorithm.image.ConvNet;
import org.estafette.algorithm.image.ConvNetConfig;
import org.junit.jupiter.api.Test;

/** See {@link ModelMemoryTest}. */
final class ConvNetMemoryTest {
  @Test
  void shouldGiveTheSameBitsInProvidedMemory() {
    ConvNetConfig config = new ConvNetConfig(new ImageForm(2, 2, 3), List.of(4), 2, 2);
    new ModelMemoryTest()
        .shouldGiveTheSameBitsInBoth(
            new ModelMemoryTest.Case(
                "convnet", d -> new ConvNet(d, config, 3), ModelMemoryTest.rows()));
  }
}
