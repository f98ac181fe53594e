package org.estafette.actor.tokenizer;

import com.google.auto.service.AutoService;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.tokenizer.TokenizerProvider;

/** Tokenizers as Hugging Face's libraries save them. */
@AutoService(TokenizerProvider.class)
public final class HuggingFaceProvider implements TokenizerProvider {
  /** How to generate a missing {@code tokenizer.json}. */
  static final String CONVERSION =
      "Python's transformers can generate the missing tokenizer.json: python3 -c \"from"
          + " transformers import AutoTokenizer as T;"
          + " T.from_pretrained('DIR').save_pretrained('DIR')\"";

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("huggingface", "tokenizer.json, or GPT-2's vocab.json and merges.txt.");
  }

  @Override
  public boolean reads(Set<String> names) {
    return names.contains("tokenizer.json")
        || names.contains("vocab.json")
        || names.contains("tokenizer.model");
  }

  @Override
  public Tokenizer open(Map<String, byte[]> files) {
    if (files.containsKey("tokenizer.json")) {
      return new HuggingFaceTokenizer(files);
    }
    if (files.containsKey("vocab.json") && files.containsKey("merges.txt")) {
      Map<String, byte[]> all = new TreeMap<>(files);
      all.put("tokenizer.json", Gpt2Files.json(files));
      return new HuggingFaceTokenizer(all);
    }
    throw new IllegalArgumentException(
        "there is only "
            + String.join(", ", new TreeMap<>(files).keySet())
            + " (expected tokenizer.json, or GPT-2's vocab.json with merges.txt); "
            + CONVERSION);
  }
}
