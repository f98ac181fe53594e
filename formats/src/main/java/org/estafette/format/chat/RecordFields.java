package org.estafette.format.chat;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The fields of one record by their usual names. Remembers which of them were read. */
final class RecordFields {
  private final RawRecord record;
  private final FieldNames names;
  private final Set<String> read = new HashSet<>();

  RecordFields(RawRecord record, FieldNames names) {
    this.record = record;
    this.names = names;
  }

  FieldNames names() {
    return names;
  }

  boolean has(String usual) {
    String name = names.of(usual);
    return name != null && record.values().containsKey(name);
  }

  /** Whether a field holds anything but an empty text, which an empty cell is. */
  boolean isFilled(String usual) {
    return has(usual) && !"".equals(record.values().get(names.of(usual)));
  }

  @Nullable Object get(String usual) {
    String name = names.of(usual);
    if (name == null) {
      return null;
    }
    read.add(name);
    return record.values().get(name);
  }

  /** A field that is never plain text, so that a text in it must be JSON. */
  @Nullable Object structure(String usual) {
    Object value = JsonValues.unpacked(get(usual));
    return "".equals(value) ? null : value;
  }

  /** A field that holds either a text or messages. */
  @Nullable Object textOrMessages(String usual) {
    Object value = get(usual);
    Object unpacked = record.cells() ? JsonValues.unpacked(value) : value;
    if (unpacked instanceof List<?> list
        && !list.isEmpty()
        && list.getFirst() instanceof Map<?, ?> first
        && (first.containsKey(names.of("role")) || first.containsKey("from"))) {
      return unpacked;
    }
    return value instanceof Number || value instanceof Boolean ? value.toString() : value;
  }

  /** The text of a field; empty if it is missing. */
  String text(String usual) {
    Object value = get(usual);
    if (value instanceof List || value instanceof Map) {
      throw wrong(usual, value, "a text");
    }
    return value == null ? "" : value.toString();
  }

  /** A field's name in messages. */
  String label(String usual) {
    return VisibleText.quoted(Objects.requireNonNullElse(names.of(usual), usual));
  }

  IllegalArgumentException wrong(String usual, @Nullable Object value, String expected) {
    return new IllegalArgumentException(
        label(usual) + " is " + JsonValues.described(value) + " (expected " + expected + ")");
  }

  /** The names of all fields, as the data has them. */
  List<String> all() {
    return record.fields();
  }

  /** The fields that nobody has asked for. */
  List<String> unread() {
    return record.fields().stream().filter(name -> !read.contains(name)).toList();
  }
}
