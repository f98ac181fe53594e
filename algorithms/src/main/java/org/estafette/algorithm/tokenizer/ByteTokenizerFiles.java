package org.estafette.algorithm.tokenizer;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.StringJoiner;
import org.estafette.notice.Texts;

/**
 * {@link ByteTokenizer} in Hugging Face's format: a byte-level BPE without merges. Checkpoints are
 * recognised by these exact bytes, so they must not change.
 */
final class ByteTokenizerFiles {
  private static final String TOKENIZER =
      """
      {
        "version": "1.0",
        "truncation": null,
        "padding": null,
        "added_tokens": [
          {"id": 0, "content": "\\u0000", "single_word": false, "lstrip": false, "rstrip": false,
           "normalized": false, "special": true}
        ],
        "normalizer": null,
        "pre_tokenizer":
          {"type": "ByteLevel", "add_prefix_space": false, "trim_offsets": false, "use_regex": false},
        "post_processor": null,
        "decoder":
          {"type": "ByteLevel", "add_prefix_space": false, "trim_offsets": false, "use_regex": false},
        "model": {"type": "BPE", "vocab": {VOCABULARY}, "merges": []}
      }
      """;

  private static final String CONFIG =
      """
      {
        "tokenizer_class": "PreTrainedTokenizerFast",
        "eos_token": "\\u0000",
        "clean_up_tokenization_spaces": false,
        "model_input_names": ["input_ids", "attention_mask"]
      }
      """;

  private ByteTokenizerFiles() {}

  static Map<String, byte[]> create() {
    return Map.of(
        "tokenizer.json",
            TOKENIZER.replace("VOCABULARY", vocabulary()).getBytes(StandardCharsets.UTF_8),
        "tokenizer_config.json", CONFIG.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * The EOS token is spelled as the zero byte itself. Special tokens are matched in the text, so
   * its letter in the alphabet, Ā, would end a Latvian document.
   */
  private static String vocabulary() {
    StringJoiner entries = new StringJoiner(", ");
    for (int b = 0; b < ByteTokenizer.VOCABULARY; b++) {
      int letter = b == ByteTokenizer.END ? b : ByteLevel.letter(b);
      entries.add(Texts.format("\"\\u%04x\": %d", letter, b));
    }
    return entries.toString();
  }
}
