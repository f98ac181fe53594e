package org.estafette.format.chat;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the data calls the fields of a chat: {@code data.fields}. */
public final class FieldNames {
  /** The fields of a record, by their usual names. */
  private static final List<String> OF_RECORD =
      List.of(
          "messages",
          "conversations",
          "prompt",
          "completion",
          "instruction",
          "input",
          "output",
          "history",
          "chosen",
          "rejected",
          "system",
          "tools",
          "chat_template_kwargs");

  /** Those of a message. */
  private static final List<String> OF_MESSAGE = List.of("role", "content");

  private static final List<String> QUESTIONS =
      List.of("prompt", "question", "instruction", "query", "problem", "input");
  private static final List<String> ANSWERS =
      List.of("completion", "answer", "response", "output", "solution", "target");
  private static final List<String> CHATS =
      List.of("conversation", "chat", "dialog", "dialogue", "turns");

  private final Map<String, String> given = new LinkedHashMap<>();

  /**
   * @param option such as "prompt=question,completion=answer"; empty for the usual names
   * @throws IllegalArgumentException if it has another form
   */
  public FieldNames(String option) {
    for (String pair : option.isBlank() ? new String[0] : option.split(",", -1)) {
      String[] sides = pair.split("=", 2);
      String usual = sides[0].strip();
      String name = sides[sides.length - 1].strip();
      if (!(OF_RECORD.contains(usual) || OF_MESSAGE.contains(usual))
          || name.isEmpty()
          || given.put(usual, name) != null) {
        throw new IllegalArgumentException(
            "data.fields = "
                + option
                + " (expected pairs such as prompt=question,completion=answer, with each of "
                + String.join(", ", OF_RECORD)
                + ", role and content at most once on the left)");
      }
    }
  }

  /** Whether the user has named any field. */
  public boolean isGiven() {
    return !given.isEmpty();
  }

  /** The fields that a reader must hand over. */
  public Set<String> wanted() {
    Set<String> all = new HashSet<>(OF_RECORD);
    all.addAll(given.values());
    return all;
  }

  /** The usual names of the record's fields that the user has named. */
  List<String> named() {
    return given.keySet().stream().filter(OF_RECORD::contains).toList();
  }

  /** The data's name for a field; null if the user has given that name another meaning. */
  @Nullable String of(String usual) {
    return given.getOrDefault(usual, given.containsValue(usual) ? null : usual);
  }

  /** Says how records with these fields can be read as chats; begins with a semicolon. */
  public static String advice(List<String> fields) {
    String answer =
        fields.contains("chosen") && fields.contains("rejected")
            ? ""
            : ",completion=" + first(ANSWERS, fields).orElse("FIELD");
    String guess =
        first(CHATS, fields)
            .map(name -> "messages=" + name)
            .orElse("prompt=" + first(QUESTIONS, fields).orElse("FIELD") + answer);
    return "; to train on chats, name their fields, as in --fields " + guess;
  }

  private static Optional<String> first(List<String> known, List<String> fields) {
    return known.stream()
        .flatMap(name -> fields.stream().filter(f -> f.toLowerCase(Locale.ROOT).equals(name)))
        .findFirst();
  }
}
