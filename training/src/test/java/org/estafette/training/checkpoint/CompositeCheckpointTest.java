package org.estafette.training.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checkpoints whose model is in files that no extension on the class path knows. */
class CompositeCheckpointTest {
  private static final Layout LAYOUT = Layout.of("w", 4);

  @TempDir Path folder;

  private static Checkpoint withValue(double value) {
    Float32Vector values = Float32Vector.allocate(LAYOUT.length());
    values.set(0, value);
    return Checkpoint.builder("run", 1)
        .composite(out -> out.vector("part.safetensors", LAYOUT, values), UnaryOperator.identity())
        .build();
  }

  @Test
  void shouldCountAsIntactAndBeRefusedWithTheReason() throws IOException {
    CheckpointStore store = new CheckpointStore(folder, 1);
    Path written = store.write(withValue(1));

    assertThat(store.latest().corrupt()).isEmpty();
    assertThatThrownBy(() -> CheckpointStore.open(written).openModel())
        .hasMessageContaining("holds several models, needs an extension");
  }

  @Test
  void shouldNotBeWrittenWithAValueThatIsNotFinite() throws IOException {
    CheckpointStore store = new CheckpointStore(folder, 1);

    assertThatThrownBy(() -> store.write(withValue(Double.NaN)))
        .hasMessageContaining("part.safetensors, tensor w: element 0 is NaN");
    assertThat(store.list()).isEmpty();
  }
}
