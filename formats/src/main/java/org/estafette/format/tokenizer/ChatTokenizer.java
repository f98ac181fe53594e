package org.estafette.format.tokenizer;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.tokenizer.jinja.Rendering;

/** A tokenizer with the chat template that a run trains with. Thread-safe. */
public final class ChatTokenizer {
  /** In place of a template: prompts and answers are joined as they are. */
  public static final String NO_TEMPLATE = "none";

  private static final String TEMPLATE = "chat_template.jinja";
  private static final String GENERATION = "generation_config.json";

  /** The files that {@link #trained} may add or change. */
  private static final List<String> TRAINED_FILES = List.of(TEMPLATE, GENERATION);

  /** For models without a template. BEGIN and END stand for expressions. */
  private static final String PLAIN =
      """
      {{- BEGIN }}
      {%- if tools %}
          {{- 'Tools:\\n' + tools | tojson + '\\n\\n' }}
      {%- endif %}
      {%- for message in messages %}
          {%- if not loop.first %}
              {{- '\\n\\n' }}
          {%- endif %}
          {{- message['role'] | capitalize + ':\\n' }}
          {%- if message['content'] %}
              {{- message['content'] }}
          {%- endif %}
          {%- if message['tool_calls'] %}
              {{- message['tool_calls'] | tojson }}
          {%- endif %}
          {%- if message['role'] == 'assistant' %}
              {{- END }}
          {%- endif %}
      {%- endfor %}
      {%- if add_generation_prompt %}
          {{- '\\n\\nAssistant:\\n' }}
      {%- endif %}
      """;

  /** Where the template comes from. */
  public enum Origin {
    MODEL,
    USER,
    DEFAULT,
    /** The plain one, given for a model that was trained with it. */
    LEARNED,
    /** The user wants no template. */
    NONE
  }

  private final Tokenizer original;
  private final HuggingFaceTokenizer tokenizer;
  private final Origin origin;
  private final String source;
  private final ChatTemplate template;

  /**
   * @param given the user's template or {@link #NO_TEMPLATE}; empty for the model's own, or else a
   *     plain one
   * @param date what the template takes for today
   * @throws IllegalArgumentException if the template cannot be read, or the tokenizer is of a
   *     format that has none
   */
  public ChatTokenizer(Tokenizer original, String given, LocalDate date) {
    if (!original.files().containsKey(TokenizerJson.NAME)) {
      throw new IllegalArgumentException(
          "chats with the tokenizer " + original + " (expected one that has a tokenizer.json)");
    }
    this.original = original;
    this.tokenizer =
        original instanceof HuggingFaceTokenizer same
            ? same
            : HuggingFaceTokenizer.of(original.files());
    TokenizerSettings settings = new TokenizerSettings(tokenizer.files());
    settings.refuse("sanitize_control_tokens");
    String own = settings.chatTemplate();
    if (given.equals(NO_TEMPLATE)) {
      this.origin = Origin.NONE;
      this.source = plain(); // Unused, but unlike the model's own it can always be read.
    } else if (own == null && given.equals(plain())) {
      this.origin = Origin.LEARNED;
      this.source = given;
    } else {
      this.origin = !given.isEmpty() ? Origin.USER : own != null ? Origin.MODEL : Origin.DEFAULT;
      this.source = !given.isEmpty() ? given : own != null ? own : plain();
    }
    Clock clock = Clock.fixed(date.atStartOfDay().toInstant(ZoneOffset.UTC), ZoneOffset.UTC);
    try {
      this.template = new ChatTemplate(source, tokenizer.specialByName(), clock);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "cannot read the chat template: "
              + e.getMessage()
              + "; give another with --chat-template",
          e);
    }
  }

  private String plain() {
    return PLAIN
        .replace("END", expression("eos_token", end()))
        .replace("BEGIN", expression("bos_token", spelled(tokenizer.beginning())));
  }

  /** The variable if it holds the text, which a lone tokenizer.json does not see to. */
  private String expression(String variable, String text) {
    return text.equals(tokenizer.specialByName().get(variable))
        ? variable
        : "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }

  public Origin origin() {
    return origin;
  }

  /** The template's text. */
  public String source() {
    return source;
  }

  /** The tokenizer as it came. */
  public Tokenizer original() {
    return original;
  }

  /**
   * As transformers' {@code apply_chat_template}.
   *
   * @param variables such as {@code tools} and {@code add_generation_prompt}
   * @throws IllegalArgumentException if the template rejects the messages
   */
  public Rendering render(List<? extends Map<String, ?>> messages, Map<String, ?> variables) {
    return template.render(messages, variables);
  }

  /** Encodes a text without adding special tokens. */
  public int[] encode(String text) {
    return tokenizer.encode(text);
  }

  /** As {@link #encode}, with the place of each token; several times slower. */
  public LocatedTokens locate(String text) {
    return tokenizer.library().locate(text);
  }

  /** The text of tokens, special ones included. */
  public String spelled(int... tokens) {
    return tokenizer.library().decode(tokens, false);
  }

  /** The text of the token that ends a document; empty if there is none. */
  public String end() {
    return spelled(tokenizer.end().stream().toArray());
  }

  /** The added token, such as {@code <|im_end|>}, that stands first in a text. */
  public Optional<String> firstAddedToken(String text) {
    return tokenizer.added().keySet().stream()
        .filter(token -> !token.isBlank() && text.contains(token))
        .min(
            Comparator.<String>comparingInt(text::indexOf)
                .thenComparingInt(token -> -token.length()));
  }

  /**
   * The tokenizer to save with a model that was trained on chats: its files hold the template, and
   * it stops at the end of a turn.
   *
   * @param endOfTurn an added token; empty if the template has none
   */
  public Tokenizer trained(String endOfTurn) {
    Set<Integer> stops = new TreeSet<>(tokenizer.stops());
    Integer stop = tokenizer.added().get(endOfTurn);
    boolean newStop = stop != null && stops.add(stop);
    if (origin == Origin.MODEL && !newStop) {
      return original;
    }
    Map<String, byte[]> files = new TreeMap<>(tokenizer.files());
    files.put(TEMPLATE, source.getBytes(StandardCharsets.UTF_8));
    if (newStop) {
      ObjectNode settings =
          new TokenizerSettings(files).json(GENERATION) instanceof ObjectNode known
              ? known
              : JsonNodeFactory.instance.objectNode();
      ArrayNode ends = settings.putArray("eos_token_id");
      stops.forEach(ends::add);
      files.put(GENERATION, settings.toPrettyString().getBytes(StandardCharsets.UTF_8));
    }
    return HuggingFaceTokenizer.of(files);
  }

  /** Those files of a {@link #trained} tokenizer in which it may differ from the original. */
  public static Map<String, byte[]> trainedFiles(Tokenizer trained) {
    Map<String, byte[]> files = new TreeMap<>(trained.files());
    files.keySet().retainAll(TRAINED_FILES);
    return files;
  }

  /** The tokenizer that has those {@link #trainedFiles}. */
  public static Tokenizer asTrained(Tokenizer original, Map<String, ?> trained) {
    Map<String, byte[]> files = new TreeMap<>(original.files());
    boolean same = true;
    for (String name : TRAINED_FILES) {
      if (trained.get(name) instanceof byte[] content) {
        same &= Arrays.equals(files.put(name, content), content);
      }
    }
    return same ? original : HuggingFaceTokenizer.of(files);
  }
}
