package org.estafette.format.model;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.estafette.algorithm.tokenizer.ChatTurns;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.tokenizer.Tokenizers;
import org.estafette.format.answer.AnswerParser;
import org.estafette.format.tokenizer.PortableTokenizer;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.jspecify.annotations.Nullable;

/**
 * What lies beside a model's weights, so that other programs read and stop as it does here.
 *
 * <p>Transformers stops only at the tokens in {@code generation_config.json}. It asks neither the
 * tokenizer nor the chat template, so that file must name their tokens too.
 *
 * @param config the content of config.json
 * @param files those of the tokenizer and generation_config.json, by name
 */
public record TransformersFiles(Map<String, Object> config, Map<String, byte[]> files) {
  private static final String BOS = "bos_token_id";
  private static final String EOS = "eos_token_id";
  private static final String PAD = "pad_token_id";
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The files of a model without a tokenizer. */
  public static TransformersFiles of(Map<String, Object> config) {
    return new TransformersFiles(asMap(standalone(config)), Map.of());
  }

  /** The files of a model whose tokenizer was read from its own folder. */
  public static TransformersFiles of(Map<String, Object> config, Tokenizer tokenizer) {
    return of(config, tokenizer, null, false);
  }

  /**
   * Those of a model that is trained with a tokenizer, which need not be its own.
   *
   * @param inherited generation_config.json of the model that training began with; null for none
   * @param fromScratch whether the model knows no tokens but those of this tokenizer
   */
  public static TransformersFiles of(
      Map<String, Object> content,
      Tokenizer tokenizer,
      byte @Nullable [] inherited,
      boolean fromScratch) {
    ObjectNode config = standalone(content);
    if (tokenizer.files().isEmpty()) {
      return new TransformersFiles(asMap(config), Map.of());
    }
    Map<String, byte[]> files =
        PortableTokenizer.files(tokenizer, config.path("model_type").asText());
    byte[] own = files.get(TokenizerFolder.GENERATION);
    byte[] first = inherited == null ? own : inherited;
    ObjectNode generation = first == null ? tokensOf(config) : parse(first);

    Set<Integer> stops =
        new TreeSet<>(
            ChatTurns.hasTemplate(tokenizer)
                ? new AnswerParser(tokenizer).stops()
                : tokenizer.stops());
    if (own != null && areOfAnother(ids(parse(own).path(EOS)), tokenizer)) {
      stops.removeAll(ids(parse(own).path(EOS)));
    }
    if (areOfAnother(ids(generation.path(EOS)), tokenizer) || (fromScratch && first == null)) {
      renumber(generation, tokenizer, List.of(BOS, EOS, PAD));
    }
    Set<Integer> declared = ids(tokensOf(config).path(EOS));
    if (areOfAnother(declared, tokenizer)
        || (fromScratch && tokenizer.end().stream().anyMatch(end -> !declared.contains(end)))) {
      // Some families compute with the number of the padding token, so it stays as it was trained.
      renumber(config, tokenizer, List.of(BOS, EOS));
      if (config.get("text_config") instanceof ObjectNode text) {
        renumber(text, tokenizer, List.of(BOS, EOS));
      }
    }
    Set<Integer> all = ids(generation.path(EOS));
    if (all.addAll(stops)) {
      generation.set(EOS, JSON.valueToTree(all.size() == 1 ? all.iterator().next() : all));
    }
    files.put(
        TokenizerFolder.GENERATION,
        first != null && generation.equals(parse(first))
            ? first
            : generation.toPrettyString().getBytes(StandardCharsets.UTF_8));
    return new TransformersFiles(asMap(config), files);
  }

  /** The tokenizer with the stop tokens that an export of its model gets. */
  public static Tokenizer withStops(Map<String, Object> config, Tokenizer tokenizer) {
    Map<String, byte[]> files = new TreeMap<>(tokenizer.files());
    byte[] generation = of(config, tokenizer).files().get(TokenizerFolder.GENERATION);
    return generation == null
            || Arrays.equals(files.put(TokenizerFolder.GENERATION, generation), generation)
        ? tokenizer
        : Tokenizers.of(files);
  }

  /** The code that auto_map names is neither run nor copied, and the name may be a local path. */
  private static ObjectNode standalone(Map<String, Object> content) {
    ObjectNode config = JSON.valueToTree(content);
    for (String key : List.of("auto_map", "custom_pipelines", "_name_or_path")) {
      for (List<JsonNode> parents = config.findParents(key);
          !parents.isEmpty();
          parents = config.findParents(key)) {
        parents.forEach(parent -> ((ObjectNode) parent).remove(key));
      }
    }
    return config;
  }

  private static ObjectNode tokensOf(ObjectNode config) {
    ObjectNode tokens = JSON.createObjectNode();
    for (String key : List.of(BOS, EOS, PAD)) {
      JsonNode id = config.hasNonNull(key) ? config.get(key) : config.at("/text_config/" + key);
      if (!id.isMissingNode() && !id.isNull()) {
        tokens.set(key, id);
      }
    }
    return tokens;
  }

  /** Stop tokens that are all ordinary text to a tokenizer were numbered for another one. */
  private static boolean areOfAnother(Set<Integer> ids, Tokenizer tokenizer) {
    return !ids.isEmpty()
        && tokenizer.end().stream().anyMatch(end -> !ids.contains(end))
        && TokenizerFolder.addedTokens(tokenizer).values().stream().noneMatch(ids::contains);
  }

  private static void renumber(ObjectNode file, Tokenizer tokenizer, List<String> keys) {
    for (String key : keys) {
      Integer id =
          switch (key) {
            case EOS -> tokenizer.end().stream().boxed().findFirst().orElse(null);
            case BOS ->
                tokenizer.beginning().length > 0
                    ? Integer.valueOf(tokenizer.beginning()[0])
                    : TokenizerFolder.specialToken(tokenizer, "bos_token");
            default -> TokenizerFolder.specialToken(tokenizer, "pad_token");
          };
      // In config.json, a missing key would stand for the family's usual number.
      if (id != null || !key.equals(PAD) || file.has(key)) {
        file.put(key, id);
      }
    }
  }

  private static Set<Integer> ids(JsonNode value) {
    Set<Integer> ids = new LinkedHashSet<>();
    for (JsonNode id : value.isArray() ? value : List.of(value)) {
      if (id.isIntegralNumber()) {
        ids.add(id.asInt());
      }
    }
    return ids;
  }

  private static ObjectNode parse(byte[] generation) {
    try {
      return ConfigJson.parse(new String(generation, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(TokenizerFolder.GENERATION + ": " + e.getMessage(), e);
    }
  }

  static Map<String, Object> asMap(ObjectNode config) {
    return JSON.convertValue(config, new TypeReference<LinkedHashMap<String, Object>>() {});
  }
}
