package org.estafette.actor.run;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.estafette.actor.checkpoint.CheckpointException;
import org.estafette.actor.checkpoint.SafetensorsFile;
import org.estafette.actor.checkpoint.SafetensorsWriter;
import org.estafette.actor.checkpoint.StoredTensor;
import org.estafette.actor.pretrained.ModelFolder;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;

/** A run's initial parameters: a file, optionally with a config.json next to it, or a folder. */
public final class InitialModel {
  private static final String CONFIG = "config.json";

  private InitialModel() {}

  /**
   * Writes {@code model.safetensors}.
   *
   * @param config contents of the config.json next to it; empty for none
   * @return the file
   */
  public static Path write(Path folder, Layout layout, Float32Vector parameters, String config)
      throws IOException {
    Files.createDirectories(folder);
    Path file = folder.resolve("model.safetensors");
    try (FileChannel out =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      new SafetensorsWriter()
          .add(layout, parameters)
          .writeTo(bytes -> {
            while (bytes.hasRemaining()) {
              out.write(bytes);
            }
          });
    }
    if (!config.isEmpty()) {
      Files.writeString(folder.resolve(CONFIG), config);
    }
    return file;
  }

  /** The tensors in a file, in its order. */
  public static Layout layout(Path file) throws IOException {
    Layout.Builder layout = Layout.builder();
    try (SafetensorsFile tensors = SafetensorsFile.open(file)) {
      for (StoredTensor tensor : tensors.tensors()) {
        layout.add(tensor.name(), tensor.shape().stream().mapToInt(Math::toIntExact).toArray());
      }
    }
    return layout.build();
  }

  /**
   * Reads the parameters.
   *
   * @param names maps tensor names of the layout to those in the file
   * @throws UncheckedIOException if the file cannot be read, or holds a different model
   */
  static void read(
      Path file, Layout layout, Float32Vector parameters, UnaryOperator<String> names) {
    try (SafetensorsFile tensors = SafetensorsFile.open(file)) {
      tensors.readInto(layout, parameters, names);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads the parameters from a model's folder.
   *
   * @throws UncheckedIOException if it cannot be read, or has another model
   */
  static void readFolder(Path folder, Layout layout, Float32Vector parameters) {
    try {
      ModelFolder model = ModelFolder.open(folder);
      if (!model.form().layout().equals(layout)) {
        throw new CheckpointException(
            String.format(
                Locale.ROOT,
                "%s has a model with %s (expected %s, according to model.kind and its options)",
                folder,
                model.form().layout(),
                layout));
      }
      parameters.copyFrom(model.parameters());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The config.json next to a model's file; empty if there is none. */
  static Map<String, Object> siblingConfig(Path model) {
    Path config = model.resolveSibling(CONFIG);
    if (!Files.exists(config)) {
      return Map.of();
    }
    try {
      return new ObjectMapper()
          .readValue(config.toFile(), new TypeReference<LinkedHashMap<String, Object>>() {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
