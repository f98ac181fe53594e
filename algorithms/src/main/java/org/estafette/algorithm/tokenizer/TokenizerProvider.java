package org.estafette.algorithm.tokenizer;

import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.method.MethodProvider;

/** Creates tokenizers from one file format. {@link Tokenizers} finds it by the files it reads. */
public interface TokenizerProvider extends MethodProvider {
  /** Whether files of these names hold a tokenizer of this format. */
  boolean reads(Set<String> names);

  /**
   * The tokenizer.
   *
   * @param files contents by name, as {@link Tokenizer#files} gives them
   * @throws IllegalArgumentException if they contain no valid tokenizer; the message should say
   *     why, and what to do
   */
  Tokenizer open(Map<String, byte[]> files);
}
