package org.estafette.algorithm.model;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.stream.Collectors;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterOutputStream;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/**
 * A layout in a configuration: {@code embedding:256x64 head.weight:64 …}. Joining nodes get the
 * configuration in one message, so a long text is compressed.
 */
public final class LayoutText {
  private static final int LONG = 1 << 15;
  private static final String COMPRESSED = "deflate ";

  private LayoutText() {}

  public static String of(Layout layout) {
    String plain = layout.tensors().stream().map(LayoutText::of).collect(Collectors.joining(" "));
    if (plain.length() < LONG) {
      return plain;
    }
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (DeflaterOutputStream out = new DeflaterOutputStream(packed)) {
      out.write(plain.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return COMPRESSED + Base64.getEncoder().encodeToString(packed.toByteArray());
  }

  private static String of(TensorSpec tensor) {
    if (tensor.name().isEmpty() || tensor.name().chars().anyMatch(Character::isWhitespace)) {
      throw new IllegalArgumentException(
          "tensor \"" + tensor.name() + "\" (expected a name without spaces)");
    }
    return tensor.name()
        + ":"
        + tensor.shape().stream().map(String::valueOf).collect(Collectors.joining("x"));
  }

  /**
   * Parses the output of {@link #of}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  static Layout parse(String text) {
    Layout.Builder layout = Layout.builder();
    for (String tensor : plain(text).strip().split("\\s+")) {
      int colon = tensor.lastIndexOf(':');
      if (colon < 1 || !tensor.substring(colon + 1).matches("([1-9][0-9]{0,9}(x(?=.))?)*")) {
        throw new IllegalArgumentException(
            "tensor \"" + tensor + "\" (expected NAME:SHAPE, for example head.weight:64x10)");
      }
      String shape = tensor.substring(colon + 1);
      layout.add(
          tensor.substring(0, colon),
          shape.isEmpty()
              ? new int[0]
              : Arrays.stream(shape.split("x")).mapToInt(Integer::parseInt).toArray());
    }
    return layout.build();
  }

  private static String plain(String text) {
    if (!text.startsWith(COMPRESSED)) {
      return text;
    }
    ByteArrayOutputStream plain = new ByteArrayOutputStream();
    try (InflaterOutputStream out = new InflaterOutputStream(plain)) {
      out.write(Base64.getDecoder().decode(text.substring(COMPRESSED.length())));
    } catch (IOException e) {
      throw new IllegalArgumentException("compressed tensors are damaged: " + e.getMessage(), e);
    }
    return plain.toString(StandardCharsets.UTF_8);
  }
}
