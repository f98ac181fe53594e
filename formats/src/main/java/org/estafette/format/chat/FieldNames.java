package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.format.Reading;
import org.estafette.notice.Texts;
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
          "chat_template_kwargs",
          "label");

  /** What Gemini, OpenAI and some well-known data sets call them. */
  private static final Map<String, List<String>> OTHER_NAMES =
      Map.of(
          "messages", List.of("contents"),
          "output", List.of("response"),
          "chosen", List.of("preferred_output", "chosen_response"),
          "rejected", List.of("non_preferred_output", "rejected_response"),
          "system", List.of("systemInstruction", "system_instruction", "system_prompt"),
          "tools", List.of("functions"),
          "label", List.of("kto_tag"));

  /** Where verl has the expected answer, whatever other columns its source has left. */
  private static final String OF_VERL = "reward_model.ground_truth";

  /** What data sets of problems call a prompt and its expected answer. */
  private static final Map<String, List<String>> IN_PROBLEMS =
      Map.of(
          "prompt", List.of("question", "problem", "query"),
          "completion",
              List.of(
                  "answer",
                  "final_answer",
                  "ground_truth",
                  "expected",
                  "solution",
                  "target",
                  "output",
                  "response"));

  /** Fields that are read only beside certain others, or only as marks. */
  private static final List<String> OCCASIONAL =
      Stream.concat(Stream.of("question", "query", "problem", "context"), Marks.NAMES.stream())
          .toList();

  /** The fields of a message, by their usual names. */
  private static final List<String> OF_MESSAGE = List.of("role", "content");

  private static final List<String> QUESTIONS =
      List.of("prompt", "question", "instruction", "query", "problem", "input");
  private static final List<String> ANSWERS =
      List.of("completion", "answer", "response", "output", "solution", "target");
  private static final List<String> CONTEXTS = List.of("context", "passage", "document");
  private static final List<String> CHATS =
      List.of("conversation", "chat", "dialog", "dialogue", "turns");

  private final Map<String, String> given = new LinkedHashMap<>();
  private final Map<String, List<String>> candidates = new HashMap<>();
  private final Set<Reading> reading;
  private final boolean problems;

  /**
   * @param option such as "prompt=question,completion=answer"; empty for the usual names
   * @param problems whether each record is one problem, which needs no answer
   * @throws IllegalArgumentException if the option has another form
   */
  public FieldNames(String option, Set<Reading> reading, boolean problems) {
    this.problems = problems;
    this.reading = reading;
    for (String pair : option.isBlank() ? new String[0] : option.split(",", -1)) {
      String[] sides = pair.split("=", 2);
      String usual = sides[0].strip();
      String name = sides[sides.length - 1].strip();
      if (!(OF_RECORD.contains(usual) || OF_MESSAGE.contains(usual))
          || name.isEmpty()
          || given.put(usual, name) != null) {
        throw new IllegalArgumentException(
            Texts.format(
                "data.fields = %s (expected pairs such as prompt=question,completion=answer, with"
                    + " each of %s, role and content at most once on the left)",
                option, String.join(", ", OF_RECORD)));
      }
    }
    for (String usual : Stream.concat(OF_RECORD.stream(), OCCASIONAL.stream()).toList()) {
      List<String> free = spellings(usual).stream().filter(n -> !given.containsValue(n)).toList();
      candidates.put(usual, given.containsKey(usual) ? List.of(given.get(usual)) : free);
    }
  }

  public boolean isGiven() {
    return !given.isEmpty();
  }

  public boolean verbatim() {
    return reading.contains(Reading.VERBATIM_CHATS);
  }

  /** Whether a name with dots leads into an object. */
  boolean followsPaths() {
    return !reading.contains(Reading.FLAT_RECORDS);
  }

  /** Whether the columns of a table that have the type JSON are decoded. */
  public boolean decodesJson() {
    return !reading.contains(Reading.UNDECODED_JSON);
  }

  FieldNames usual() {
    return new FieldNames("", reading, problems);
  }

  String optionWith(String usual, String name) {
    return given.entrySet().stream().map(pair -> pair + ",").collect(Collectors.joining())
        + usual
        + "="
        + name;
  }

  /** Whether a field of this name usually holds the text that a question is about. */
  static boolean isContext(String name) {
    return CONTEXTS.contains(name.toLowerCase(Locale.ROOT)) || name.equalsIgnoreCase("input");
  }

  static String outermost(String path) {
    return path.split("\\.", 2)[0];
  }

  /** Whether each record is one problem, which needs no answer. */
  public boolean problems() {
    return problems;
  }

  /** The fields that a reader must hand over. */
  public Set<String> wanted() {
    Set<String> all = new HashSet<>();
    OF_RECORD.forEach(usual -> all.addAll(spellings(usual)));
    OCCASIONAL.forEach(usual -> all.addAll(spellings(usual)));
    all.addAll(given.values());
    if (followsPaths()) {
      all.addAll(all.stream().map(FieldNames::outermost).toList());
    }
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

  /** The names that a field may have in a record, the preferred one first. */
  List<String> candidates(String usual) {
    return candidates.getOrDefault(usual, List.of());
  }

  /** Spreadsheets have their headings in capitals. */
  private List<String> spellings(String usual) {
    if (verbatim()) {
      return OF_RECORD.contains(usual) && !usual.equals("label") ? List.of(usual) : List.of();
    }
    List<String> all = new ArrayList<>(List.of(usual));
    all.addAll(OTHER_NAMES.getOrDefault(usual, List.of()));
    if (problems) {
      all.addAll(IN_PROBLEMS.getOrDefault(usual, List.of()));
    }
    for (String name : List.copyOf(all)) {
      all.add(Character.toUpperCase(name.charAt(0)) + name.substring(1));
      all.add(name.toUpperCase(Locale.ROOT));
    }
    if (problems && followsPaths() && usual.equals("completion")) {
      all.addFirst(OF_VERL);
    }
    return all;
  }

  /** Says how records with these fields can be read as chats; begins with a semicolon. */
  public static String advice(List<String> fields) {
    String answer =
        fields.contains("chosen") && fields.contains("rejected")
            ? ""
            : ",completion=" + first(ANSWERS, fields).orElse("FIELD");
    String context = first(CONTEXTS, fields).map(name -> ",input=" + name).orElse("");
    String guess =
        first(CHATS, fields)
            .map(name -> "messages=" + name)
            .orElse("prompt=" + first(QUESTIONS, fields).orElse("FIELD") + context + answer);
    return "; to train on chats, name their fields, as in --fields " + guess;
  }

  private static Optional<String> first(List<String> known, List<String> fields) {
    return known.stream()
        .flatMap(name -> fields.stream().filter(f -> f.toLowerCase(Locale.ROOT).equals(name)))
        .findFirst();
  }
}
