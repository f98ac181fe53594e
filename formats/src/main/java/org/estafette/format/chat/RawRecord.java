package org.estafette.format.chat;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A record as it was read.
 *
 * @param position in the file, such as "line 7"
 * @param fields the names of all its fields
 * @param values of those that are {@link FieldNames#wanted} and not null
 * @param cells whether its format knows only text, so that lists are spelled as JSON
 * @param fault why it could not be read; empty if it could
 * @param columns the values of all its fields for reward functions, if they were asked for
 * @param typed whether these have their final types, as in Parquet
 */
public record RawRecord(
    String file,
    String position,
    List<String> fields,
    Map<String, Object> values,
    boolean cells,
    String fault,
    Map<String, @Nullable Object> columns,
    boolean typed) {

  /** The file and the position in it, for messages. */
  public String place() {
    return file + ", " + position;
  }

  public RawRecord withColumns(Map<String, @Nullable Object> others, boolean areTyped) {
    return new RawRecord(file, position, fields, values, cells, fault, others, areTyped);
  }

  /**
   * The value of a field, or of one within it, as in "reward_model.ground_truth"; null for none.
   */
  @Nullable Object at(String path) {
    if (values.containsKey(path) || path.indexOf('.') < 0) {
      return values.get(path);
    }
    Object value = values;
    for (String name : path.split("\\.", -1)) {
      value = JsonValues.unpackedCell(value) instanceof Map<?, ?> object ? object.get(name) : null;
    }
    return JsonValues.isMissing(value) ? null : value;
  }

  /** Whether it has the fields of a chat, a completion or a preference. */
  public boolean isChat(FieldNames names) {
    return ChatShape.of(new RecordFields(this, names)).isPresent();
  }

  /** Whether it is no chat only because one of its fields is empty. */
  public boolean hasEmptyField(FieldNames names) {
    return !isChat(names) && ChatShape.emptyField(new RecordFields(this, names)).isPresent();
  }

  /** The value of {@code data.fields} that selects those fields; empty if it is no chat. */
  public String selection(FieldNames names) {
    return ChatShape.of(new RecordFields(this, names))
        .map(shape -> String.join(",", shape.required()))
        .orElse("");
  }
}
