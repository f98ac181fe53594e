package org.estafette.format.gguf;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.gguf.SampleChat.Mode;
import org.estafette.format.gguf.SampleChat.Part;
import org.estafette.format.gguf.Vocabulary.Kind;
import org.estafette.format.tokenizer.ChatTemplates;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.format.tokenizer.TokenizerDefinition;
import org.estafette.notice.Require;

/**
 * A tokenizer in the metadata of a GGUF file, with its chat template and stop tokens.
 *
 * <p>llama.cpp may tokenize differently at SentencePiece's leading spaces, at accents that NFC
 * would join, and beside tokens with {@code lstrip}, {@code rstrip} or {@code single_word}. It
 * follows {@code rstrip} only in a file that is named Phi-3 inside. It puts the BOS token before
 * both texts and chats, or before neither.
 */
final class GgufTokenizer {
  /**
   * The keys of the tokens at which llama.cpp stops. The last three also serve to fill gaps in
   * code.
   */
  private static final List<String> STOP_KEYS =
      List.of("eos", "eot", "eom", "fim_pad", "fim_rep", "fim_sep");

  /**
   * If a model's name contains this, llama.cpp drops the white space after all added tokens but
   * {@link #UNSTRIPPED}. A file has no other way to ask for that.
   */
  private static final String STRIPPING_NAME = "Phi-3";

  private static final Set<String> UNSTRIPPED = Set.of("<unk>", "<s>", "<|endoftext|>");

  /** Gemma 4's marks of thoughts and calls, which llama.cpp must print for its parser to see. */
  private static final List<String> GEMMA_MARKS =
      List.of(
          "<|channel>",
          "<channel|>",
          "<|tool_call>",
          "<tool_call|>",
          "<|tool_response>",
          "<tool_response|>",
          "<|\"|>");

  private final Map<String, Object> metadata = new LinkedHashMap<>();
  private final TokenizerDefinition definition;
  private final Vocabulary vocabulary;
  private final Optional<ChatTokenizer> template;
  private final Optional<ChatFormat> chat;
  private final List<Integer> stops;
  private final Consumer<String> cautions;

  /**
   * @param rows of the model's token table
   * @param architecture the model's, in llama.cpp
   * @param forChats whether chats get the right tokens, where plain texts cannot have them too
   * @param cautions is told of unusual texts for which llama.cpp finds other tokens
   * @throws IllegalArgumentException if it would do so for ordinary text
   */
  GgufTokenizer(
      Tokenizer tokenizer,
      int rows,
      String architecture,
      boolean forChats,
      Consumer<String> cautions) {
    this.cautions = cautions;
    this.definition = TokenizerDefinition.of(tokenizer);
    JsonNode pipeline = definition.pipeline();
    checkPlainBpe(pipeline.path("model"));
    this.vocabulary = new Vocabulary(pipeline, rows);
    this.template = joinsMessages() ? Optional.empty() : ChatFormat.template(tokenizer);
    String prompt =
        template.map(new SampleChat("Q", new Mode(false, false, false))::text).orElse("");
    boolean asInChats = forChats && !architecture.equals("gemma4");
    if (ByteLevelBpe.is(pipeline)) {
      ByteLevelBpe.describe(pipeline, vocabulary, metadata, cautions);
    } else {
      boolean afterAdded =
          asInChats
              && template
                  .flatMap(own -> own.firstAddedToken(prompt))
                  .filter(prompt::startsWith)
                  .isPresent();
      SentencePieceBpe.describe(pipeline, vocabulary, afterAdded, metadata, cautions);
    }
    if (architecture.equals("gemma4")) {
      describeGemma4(tokenizer);
    }
    vocabulary.describe(metadata);

    this.chat = template.flatMap(ChatFormat::of);
    this.stops = stops(tokenizer);
    describeStops();
    describeBeginning(tokenizer.beginning(), prompt, asInChats);
    describeMatching();
    describeTemplate();
  }

  /** Both programs have a tokenizer of its own for this family, which goes by the merges. */
  private void describeGemma4(Tokenizer tokenizer) {
    if (Boolean.FALSE.equals(metadata.get("tokenizer.ggml.add_space_prefix"))) {
      metadata.put("tokenizer.ggml.model", "gemma4");
      vocabulary.describeMerges(metadata);
      if (tokenizer.beginning().length == 0
          && !String.valueOf(definition.chatTemplate()).contains("bos_token")) {
        cautions.accept("llama.cpp puts the BOS token before every text of a Gemma 4");
      }
    }
    for (String mark : GEMMA_MARKS) {
      vocabulary.id(mark).ifPresent(id -> vocabulary.set(id, mark, Kind.USER_DEFINED));
    }
  }

  private static void checkPlainBpe(JsonNode model) {
    if (!model.has("merges")) {
      throw Steps.unknown("model", model.path("type").asText("without merges"), "BPE");
    }
    for (String affix : List.of("continuing_subword_prefix", "end_of_word_suffix")) {
      if (!model.path(affix).asText("").isEmpty()) {
        throw Steps.unknown("setting", affix + "=" + model.path(affix), "none");
      }
    }
  }

  /** The EOS token, the token that ends an answer in the template, and then the others. */
  private List<Integer> stops(Tokenizer tokenizer) {
    Set<Integer> all = new LinkedHashSet<>();
    tokenizer.end().ifPresent(all::add);
    chat.ifPresent(format -> {
      int[] next = tokenizer.encode(format.between(Part.ANSWER, Part.QUESTION).strip());
      if (next.length > 0 && tokenizer.stops().contains(next[0])) {
        all.add(next[0]);
      }
    });
    all.addAll(new TreeSet<>(tokenizer.stops()));
    all.removeIf(id -> id < 0 || id >= vocabulary.size());
    Require.argument(
        !all.isEmpty(),
        "the tokenizer has no EOS token, so llama.cpp would stop at an ordinary one (expected"
            + " eos_token in tokenizer_config.json)");
    return List.copyOf(all);
  }

  private void describeStops() {
    Require.argument(
        stops.size() <= STOP_KEYS.size(),
        "the model stops at the tokens %s, and llama.cpp would write past some of them (expected at"
            + " most %s in generation_config.json)",
        stops,
        STOP_KEYS.size());
    for (int i = 0; i < stops.size(); i++) {
      putId(STOP_KEYS.get(i), stops.get(i));
    }
  }

  /**
   * @param prompt of a chat; empty without a template
   */
  private void describeBeginning(int[] beginning, String prompt, boolean asInChats) {
    Require.argument(
        beginning.length <= 1,
        "the tokenizer puts %s tokens before a text, and llama.cpp cannot (expected at most one)",
        beginning.length);
    // Without a BOS token llama.cpp would take an ordinary one.
    putId("bos", beginning.length > 0 ? beginning[0] : role("bos_token").orElse(stops.getFirst()));
    role("unk_token").ifPresent(id -> putId("unknown", id));
    role("pad_token").ifPresent(id -> putId("padding", id));
    metadata.put("tokenizer.ggml.add_bos_token", beginning.length > 0);
    metadata.put("tokenizer.ggml.add_eos_token", false);
    boolean notInChats = !prompt.isEmpty() && !prompt.startsWith(beginning());
    if (notInChats && asInChats) {
      metadata.put("tokenizer.ggml.add_bos_token", false);
    } else if (notInChats) {
      cautions.accept(
          "llama.cpp puts the BOS token before a chat too, although the chat template has none");
    }
  }

  /** Added tokens may swallow the white space beside them, or match only whole words. */
  private void describeMatching() {
    List<JsonNode> added = definition.pipeline().path("added_tokens").valueStream().toList();
    boolean strips =
        vocabulary.id("</s>").isPresent()
            && UNSTRIPPED.stream().allMatch(text -> vocabulary.id(text).isPresent())
            && added.stream().anyMatch(token -> token.path("rstrip").asBoolean());
    if (strips) {
      metadata.put("general.name", STRIPPING_NAME);
    }
    List<String> different = new ArrayList<>();
    for (JsonNode token : added) {
      String text = token.path("content").asText();
      if (vocabulary.id(text).isEmpty()) {
        cautions.accept(
            "the model has no embedding for " + token.path("content") + "; it is left out");
      } else if (token.path("rstrip").asBoolean() != (strips && !UNSTRIPPED.contains(text))
          || token.path("lstrip").asBoolean()
          || token.path("single_word").asBoolean()) {
        different.add(token.path("content").toString());
      }
    }
    if (!different.isEmpty()) {
      cautions.accept(
          "llama.cpp does not follow lstrip, rstrip and single_word, so the text beside "
              + String.join(", ", different.subList(0, Math.min(3, different.size())))
              + (different.size() > 3 ? " and " + (different.size() - 3) + " more" : "")
              + " may get other tokens there");
    }
  }

  private void describeTemplate() {
    Set<String> names = new LinkedHashSet<>();
    for (Map.Entry<String, String> each : definition.chatTemplates().entrySet()) {
      String key = "tokenizer.chat_template";
      if (!each.getKey().equals(ChatTemplates.DEFAULT)) {
        names.add(asKey(each.getKey()));
        key += "." + asKey(each.getKey());
      }
      metadata.put(key, adapted(each.getValue()));
    }
    if (!names.isEmpty()) {
      metadata.put("tokenizer.chat_templates", names.toArray(String[]::new));
    }
  }

  /** The name of a template as llama.cpp's converter spells it. */
  private static String asKey(String name) {
    return name.replaceAll("[^A-Za-z0-9]", "_");
  }

  private String adapted(String template) {
    Require.argument(
        template.indexOf(0) < 0,
        "the chat template contains a zero byte, at which llama.cpp would cut it short");
    if (ChatTemplates.joins(template)) {
      // llama.cpp itself adds the BOS token, and the space after it, as it does before any text.
      return ChatTemplates.joining("''", "eos_token");
    }
    // In llama.cpp bos_token always has a text.
    boolean undefined = template.contains("bos_token") && role("bos_token").isEmpty();
    return (undefined ? "{% set bos_token = '' %}" : "") + template;
  }

  private OptionalInt role(String name) {
    String text = definition.special().get(name);
    return text == null ? OptionalInt.empty() : vocabulary.id(text);
  }

  private void putId(String role, int id) {
    metadata.put("tokenizer.ggml." + role + "_token_id", id);
  }

  Map<String, Object> metadata() {
    return metadata;
  }

  boolean hasTemplate() {
    return definition.chatTemplate() != null;
  }

  /** Whether the chat template passes prompts on as they are. */
  boolean joinsMessages() {
    return ChatTemplates.joins(String.valueOf(definition.chatTemplate()));
  }

  /** Empty if there is no chat template, or it cannot be read. */
  Optional<ChatTokenizer> template() {
    return template;
  }

  /** Empty if there is no chat template, or it has no such simple form. */
  Optional<ChatFormat> chat() {
    return chat;
  }

  /** The text of the token that llama.cpp puts before every prompt; empty if it puts none. */
  String beginning() {
    return Boolean.TRUE.equals(metadata.get("tokenizer.ggml.add_bos_token"))
            && metadata.get("tokenizer.ggml.bos_token_id") instanceof Integer id
        ? vocabulary.text(id)
        : "";
  }

  /** The stop tokens that stand for their own text, unlike bytes and the pieces of words. */
  List<String> stopTexts() {
    return stops.stream()
        .filter(id -> Set.of(Kind.CONTROL, Kind.USER_DEFINED).contains(vocabulary.kind(id)))
        .map(vocabulary::text)
        .toList();
  }
}
