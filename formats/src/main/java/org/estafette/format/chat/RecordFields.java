package org.estafette.format.chat;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The fields of one record by their usual names. Remembers which of them were read. */
final class RecordFields {
  private final RawRecord record;
  private final FieldNames names;
  private final Set<String> read = new HashSet<>();
  private List<String> listed = List.of();
  private String array = "";

  RecordFields(RawRecord record, FieldNames names) {
    this.record = record;
    this.names = names;
  }

  RawRecord record() {
    return record;
  }

  FieldNames names() {
    return names;
  }

  /** The record's name for a field; null if it has no value for it. */
  @Nullable String name(String usual) {
    for (String name : names.candidates(usual)) {
      if (value(name) != null && !isLookalike(usual, name)) {
        return name;
      }
    }
    return null;
  }

  private @Nullable Object value(String name) {
    return names.followsPaths() ? record.at(name) : record.values().get(name);
  }

  /** Whether a field only shares its name with a list of Gemini or OpenAI. */
  private boolean isLookalike(String usual, String name) {
    return (usual.equals("messages") || usual.equals("tools"))
        && !name.equals(names.of(usual))
        && !(unpacked(value(name)) instanceof List);
  }

  boolean has(String usual) {
    return name(usual) != null;
  }

  /** Whether the record has a place for the field, even if that is null. */
  boolean mentions(String usual) {
    return mention(usual).isPresent();
  }

  /** The record's name for a field, even if that is null. */
  Optional<String> mention(String usual) {
    return names.candidates(usual).stream().filter(record.fields()::contains).findFirst();
  }

  /** Whether a field holds anything but an empty text, which an empty cell is. */
  boolean isFilled(String usual) {
    return has(usual) && !"".equals(peek(usual));
  }

  /** A value, without counting the field as read. */
  @Nullable Object peek(String usual) {
    String name = name(usual);
    return name == null ? null : value(name);
  }

  @Nullable Object get(String usual) {
    String name = name(usual);
    read.addAll(name == null ? names.candidates(usual) : List.of(name));
    if (name != null && !record.values().containsKey(name)) {

      read.add(FieldNames.outermost(name));
    }
    return peek(usual);
  }

  /** A field that is never plain text, so that a text in it must be JSON. */
  @Nullable Object structure(String usual) {
    Object value = unpacked(get(usual));
    return "".equals(value) ? null : value;
  }

  private @Nullable Object unpacked(@Nullable Object value) {
    return names.verbatim() ? JsonValues.unpacked(value) : JsonValues.unpackedCell(value);
  }

  /** A field that holds either a text or messages. */
  @Nullable Object textOrMessages(String usual) {
    Object value = get(usual);
    Object unpacked = record.cells() ? unpacked(value) : value;
    if (unpacked instanceof List<?> list
        && !list.isEmpty()
        && list.getFirst() instanceof Map<?, ?> first
        && (first.containsKey(names.of("role")) || first.containsKey("from"))) {
      return unpacked;
    }
    if (!names.verbatim()
        && unpacked instanceof Map<?, ?> one
        && one.keySet().containsAll(List.of("role", "content"))) {
      return unpacked;
    }
    return value instanceof Number || value instanceof Boolean ? value.toString() : value;
  }

  /** As {@link #textOrMessages}, but of a list of right answers the first. */
  @Nullable Object answer(String usual) {
    Object value = textOrMessages(usual);
    // SQuAD has the list in "text", beside the answers' positions.
    if ((value instanceof Map<?, ?> parts ? parts.get("text") : value) instanceof List<?> all
        && !all.isEmpty()
        && all.stream().allMatch(RecordFields::isPlainAnswer)) {
      listed = all.stream().map(String::valueOf).distinct().toList();
      array = listed.stream().allMatch(RecordFields::spellsJson) ? "" : JsonValues.dumped(value);
      return listed.getFirst();
    }
    return value;
  }

  /** A problem's expected answer: messages or a text, which is empty if there is none. */
  Object expected() {
    Object value = Objects.requireNonNullElse(answer("completion"), "");
    Object first = value instanceof List<?> list && !list.isEmpty() ? list.getFirst() : value;
    boolean messages =
        first instanceof Map<?, ?> map
            && (Chat.ASSISTANT.equals(map.get(names.of("role"))) || "gpt".equals(map.get("from")));
    return messages || value instanceof String ? value : JsonValues.dumped(value);
  }

  /** A text may also spell a message in JSON. */
  private static boolean isPlainAnswer(@Nullable Object value) {
    return value instanceof Number
        || (value instanceof String
            && !(JsonValues.unpacked(value) instanceof Map<?, ?> map
                && (map.containsKey("role") || map.containsKey("from"))));
  }

  /** Nobody wraps JSON in a text unless that text is a whole answer. */
  private static boolean spellsJson(String text) {
    return !(JsonValues.unpacked(text) instanceof String)
        || text.strip().matches("(?s)\".*\"|```.*```");
  }

  /** As {@link Question#array}. */
  String array() {
    return array;
  }

  /** Whether {@link #answer} has found a list. */
  boolean listsAnswers() {
    return !listed.isEmpty();
  }

  /** The other answers of that list. */
  List<String> alternatives() {
    return listed.stream().skip(1).toList();
  }

  /** The text of a field; empty if it is missing. */
  String text(String usual) {
    Object value = usual.equals("system") ? ApiForms.instruction(get(usual)) : get(usual);
    if (value instanceof List || value instanceof Map) {
      throw wrong(usual, value, "a text");
    }
    return value == null ? "" : value.toString();
  }

  String label(String usual) {
    String name = has(usual) ? name(usual) : names.of(usual);
    return VisibleText.quoted(Objects.requireNonNullElse(name, usual));
  }

  IllegalArgumentException wrong(String usual, @Nullable Object value, String expected) {
    return new IllegalArgumentException(
        label(usual) + " is " + JsonValues.described(value) + " (expected " + expected + ")");
  }

  /** The names of all fields, as the data has them. */
  List<String> all() {
    return record.fields();
  }

  /** An unread field that seems to hold what the question is about, if "input" could take it. */
  Optional<String> unreadContext() {
    if (names.named().contains("input")
        || !(peek(has("prompt") ? "prompt" : "instruction") instanceof String prompt)) {
      return Optional.empty();
    }
    return unread().stream()
        .filter(FieldNames::isContext)
        .filter(name ->
            value(name) instanceof String text
                ? !prompt.contains(text.strip())
                : value(name) == null
                    && !names.problems()
                    && names.candidates(name.toLowerCase(Locale.ROOT)).isEmpty())
        .findFirst();
  }

  /** The fields that nobody has asked for. */
  List<String> unread() {
    return record.fields().stream().filter(name -> !read.contains(name)).toList();
  }
}
