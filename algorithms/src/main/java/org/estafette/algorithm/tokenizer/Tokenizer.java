package org.estafette.algorithm.tokenizer;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Turns text into tokens, the numbers that a language model reads, and back.
 *
 * <p>Immutable and thread-safe: all workers of a node share one.
 */
public interface Tokenizer {
  /** Number of tokens: each is at least 0 and below it. A model may have room for more. */
  int vocabulary();

  /**
   * Encodes a text without adding special tokens. Special tokens spelled out in the text, such as
   * {@code <|endoftext|>}, are recognized.
   */
  int[] encode(String text);

  /**
   * Encodes text that continues a document after a line end, without the start-of-text marker that
   * some tokenizers add.
   */
  default int[] continued(String text) {
    return encode(text);
  }

  /** The text of tokens, without special tokens. Bytes that are not UTF-8 become U+FFFD. */
  String decode(int... tokens);

  /**
   * The beginning of {@link #decode} that stays the same whatever tokens follow: without a last
   * character that may be incomplete, for example.
   */
  default String settled(int... tokens) {
    String text = decode(tokens);
    return text.endsWith("\uFFFD") ? text.substring(0, text.length() - 1) : text;
  }

  /** What the model expects before the first token of a document; empty for many models. */
  int[] beginning();

  /** The token that ends a document; empty if the tokenizer has no such token. */
  OptionalInt end();

  /** Tokens at which a model has finished its answer. */
  Set<Integer> stops();

  /**
   * Renders a conversation as the prompt for the model's answer. The result includes any start
   * token, so nothing must be prepended.
   *
   * @return empty if the model's files have no chat template
   * @throws IllegalArgumentException if the template does not allow such a conversation
   */
  default Optional<String> chat(List<ChatMessage> conversation) {
    return Optional.empty();
  }

  /**
   * The files to store with a model's weights, by name: {@link Tokenizers#of} recreates the
   * tokenizer from them. {@code generation_config.json} is among them if there was one.
   */
  Map<String, byte[]> files();
}
