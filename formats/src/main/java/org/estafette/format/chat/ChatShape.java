package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.format.chat.Chat.Turn;
import org.jspecify.annotations.Nullable;

/** The shapes in which records hold chats. The first that fits a record is taken. */
@SuppressWarnings("ImmutableEnumChecker") // made by List.of
enum ChatShape {
  PREFERENCE("preferences", "chosen", "rejected"),
  MESSAGES("messages", "messages"),
  SHARE_GPT("ShareGPT", "conversations"),
  COMPLETION("prompt and completion", "prompt", "completion"),
  ALPACA("Alpaca", "instruction", "output"),
  /** A prompt with any columns, as TRL has it for GRPO. */
  PROBLEM("problems", "prompt");

  /** Where the prompt of a preference may be, in this order. */
  private static final List<String> PROMPTS = List.of("prompt", "instruction", "conversations");

  /** Less usual fields for the prompt of a preference. */
  private static final List<String> FURTHER_PROMPTS =
      List.of("messages", "question", "query", "problem", "input");

  private final String title;
  private final List<String> required;

  ChatShape(String title, String... required) {
    this.title = title;
    this.required = List.of(required);
  }

  /** The shape of a record. Where the user has named fields, one that has them comes first. */
  static Optional<ChatShape> of(RecordFields record) {
    List<String> named = record.names().named();
    if (!named.stream().filter(ChatShape::isRequired).allMatch(record::has)) {
      return Optional.empty();
    }
    List<ChatShape> fitting =
        Arrays.stream(values()).filter(s -> s != PROBLEM && s.fits(record)).toList();
    if (record.names().problems() && isProblem(record, fitting)) {
      return Optional.of(PROBLEM);
    }
    return fitting.stream()
        .filter(shape -> named.containsAll(shape.required))
        .findFirst()
        .or(() -> fitting.stream().findFirst());
  }

  /** Of a record that has no shape, the field whose missing value is the reason. */
  static Optional<String> emptyField(RecordFields record) {
    List<String> named = record.names().named().stream().filter(ChatShape::isRequired).toList();
    if (!named.stream().allMatch(record::has)) {
      return named.stream()
          .filter(field -> !record.has(field))
          .findFirst()
          .flatMap(record::mention);
    }
    return Arrays.stream(values())
        .filter(shape -> shape != PROBLEM || record.names().problems())
        .map(ChatShape::required)
        .filter(fields -> fields.stream().allMatch(record::mentions))
        .max(Comparator.comparingLong(fields -> fields.stream().filter(record::isFilled).count()))
        .flatMap(fields -> fields.stream().filter(field -> !record.isFilled(field)).findFirst())
        .flatMap(record::mention);
  }

  /** The field of the prompt, if a chat of this shape has an answer and nothing before it. */
  Optional<String> emptyPrompt(RecordFields record, ChatRecord content) {
    boolean empty =
        (this == COMPLETION || this == ALPACA)
            && content instanceof ChatRecord.Single(Chat chat)
            && chat.turns().stream().allMatch(turn -> turn.learned() || turn.text().isBlank());
    return empty ? record.mention(required.getFirst()) : Optional.empty();
  }

  /** Beside a whole chat, a text without an answer only repeats the chat's first question. */
  private static boolean isProblem(RecordFields record, List<ChatShape> fitting) {
    List<String> named = record.names().named();
    List<ChatShape> others = fitting.stream().filter(shape -> shape != COMPLETION).toList();
    return (others.isEmpty() ? record.has("prompt") : PROBLEM.fits(record))
        && others.stream().noneMatch(shape -> named.containsAll(shape.required))
        && (others.isEmpty()
            || named.contains("prompt")
            || record.has("completion")
            || record.peek("prompt") instanceof List);
  }

  private static boolean isRequired(String field) {
    return Arrays.stream(values()).anyMatch(shape -> shape.required.contains(field));
  }

  private boolean fits(RecordFields record) {
    return required.stream().allMatch(record::has) && required.stream().anyMatch(record::isFilled);
  }

  List<String> required() {
    return required;
  }

  /**
   * Reads a record of this shape.
   *
   * @param templated whether a prompt and a completion that are plain text become a chat
   * @throws IllegalArgumentException if a field holds something else than it should
   */
  ChatRecord read(RecordFields record, boolean templated) {
    return switch (this) {
      case PREFERENCE -> preference(record, templated);
      case MESSAGES, SHARE_GPT -> {
        String field = required.getFirst();
        yield new ChatRecord.Single(
            chat(record, TurnParser.parse(record, field, record.structure(field))));
      }
      case COMPLETION, ALPACA -> completion(record, templated || this == ALPACA);
      case PROBLEM -> problem(record, templated);
    };
  }

  private static ChatRecord problem(RecordFields record, boolean templated) {
    if (record.peek("prompt") instanceof String text && text.isBlank()) {
      throw new IllegalArgumentException(
          record.label("prompt") + " is empty (expected a text or messages)");
    }
    Object expected = record.expected();
    // Other columns are the reward's, and might give the answer away.
    boolean withInput =
        "completion".equals(record.name("completion")) || record.names().named().contains("input");
    List<Turn> turns = withInput ? history(record) : new ArrayList<>();
    if (record.textOrMessages("prompt") instanceof String text
        && turns.isEmpty()
        && !(withInput && record.isFilled("input"))) {
      if (isUntemplated(record, templated) && expected instanceof String answer) {
        return new ChatRecord.Untemplated(text, List.of(answer));
      }
      turns.add(Turn.of("user", text));
    } else {
      turns.addAll(question(record, "prompt"));
    }
    turns.addAll(answer(record, "completion", expected));
    return new ChatRecord.Single(chat(record, turns));
  }

  /** A chat that ends with its expected answer, which may be in a column or be missing. */
  static Chat answered(Chat chat, RecordFields record) {
    return chat.turns().isEmpty() || chat.turns().getLast().isAssistants()
        ? chat
        : chat.followedBy(answer(record, "completion", record.expected()));
  }

  private ChatRecord completion(RecordFields record, boolean templated) {
    Object prompt = record.textOrMessages(required.getFirst());
    Object answer = record.answer(required.getLast());
    if (isUntemplated(record, templated)
        && prompt instanceof String p
        && answer instanceof String a) {
      return new ChatRecord.Untemplated(p, List.of(a));
    }
    List<Turn> turns = history(record);
    question(record, required.getFirst()).forEach(turn -> turns.add(turn.onlyRead()));
    turns.addAll(answer(record, required.getLast(), answer));
    return new ChatRecord.Single(chat(record, turns));
  }

  private static boolean isUntemplated(RecordFields record, boolean templated) {
    return !templated && !record.isFilled("system") && !record.isFilled("tools");
  }

  private static ChatRecord preference(RecordFields record, boolean templated) {
    Object chosen = record.textOrMessages("chosen");
    Object rejected = record.textOrMessages("rejected");
    String field =
        Stream.concat(
                PROMPTS.stream(),
                record.names().verbatim() ? Stream.empty() : FURTHER_PROMPTS.stream())
            .filter(record::isFilled)
            .findFirst()
            .orElse("");
    if (chosen instanceof String better && rejected instanceof String worse) {
      if (field.isEmpty()) {
        return sharedText(record, better, worse);
      }
      if (isUntemplated(record, templated)
          && field.equals("prompt")
          && record.textOrMessages(field) instanceof String prompt) {
        return new ChatRecord.Untemplated(prompt, List.of(better, worse));
      }
    }
    List<Turn> better = answer(record, "chosen", chosen);
    List<Turn> worse = answer(record, "rejected", rejected);
    List<Turn> prompt = history(record);
    int shared = 0;
    // Many data sets have a prompt, and yet repeat it in both answers.
    if (field.isEmpty() || (!better.isEmpty() && repeatsPrompt(better.getFirst()))) {
      while (shared < Math.min(better.size(), worse.size()) - 1
          && better.get(shared).equals(worse.get(shared))) {
        shared++;
      }
      prompt.addAll(better.subList(0, shared));
    } else {
      prompt.addAll(question(record, field));
      // Some data sets keep the whole chosen chat in "messages".
      if (field.equals("messages") && !prompt.isEmpty() && prompt.getLast().isAssistants()) {
        prompt.removeLast();
      }
    }
    if (prompt.isEmpty()) {
      throw withoutPrompt(record);
    }
    return new ChatRecord.Preferred(
        chat(record, prompt),
        better.subList(shared, better.size()),
        worse.subList(shared, worse.size()));
  }

  private static boolean repeatsPrompt(Turn first) {
    return first.role().equals("user") || first.role().equals("system");
  }

  /** As in TRL, the prompt is what both texts begin with, except for a last space. */
  private static ChatRecord sharedText(RecordFields record, String chosen, String rejected) {
    int end = AssistantTurns.sharedLength(chosen, rejected);
    if (end > 0
        && (chosen.charAt(end - 1) == ' ' || Character.isHighSurrogate(chosen.charAt(end - 1)))) {
      end--;
    }
    if (end == 0) {
      throw withoutPrompt(record);
    }
    return new ChatRecord.Untemplated(
        chosen.substring(0, end), List.of(chosen.substring(end), rejected.substring(end)));
  }

  private static IllegalArgumentException withoutPrompt(RecordFields record) {
    return new IllegalArgumentException(
        "there is no prompt (expected \"prompt\", or the same beginning in \"chosen\" and"
            + " \"rejected\")"
            + FieldNames.advice(record.all()));
  }

  /** The messages in a field, or its text with that of "input" as the user's turn. */
  private static List<Turn> question(RecordFields record, String field) {
    Object value =
        field.equals("conversations") || field.equals("messages")
            ? record.structure(field)
            : record.textOrMessages(field);
    if (!(value instanceof String text)) {
      Object messages = field.equals("input") ? request(record).get("messages") : null;
      return TurnParser.parse(record, field, messages == null ? value : messages);
    }
    String input = field.equals("input") ? "" : record.text("input");
    if (input.isBlank()
        && "instruction".equalsIgnoreCase(record.name(field))
        && record.peek("context") instanceof String) {
      input = record.text("context"); // As in Dolly.
    }
    return List.of(
        Turn.of("user", input.isBlank() ? text : text.isEmpty() ? input : text + "\n\n" + input));
  }

  /** OpenAI's preferences have the messages and the tools in "input". */
  private static Map<?, ?> request(RecordFields record) {
    return !record.names().verbatim() && record.peek("input") instanceof Map<?, ?> request
        ? request
        : Map.of();
  }

  private static List<Turn> answer(RecordFields record, String field, @Nullable Object value) {
    return value instanceof String text
        ? List.of(Turn.of(Chat.ASSISTANT, text))
        : TurnParser.parse(record, field, value);
  }

  /** The earlier questions and answers that some files in Alpaca's shape have. */
  private static List<Turn> history(RecordFields record) {
    List<Turn> turns = new ArrayList<>();
    Object history = record.structure("history");
    for (Object pair :
        history instanceof List<?> all ? all : history == null ? List.of() : List.of("")) {
      if (!(pair instanceof List<?> both
          && both.size() == 2
          && both.getFirst() instanceof String question
          && both.getLast() instanceof String answer)) {
        throw record.wrong("history", history, "pairs of a question and an answer");
      }
      turns.add(Turn.of("user", question));
      turns.add(Turn.of(Chat.ASSISTANT, answer));
    }
    return turns;
  }

  /** Adds what the record says beside its messages. */
  private static Chat chat(RecordFields record, List<Turn> turns) {
    List<Turn> all = new ArrayList<>(turns);
    if (all.isEmpty() || !all.getFirst().role().equals("system")) {
      String system = record.text("system");
      if (!system.isBlank()) {
        all.addFirst(Turn.of("system", system));
      }
    }
    Map<String, Object> variables = new LinkedHashMap<>();
    Object tools = record.structure("tools");
    tools = tools == null ? request(record).get("tools") : tools;
    if (tools != null && !(tools instanceof List)) {
      throw record.wrong("tools", tools, "a list in JSON");
    }
    // For an empty list, Llama's templates would explain how to call tools.
    if (tools instanceof List<?> list && !list.isEmpty()) {
      variables.put(
          "tools",
          record.names().verbatim()
              ? list.stream().map(JsonValues::unpacked).toList()
              : ApiForms.tools(list, "functions".equals(record.name("tools"))));
    }
    Object more = record.structure("chat_template_kwargs");
    if (more instanceof Map<?, ?> map) {
      map.forEach((name, value) -> variables.put(String.valueOf(name), value));
    } else if (more != null) {
      throw record.wrong("chat_template_kwargs", more, "an object");
    }
    return new Chat(all, variables);
  }

  @Override
  public String toString() {
    return title;
  }
}
