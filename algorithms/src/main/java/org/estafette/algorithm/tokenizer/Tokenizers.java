package org.estafette.algorithm.tokenizer;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.estafette.algorithm.method.Methods;
import org.estafette.notice.Texts;

/** Creates a tokenizer from its files. */
public final class Tokenizers {
  private Tokenizers() {}

  /**
   * The tokenizer of these files; the byte tokenizer if there are none.
   *
   * @param files contents by name, as stored with a model's weights
   * @throws IllegalArgumentException if no provider can read them, or they are damaged
   */
  public static Tokenizer of(Map<String, byte[]> files) {
    return format(files.keySet()).open(files);
  }

  /**
   * The provider that reads files of these names.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static TokenizerProvider format(Set<String> names) {
    Methods<TokenizerProvider> formats = Methods.of(TokenizerProvider.class);
    return formats.all().stream()
        .filter(format -> format.reads(names))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                Texts.format(
                    "no tokenizer in %s (expected files of one of %s)",
                    new TreeSet<>(names), String.join(", ", formats.names()))));
  }
}
