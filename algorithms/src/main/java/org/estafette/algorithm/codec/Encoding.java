package org.estafette.algorithm.codec;

import java.util.Optional;

/**
 * Identifies the format of encoded bytes. It is sent with them, and nodes announce which ones they
 * can read.
 *
 * @param codec the codec's name in the configuration
 * @param version of its byte format
 */
public record Encoding(String codec, int version) {
  /** The reverse of {@link #toString}; empty if the text is malformed. */
  public static Optional<Encoding> parse(String text) {
    int at = text.lastIndexOf('/');
    return at < 1 || !text.substring(at + 1).matches("[0-9]{1,9}")
        ? Optional.empty()
        : Optional.of(
            new Encoding(text.substring(0, at), Integer.parseInt(text.substring(at + 1))));
  }

  /** As nodes announce it: {@code 8-bit/1}. */
  @Override
  public String toString() {
    return codec + "/" + version;
  }
}
