package org.estafette.algorithm.model;

import java.util.Arrays;
import java.util.Set;
import java.util.function.IntConsumer;
import org.estafette.device.DeviceVector;

/** Continues a text with a language model, one token after another. */
public final class Generator {
  /** Contexts up to this length slide by one token at a time once the text outgrows them. */
  private static final int SHORT = 64;

  private final LanguageModel model;
  private final DeviceVector parameters;
  private final float[] logits;
  private final TokenChoice choice;

  /**
   * @param parameters on the model's device
   */
  public Generator(LanguageModel model, DeviceVector parameters) {
    this.model = model;
    this.parameters = parameters;
    this.logits = new float[model.vocabulary()];
    this.choice = new TokenChoice(model.vocabulary());
  }

  /**
   * Continues a text; see {@link #generate(int[], int, Sampling, Set, IntConsumer)}.
   *
   * @return the new tokens
   */
  public int[] generate(int[] prompt, int count, Sampling sampling, IntConsumer out) {
    return generate(prompt, count, sampling, Set.of(), out);
  }

  /**
   * Continues a text until it has {@code maxTokens} new tokens, or the model chooses one of {@code
   * stops}. If the text outgrows the model's context, the model sees its latest tokens, at least
   * seven eighths of the context.
   *
   * @param prompt the text; must not be empty
   * @param out receives each new token as soon as it is chosen, but none of {@code stops}
   * @return the new tokens
   */
  public int[] generate(
      int[] prompt, int maxTokens, Sampling sampling, Set<Integer> stops, IntConsumer out) {
    if (prompt.length == 0) {
      throw new IllegalArgumentException("prompt is empty (expected at least one token)");
    }
    InitialValues random = new InitialValues(sampling.seed(), 0);
    int[] text = Arrays.copyOf(prompt, prompt.length + maxTokens);
    int end = prompt.length;
    try (KeyValueCache cache = model.newCache()) {
      while (end < text.length) {
        read(text, end, cache);
        int token = choice.of(logits, sampling, random.nextDouble());
        if (stops.contains(token)) {
          break;
        }
        text[end++] = token;
        out.accept(token);
      }
    }
    return Arrays.copyOfRange(text, prompt.length, end);
  }

  /** Computes the logits after the first {@code end} tokens. */
  private void read(int[] text, int end, KeyValueCache cache) {
    int context = model.context();
    if (cache.tokens() > 0 && cache.tokens() < context && !cache.isOutgrown()) {
      model.logits(text, end - 1, 1, parameters, cache, logits);
      return;
    }
    // Longer contexts drop about an eighth at a time.
    int dropped = cache.tokens() < context ? 0 : Math.max(1, (context - SHORT) / 8) - 1;
    int seen = Math.min(end, context - dropped);
    cache.clear();
    model.logits(text, end - seen, seen, parameters, cache, logits);
  }
}
