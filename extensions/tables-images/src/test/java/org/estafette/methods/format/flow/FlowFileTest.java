package org.estafette.methods.format.flow;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.estafette.format.ModelFileException;
import org.estafette.format.safetensors.SafetensorsWriter;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.methods.flow.FlowLayer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Flows from files. */
class FlowFileTest {
  /**
   * The Flow(rows, 2, 3) of train_flow.py for 5 features, and a Linear as its layer 10, with random
   * weights. PyTorch has written it, and has encoded X as Z.
   */
  private static final Path FROM_TORCH = Path.of("src/test/resources/flow.safetensors");

  private static final double[] X = {0.5, -1, 0.25, 2, -0.75};
  private static final double[] Z = {
    3.5103904127442394,
    2.354355342023515,
    -2.4724831888907532,
    -0.8768129171764706,
    0.10955902493734193
  };

  @TempDir Path dir;

  @Test
  void shouldEncodeAsPyTorchDoesAndDecodeExactly() throws IOException {
    FlowLayer.Pass flow = FlowFile.read(FROM_TORCH, 5).newPass();
    double[] row = X.clone();
    flow.encode(row);
    assertThat(row).containsExactly(Z, within(1e-12));
    flow.decode(row);
    assertThat(row).containsExactly(X, within(1e-12));
  }

  @Test
  void shouldCarryAGradientToTheLatentVector() throws IOException {
    FlowLayer.Pass flow = FlowFile.read(FROM_TORCH, 5).newPass();
    for (int feature = 0; feature < X.length; feature++) {
      double[] row = X.clone();
      double[] gradient = new double[X.length];
      gradient[feature] = 1;
      flow.encode(row, gradient);
      assertThat(row).containsExactly(Z, within(1e-12));
      for (int i = 0; i < Z.length; i++) {
        double[] above = Z.clone();
        double[] below = Z.clone();
        above[i] += 1e-6;
        below[i] -= 1e-6;
        flow.decode(above);
        flow.decode(below);
        assertThat(gradient[i]).isCloseTo((above[feature] - below[feature]) / 2e-6, within(1e-6));
      }
    }
  }

  @Test
  void shouldRefuseWhatIsNoInvertibleFlowForTheData() throws IOException {
    assertThatThrownBy(() -> FlowFile.read(FROM_TORCH, 6))
        .hasMessageContaining("expected 6 features");
    refuses("singular", 1, b -> b.add("layers.0.weight", 2, 2));
    refuses(
        "expected a square one", 1, b -> b.add("layers.0.weight", 3, 2).add("layers.1.weight", 2));
    refuses("a scale of 0", 0, b -> b.add("layers.0.weight", 2));
    refuses("NaN", Double.NaN, b -> b.add("layers.0.weight", 2));
    refuses("head.weight is no part of a flow", 1, b -> b.add("head.weight", 2));
    refuses("a mask with 0.5", 0.5, b -> b.add("layers.0.mask", 2));
    refuses("layers.0.mask", 1, b -> b.add("layers.0.shift.0.weight", 2, 2));
    refuses(
        "of an affine and of a coupling",
        1,
        b -> b.add("layers.0.mask", 2).add("layers.0.bias", 2));
    refuses(
        "from 2 features to 2",
        1,
        b -> b.add("layers.0.mask", 2).add("layers.0.scale.0.weight", 3, 2));
  }

  private void refuses(String why, double value, Consumer<Layout.Builder> tensors)
      throws IOException {
    Layout.Builder builder = Layout.builder();
    tensors.accept(builder);
    Layout layout = builder.build();
    Float64Vector values = Float64Vector.zeros(layout.length());
    values.fill(value);
    Path file = dir.resolve("flow.safetensors");
    try (FileChannel out = FileChannel.open(file, CREATE, WRITE, TRUNCATE_EXISTING)) {
      new SafetensorsWriter().add(layout, values).writeTo(out::write);
    }
    assertThatThrownBy(() -> FlowFile.read(file, 2))
        .isInstanceOf(ModelFileException.class)
        .hasMessageContainingAll(file.toString(), why);
  }
}
