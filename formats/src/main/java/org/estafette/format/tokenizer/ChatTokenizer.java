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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.estafette.algorithm.tokenizer.ChatMessage;
import org.estafette.algorithm.tokenizer.ChatTurns;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.tokenizer.jinja.Rendering;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/** A tokenizer with the chat template that a run trains with. Thread-safe. */
public final class ChatTokenizer {
  /** In place of a template: prompts and answers are joined as they are. */
  public static final String NO_TEMPLATE = "none";

  /** Stands for the tools of a made-up chat, which a template for tools cannot do without. */
  private static final List<Object> SOME_TOOL =
      List.of(
          Map.of(
              "type",
              "function",
              "function",
              Map.of(
                  "name",
                  "f",
                  "description",
                  "",
                  "parameters",
                  Map.of("type", "object", "properties", Map.of(), "required", List.of()))));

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

  public enum Origin {
    MODEL,
    USER,
    DEFAULT,
    /** The plain template, for a model that was trained with it. */
    LEARNED,
    /** The user wants no template. */
    NONE
  }

  private final Tokenizer original;
  private final HuggingFaceTokenizer tokenizer;
  private final Origin origin;
  private final String source;
  private final Supplier<ChatTemplate> template;

  /** The model's templates by their names, as they were before any run left them out. */
  private final Map<String, String> own;

  /** This tokenizer with the model's template for tools; null unless that template is used. */
  private final @Nullable ChatTokenizer forTools;

  /** The variables that a chat has unless it sets them. */
  private final Map<String, Object> usual;

  /**
   * @param given the user's template or {@link #NO_TEMPLATE}; empty for the model's own, or else a
   *     plain one
   * @param date what the template takes for today
   * @throws IllegalArgumentException if the template cannot be read, or the tokenizer is of a
   *     format that has none
   */
  public ChatTokenizer(Tokenizer original, String given, LocalDate date) {
    Require.argument(
        original.files().containsKey(TokenizerJson.NAME),
        "chats with the tokenizer %s (expected one that has a tokenizer.json)",
        original);
    this.original = original;
    this.tokenizer =
        original instanceof HuggingFaceTokenizer same
            ? same
            : HuggingFaceTokenizer.of(original.files());
    TokenizerSettings settings = new TokenizerSettings(tokenizer.files());
    settings.refuse("sanitize_control_tokens");
    this.own = ownTemplates(tokenizer.files());
    String model = own.get(ChatTemplates.DEFAULT);
    if (given.equals(NO_TEMPLATE)) {
      this.origin = Origin.NONE;
      this.source = plain(); // Unused, but unlike the model's own it can always be read.
    } else if (model == null && given.equals(plain())) {
      this.origin = Origin.LEARNED;
      this.source = given;
    } else {
      this.origin = !given.isEmpty() ? Origin.USER : model != null ? Origin.MODEL : Origin.DEFAULT;
      this.source = !given.isEmpty() ? given : model != null ? model : plain();
    }
    ChatTemplate readable = read(source, date);
    this.template = () -> readable;
    this.usual = Map.of();
    String ofTools = origin == Origin.MODEL ? own.get(ChatTemplates.FOR_TOOLS) : null;
    this.forTools = ofTools == null ? null : new ChatTokenizer(this, ofTools, date);
  }

  private ChatTokenizer(ChatTokenizer other, String ofTools, LocalDate date) {
    this.original = other.original;
    this.tokenizer = other.tokenizer;
    this.own = other.own;
    this.origin = other.origin;
    this.source = ofTools;
    this.template = readForTools(ofTools, date);
    this.usual = Map.of("tools", SOME_TOOL);
    this.forTools = null;
  }

  /** Whether a model is asked in a chat, and not with a prompt as plain text. */
  public static boolean hasTemplate(Tokenizer tokenizer) {
    return ChatTurns.hasTemplate(tokenizer) && !ChatTemplates.joins(tokenizer);
  }

  /** Messages need a template with roles, so one that only joins them gives way to the former. */
  private static Map<String, String> ownTemplates(Map<String, byte[]> files) {
    Map<String, String> all = ChatTemplates.in(files);
    if (all.values().removeIf(ChatTemplates::joins) && all.containsKey(ChatTemplates.FORMER)) {
      all.put(ChatTemplates.DEFAULT, all.remove(ChatTemplates.FORMER));
    }
    return all;
  }

  /** A template for tools that cannot be read fails only the chats that have tools. */
  private Supplier<ChatTemplate> readForTools(String text, LocalDate date) {
    try {
      ChatTemplate readable = read(text, date);
      return () -> readable;
    } catch (IllegalArgumentException e) {
      return () -> {
        throw new IllegalArgumentException(ChatTemplates.FOR_TOOLS + ": " + e.getMessage(), e);
      };
    }
  }

  private ChatTemplate read(String text, LocalDate date) {
    Clock clock = Clock.fixed(date.atStartOfDay().toInstant(ZoneOffset.UTC), ZoneOffset.UTC);
    try {
      return new ChatTemplate(text, tokenizer.specialByName(), clock);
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

  public String source() {
    return source;
  }

  /**
   * This tokenizer with the model's template for chats with tools; empty if there is no such
   * template.
   */
  public Optional<ChatTokenizer> forTools() {
    return Optional.ofNullable(forTools);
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
    if (forTools != null && variables.get("tools") != null) {
      return forTools.render(messages, variables);
    }
    Map<String, Object> all = new LinkedHashMap<>(usual);
    all.putAll(variables);
    return template.get().render(messages, all);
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
    Map<String, String> templates =
        origin == Origin.MODEL ? own : Map.of(ChatTemplates.DEFAULT, source);
    boolean same = templates.equals(ChatTemplates.in(tokenizer.files()));
    if (same && !newStop) {
      return original;
    }
    Map<String, byte[]> files =
        same
            ? new TreeMap<>(tokenizer.files())
            : ChatTemplates.replace(tokenizer.files(), templates);
    if (newStop) {
      ObjectNode settings =
          new TokenizerSettings(files).json(TokenizerFolder.GENERATION) instanceof ObjectNode known
              ? known
              : JsonNodeFactory.instance.objectNode();
      ArrayNode ends = settings.putArray("eos_token_id");
      stops.forEach(ends::add);
      files.put(
          TokenizerFolder.GENERATION, settings.toPrettyString().getBytes(StandardCharsets.UTF_8));
    }
    return HuggingFaceTokenizer.of(files);
  }

  /** Whether a prompt ends as the model's template ends one, so that a chat can ask it that way. */
  public boolean isInOwnTemplate(String prompt) {
    String question = "Zq7Question";
    try {
      String asked = tokenizer.chat(List.of(new ChatMessage("user", question))).orElse("");
      int at = asked.lastIndexOf(question);
      String closing = at < 0 ? "" : asked.substring(at + question.length()).strip();
      return !closing.isEmpty() && prompt.strip().endsWith(closing);
    } catch (IllegalArgumentException unreadable) {
      return false;
    }
  }

  /**
   * The tokenizer to save with a model that was trained on records as plain text. If the user has
   * left the template out, a chat with the model must pass its prompt on as it is.
   *
   * @param inOwnTemplate whether the prompts are {@linkplain #isInOwnTemplate in the model's
   *     template}, which then stays the default
   */
  public Tokenizer untemplated(boolean inOwnTemplate) {
    if (origin != Origin.NONE) {
      return original;
    }
    String joining =
        ChatTemplates.joining(
            expression("bos_token", beginningOfText()), expression("eos_token", end()));
    Map<String, String> templates = new TreeMap<>(own);
    if (inOwnTemplate) {
      templates.put(ChatTemplates.JOINED, joining);
    } else {
      templates.remove(ChatTemplates.FOR_TOOLS);
      Optional.ofNullable(templates.put(ChatTemplates.DEFAULT, joining))
          .ifPresent(former -> templates.put(ChatTemplates.FORMER, former));
    }
    return HuggingFaceTokenizer.of(ChatTemplates.replace(tokenizer.files(), templates));
  }

  /** Some tokenizers put a space before a text, but not before one that follows the BOS token. */
  private String beginningOfText() {
    String begin = spelled(tokenizer.beginning());
    int[] document =
        IntStream.concat(IntStream.of(tokenizer.beginning()), IntStream.of(encode("a"))).toArray();
    return !Arrays.equals(encode(begin + "a"), document)
            && Arrays.equals(encode(begin + " a"), document)
        ? begin + " "
        : begin;
  }

  /** Those files of a {@link #trained} tokenizer in which it may differ from the original. */
  public static Map<String, byte[]> trainedFiles(Tokenizer trained) {
    Map<String, byte[]> files = new TreeMap<>(trained.files());
    files.keySet().removeIf(name -> !isTrainedFile(name));
    return files;
  }

  private static boolean isTrainedFile(String name) {
    return ChatTemplates.isFile(name) || name.equals(TokenizerFolder.GENERATION);
  }

  /** The tokenizer that has those {@link #trainedFiles}. */
  public static Tokenizer asTrained(Tokenizer original, Map<String, ?> trained) {
    Map<String, byte[]> before = original.files();
    Map<String, byte[]> files = new TreeMap<>(before);
    files.keySet().removeIf(ChatTemplates::isFile);
    trained.forEach((name, content) -> {
      if (isTrainedFile(name) && content instanceof byte[] bytes) {
        files.put(name, bytes);
      }
    });
    boolean same =
        files.size() == before.size()
            && files.entrySet().stream()
                .allMatch(e -> Arrays.equals(e.getValue(), before.get(e.getKey())));
    return same ? original : HuggingFaceTokenizer.of(files);
  }
}
