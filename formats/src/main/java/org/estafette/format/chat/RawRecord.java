package org.estafette.format.chat;

import java.util.List;
import java.util.Map;

/**
 * A record as it was read.
 *
 * @param position in the file, such as "line 7"
 * @param fields the names of all its fields
 * @param values of those that are {@link FieldNames#wanted} and not null
 * @param cells whether its format knows only text, so that lists are spelled as JSON
 * @param fault why it could not be read; empty if it could
 */
public record RawRecord(
    String file,
    String position,
    List<String> fields,
    Map<String, Object> values,
    boolean cells,
    String fault) {
  /** Whether it has the fields of a chat, a completion or a preference. */
  public boolean isChat(FieldNames names) {
    return ChatShape.of(new RecordFields(this, names)).isPresent();
  }

  /** The value of {@code data.fields} that selects those fields; empty if it is no chat. */
  public String selection(FieldNames names) {
    return ChatShape.of(new RecordFields(this, names))
        .map(shape -> String.join(",", shape.required()))
        .orElse("");
  }
}
