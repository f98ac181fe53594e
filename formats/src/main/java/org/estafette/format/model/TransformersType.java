package org.estafette.format.model;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A {@code model_type} that transformers has as a language model. It renames the tensors of some
 * types as it loads them, and peft knows only the new names. {@code acceptance/every_family.py}
 * writes the list.
 *
 * <p>A type that is not listed is assumed to keep its names.
 *
 * @param architecture its class
 * @param blocks the module that holds the blocks of its text model; empty if that is not known
 * @param renamed for a linear layer in a stored block, the name of its module in the block; empty
 *     if it is split or joined with another
 */
record TransformersType(String architecture, String blocks, Map<String, String> renamed) {
  private static final Map<String, TransformersType> ALL = read();

  /** Empty for a type that is newer than the list, or not in transformers. */
  static Optional<TransformersType> of(ConfigJson config) {
    return Optional.ofNullable(ALL.get(config.string("model_type", "")));
  }

  private static Map<String, TransformersType> read() {
    try (InputStream in = TransformersType.class.getResourceAsStream("transformers-types.txt")) {
      Map<String, TransformersType> all = new HashMap<>();
      new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> List.of(line.split(" ", -1)))
          .forEach(words -> all.put(words.getFirst(), of(words)));
      return all;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static TransformersType of(List<String> words) {
    Map<String, String> renamed = new HashMap<>();
    words.stream()
        .skip(3)
        .map(pair -> pair.split("=", -1))
        .forEach(pair -> renamed.put(pair[0], pair[1]));
    return new TransformersType(words.get(1), words.size() > 2 ? words.get(2) : "", renamed);
  }
}
