package org.estafette.format.data.file;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records of a file, one after another: JSON objects, or the rows of a table. A reader is told
 * which fields are wanted when it is opened, and skips the others.
 */
public interface Records extends Closeable {
  /** Reading fails early if this many records at the start all lack the text field. */
  int MAX_WITHOUT_TEXT = 1000;

  /**
   * Moves to the next record.
   *
   * @return false at the end of the file
   */
  boolean next() throws IOException;

  /**
   * From now on, the columns of a table that have the type JSON give the values that they spell, as
   * in {@code datasets}.
   */
  default void decodeJson() {}

  /** The text in a wanted field; null if the record has no such text, empty for an empty cell. */
  @Nullable String text(String field);

  /**
   * What a wanted field holds, as in JSON: a string, number, boolean, list or map. Objects in
   * tables lack the fields that are null, since they have a place for those of all other rows.
   *
   * @return null if the record has no such field, or it is null
   */
  @Nullable Object value(String field);

  /** The same with all that the format knows: the nulls in objects, bytes, dates and decimals. */
  default @Nullable Object exactValue(String field) throws IOException {
    return value(field);
  }

  /** Names of the record's fields, for messages; of a table, those that can be wanted. */
  List<String> fields();

  /** Where the record is, such as "line 7". */
  String position();
}
