package org.estafette.cli.model;

import java.util.function.LongSupplier;
import org.estafette.notice.Texts;

/** Times one continuation: the prompt up to the first new token, and the tokens after that. */
final class GenerationSpeed {
  private final LongSupplier nanos;
  private final int prompt;
  private final long began;
  private long first;
  private long last;
  private int tokens;

  /** {@code prompt} is the number of tokens that the model reads first. */
  GenerationSpeed(int prompt, LongSupplier nanos) {
    this.nanos = nanos;
    this.prompt = prompt;
    this.began = nanos.getAsLong();
  }

  void onToken() {
    last = nanos.getAsLong();
    if (tokens++ == 0) {
      first = last;
    }
  }

  /** Both rates, as far as there were tokens to measure them by. */
  String describe() {
    if (tokens == 0) {
      return "no new tokens";
    }
    String read = rate("prompt", prompt, first - began);
    return tokens == 1 ? read : read + "; " + rate("generation", tokens - 1, last - first);
  }

  private static String rate(String what, int tokens, long nanos) {
    return Texts.format(
        "%s %,.1f tokens/s over %,d", what, tokens * 1e9 / Math.max(1, nanos), tokens);
  }
}
