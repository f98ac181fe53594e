package org.estafette.algorithm.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.estafette.algorithm.data.ImageForm;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.junit.jupiter.api.Test;

/** Members that we no longer call, but that a user's model or strategy for 0.1.0 may. */
class ReleasedBuildingBlocksTest {
  @Test
  void builtInModelsShouldReturnTheirArchitecture() {
    GptConfig text = GptConfig.ofBytes(8, 1, 2, 16);
    MlpConfig rows = MlpConfig.of(MlpConfig.Activation.RELU, 4, 2);
    ConvNetConfig images = new ConvNetConfig(new ImageForm(8, 8, 3), List.of(4), 2, 2);
    try (Device device = Devices.open("cpu");
        Gpt gpt = new Gpt(device, text, 1);
        Mlp mlp = new Mlp(device, rows, 1);
        ConvNet convNet = new ConvNet(device, images, 1)) {
      assertThat(gpt.config()).isEqualTo(new GptConfig(256, 8, 1, 2, 16, true));
      assertThat(mlp.config()).isEqualTo(rows);
      assertThat(convNet.config()).isEqualTo(images);
    }
  }

  @Test
  void poolShouldDescribeItself() {
    VectorPool pool = VectorPool.bounded("pushes", Precision.FLOAT32, 16, 3);
    assertThat(pool.name()).isEqualTo("pushes");
    assertThat(pool.precision()).isEqualTo(Precision.FLOAT32);
    assertThat(pool.capacity()).isEqualTo(3);
  }
}
