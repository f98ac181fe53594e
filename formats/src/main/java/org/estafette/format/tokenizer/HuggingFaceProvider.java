package org.estafette.format.tokenizer;

import com.google.auto.service.AutoService;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.tokenizer.TokenizerProvider;
import org.estafette.notice.Texts;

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
    return HubTokenizer.VOCABULARIES.stream().anyMatch(names::contains);
  }

  @Override
  public Tokenizer open(Map<String, byte[]> files) {
    if (isOfByteModel(files)) {
      return new ByteTokenizer();
    }
    if (files.containsKey(TokenizerJson.NAME)) {
      return HuggingFaceTokenizer.of(files);
    }
    // Only the pipeline knows which of the added tokens are special.
    Map<String, byte[]> plain = new TreeMap<>(files);
    plain.remove("added_tokens.json");
    Map<String, byte[]> all = new TreeMap<>(files);
    all.put(TokenizerJson.NAME, converted(plain));
    all.put(TokenizerJson.NAME, TokenizerPipeline.of(all));
    return HuggingFaceTokenizer.of(all);
  }

  Tokenizer openLiterally(Map<String, byte[]> files) {
    if (isOfByteModel(files)) {
      return new ByteTokenizer();
    }
    Map<String, byte[]> all = new TreeMap<>(files);
    all.computeIfAbsent(TokenizerJson.NAME, name -> converted(files));
    return HuggingFaceTokenizer.literal(all);
  }

  /** Whether these are the byte tokenizer's files, and nobody has added a chat template. */
  private static boolean isOfByteModel(Map<String, byte[]> files) {
    return Arrays.equals(
            files.get(TokenizerJson.NAME), new ByteTokenizer().files().get(TokenizerJson.NAME))
        && new TokenizerSettings(files).chatTemplate() == null;
  }

  private static byte[] converted(Map<String, byte[]> files) {
    if (files.containsKey("vocab.json") && files.containsKey("merges.txt")) {
      return Gpt2Files.json(files);
    }
    throw new IllegalArgumentException(
        Texts.format(
            "there is only %s (expected tokenizer.json, or GPT-2's vocab.json with merges.txt); %s",
            String.join(", ", new TreeMap<>(files).keySet()), CONVERSION));
  }
}
