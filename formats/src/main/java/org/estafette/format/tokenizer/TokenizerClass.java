package org.estafette.format.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The class with which transformers opens a tokenizer. Most of its classes take only the vocabulary
 * from {@code tokenizer.json}, and split text in their own way.
 */
enum TokenizerClass {
  /** Follows {@code tokenizer.json}; also stands in for the classes of other model families. */
  GENERIC("PreTrainedTokenizerFast", Map.of()),
  LLAMA("LlamaTokenizer", Map.of("bos_token", "<s>", "eos_token", "</s>", "unk_token", "<unk>")),
  GPT2(
      "GPT2Tokenizer",
      Map.of("bos_token", Gpt2Files.END, "eos_token", Gpt2Files.END, "unk_token", Gpt2Files.END)),
  QWEN2(
      "Qwen2Tokenizer",
      Map.of("eos_token", Gpt2Files.END, "unk_token", Gpt2Files.END, "pad_token", Gpt2Files.END)),
  QWEN3_5("Qwen3_5Tokenizer", QWEN2.defaultTokens);

  private static final String KEY = "tokenizer_class";

  /** Model types for which transformers disregards the class that the files name. */
  private static final Set<String> FOLLOW_THE_FILE = Set.of("mistral", "phi3", "granite", "olmo2");

  /** The same among the families that are not built in. */
  private static final Set<String> ALSO_FOLLOW_THE_FILE =
      Set.of(
          """
          aria beam ernie4_5 ernie4_5_moe flex_olmo fuyu glm glm4 glm4_moe glm4_moe_lite glm4v
          glm4v_moe got_ocr2 gpt_bigcode granitemoe granitemoehybrid granitemoeshared
          hyperclovax jamba kimi_k25 kimi_linear llava llava_next mimo_v2_flash minicpm3
          minicpm_ocr minicpmv4_6 minicpmv4_7 minimax_m2 ministral ministral3 mistral3
          mistral_large4 mixtral nemotron olmo3 olmo_hybrid persimmon phimoe smolvlm
          stablelm vipllava\
          """
              .split("\\s"));

  /** Their published files name Qwen2's class, which would split words at combining marks. */
  private static final Set<String> LIKE_QWEN3_5 =
      Set.of("qwen3_5", "qwen3_5_moe", "qwen3_5_moe_text", "qwen4_exp");

  private final String written;

  @SuppressWarnings("ImmutableEnumChecker") // made by Map.of
  private final Map<String, String> defaultTokens;

  TokenizerClass(String written, Map<String, String> defaultTokens) {
    this.written = written;
    this.defaultTokens = defaultTokens;
  }

  /** The special tokens that the files need not name. */
  Map<String, String> defaultTokens() {
    return defaultTokens;
  }

  static TokenizerClass of(Map<String, byte[]> files) {
    return named(new TokenizerSettings(files).text(KEY), files);
  }

  /**
   * The files, with the class in {@code tokenizer_config.json} that transformers chooses beside
   * this model. They then give the same tokens in the folder of any other model or adapter.
   *
   * @param model the config.json beside the files; missing if there is none
   * @param allFamilies false to know only the built-in ones
   */
  static Map<String, byte[]> pinned(
      Map<String, byte[]> files, JsonNode model, boolean allFamilies) {
    TokenizerSettings settings = new TokenizerSettings(files);
    String own = settings.text(KEY);
    String declared = own.isEmpty() ? model.path(KEY).asText("") : own;
    String type = model.path("model_type").asText("");
    TokenizerClass chosen;
    boolean follows =
        FOLLOW_THE_FILE.contains(type) || (allFamilies && ALSO_FOLLOW_THE_FILE.contains(type));
    if (follows && files.containsKey(TokenizerJson.NAME)) {
      chosen = GENERIC;
    } else if ((type.equals("qwen2") || (type.equals("qwen3") && declared.isEmpty()))
        && isByteLevel(files)) {
      chosen = QWEN2;
    } else if (allFamilies && LIKE_QWEN3_5.contains(type) && isByteLevel(files)) {
      chosen = QWEN3_5;
    } else if (!declared.isEmpty()) {
      TokenizerClass named = named(declared, files);
      chosen = named == QWEN3_5 && !allFamilies ? GENERIC : named;
    } else {
      chosen = type.equals("gpt2") || !files.containsKey(TokenizerJson.NAME) ? GPT2 : GENERIC;
    }
    boolean unreadable = !files.containsKey(TokenizerJson.NAME) && !files.containsKey("vocab.json");
    if (unreadable || (!own.isEmpty() && chosen == named(own, files))) {
      return files;
    }
    ObjectNode config = JsonNodeFactory.instance.objectNode();
    settings.config().properties().forEach(e -> config.set(e.getKey(), e.getValue()));
    config.put(KEY, chosen.written);
    nameInputs(config);
    Map<String, byte[]> all = new TreeMap<>(files);
    all.put(TokenizerSettings.CONFIG, config.toPrettyString().getBytes(StandardCharsets.UTF_8));
    return all;
  }

  /** Without these names transformers 4 adds token types, which language models refuse. */
  static void nameInputs(ObjectNode config) {
    if (!config.has("model_input_names")) {
      config.putArray("model_input_names").add("input_ids").add("attention_mask");
    }
  }

  /**
   * Names the generic class in place of one whose rules are unknown here, since the tokens then
   * come from tokenizer.json alone. Gemma's class has the rules of its files, and a processor
   * insists on its tokenizer's class.
   */
  static void nameIfGeneric(Map<String, byte[]> files, ObjectNode config) {
    if (of(files) == GENERIC
        && !config.path(KEY).asText().startsWith("Gemma")
        && !config.has("processor_class")) {
      config.put(KEY, GENERIC.written);
      nameInputs(config);
    }
  }

  /** Whether the files name the generic class of transformers 4 or 5. */
  static boolean isNamedGeneric(Map<String, byte[]> files) {
    return Set.of(GENERIC.written, "TokenizersBackend")
        .contains(new TokenizerSettings(files).text(KEY));
  }

  /** Whether transformers reads every tokenizer beside this type of model as a byte-level BPE. */
  static boolean needsBytes(String modelType) {
    return modelType.equals("qwen2") || LIKE_QWEN3_5.contains(modelType);
  }

  /** A class that does not fit the vocabulary would drop every space, so it is not followed. */
  private static TokenizerClass named(String name, Map<String, byte[]> files) {
    for (TokenizerClass one : values()) {
      if (one != GENERIC && name.matches(one.written + "(Fast)?")) {
        return isByteLevel(files) == (one == LLAMA) ? GENERIC : one;
      }
    }
    return GENERIC;
  }

  static boolean isByteLevel(Map<String, byte[]> files) {
    byte[] json = files.get(TokenizerJson.NAME);
    return json == null || new String(json, StandardCharsets.ISO_8859_1).contains("\"ByteLevel\"");
  }
}
