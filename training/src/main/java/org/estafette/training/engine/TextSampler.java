package org.estafette.training.engine;

import java.util.Set;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.algorithm.model.lora.LoraModel;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.TokenStream;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.train.Scorer;
import org.jspecify.annotations.Nullable;

/**
 * Samples a short text from a language model, to show what it has learnt. The same parameters and
 * the same seed give the same text.
 */
public final class TextSampler {
  private static final double TEMPERATURE = 0.8;
  private static final int TOP_K = 40;

  private TextSampler() {}

  /** The elements of device memory that the model takes while it writes. */
  static long cacheElements(Model model) {
    return switch (model) {
      case LossModel wrapped -> cacheElements(wrapped.model());
      case LanguageModel language -> language.cacheElements();
      case LoraModel adapted -> adapted.cacheElements();
      default -> 0;
    };
  }

  /**
   * Samples with the parameters that a validator has loaded, without a prompt.
   *
   * @param tokens length of the text
   * @return null if the model writes no text
   */
  public static @Nullable String write(Scorer scorer, Tokenizer tokenizer, int tokens, long seed) {
    TextGenerator generator = tokens == 0 ? null : scorer.generator();
    if (generator == null) {
      return null;
    }
    int[] before = tokenizer.beginning();
    if (before.length == 0) {
      before = tokenizer.encode("\n");
    }
    // A byte-level model continues past the end of a document.
    Set<Integer> stops = tokenizer instanceof ByteTokenizer ? Set.of() : tokenizer.stops();
    StringBuilder text = new StringBuilder();
    TokenStream stream = new TokenStream(tokenizer, before);
    generator.generate(
        before,
        tokens,
        new Sampling(TEMPERATURE, TOP_K, seed),
        stops,
        token -> text.append(stream.next(token)));
    // The last character may still lack some bytes.
    return text.append(stream.end().replace("\uFFFD", "")).toString().strip();
  }
}
