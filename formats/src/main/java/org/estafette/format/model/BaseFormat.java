package org.estafette.format.model;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.estafette.format.ModelFileException;
import org.estafette.kernel.WeightFormat;

/**
 * The note beside an adapter on the format of the base that it was trained on. An adapter also
 * learns to make up for that format's errors. peft would warn of a key in its own file.
 */
public final class BaseFormat {
  /** The file's name. There is none if the base was used as it is stored. */
  public static final String NAME = "base_model_format.txt";

  private BaseFormat() {}

  /** The file's content. */
  public static byte[] content(WeightFormat format) {
    return (format + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** The format that a folder's adapter was trained on; empty for "as stored", or no adapter. */
  public static Optional<WeightFormat> of(ModelFolder folder) throws IOException {
    Path file = folder.path().resolve(NAME);
    if (folder.adapters() == null || !Files.exists(file)) {
      return Optional.empty();
    }
    String name = Files.readString(file).strip();
    for (WeightFormat format : WeightFormat.values()) {
      if (format.toString().equals(name)) {
        return Optional.of(format);
      }
    }
    throw new ModelFileException(
        file + ": " + name + " (expected one of " + Arrays.toString(WeightFormat.values()) + ")");
  }
}
