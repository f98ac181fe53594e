package org.estafette.format.data;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records of a file, one after another: JSON objects, or the rows of a table. A reader is told
 * which fields are wanted when it is opened, and skips the others.
 */
interface Records extends Closeable {
  /**
   * Moves to the next record.
   *
   * @return false at the end of the file
   */
  boolean next() throws IOException;

  /** The text in a wanted field; null if the record has no such text, empty for an empty cell. */
  @Nullable String text(String field);

  /** Names of the record's fields, for messages. */
  List<String> fields();

  /** Where the record is, such as "line 7". */
  String position();
}
