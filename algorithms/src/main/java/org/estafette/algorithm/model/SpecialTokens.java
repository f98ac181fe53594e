package org.estafette.algorithm.model;

import java.util.Map;
import org.estafette.algorithm.tokenizer.Tokenizer;

/** The tokens that begin and end a text, in the config.json of Python's transformers. */
public final class SpecialTokens {
  private SpecialTokens() {}

  public static void put(Map<String, Object> config, Tokenizer tokenizer) {
    int[] beginning = tokenizer.beginning();
    config.put("bos_token_id", beginning.length == 0 ? null : beginning[0]);
    config.put(
        "eos_token_id",
        tokenizer.end().stream()
            .boxed()
            .findFirst()
            .or(() -> tokenizer.stops().stream().min(Integer::compare))
            .orElse(null));
  }
}
