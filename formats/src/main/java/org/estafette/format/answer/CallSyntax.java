package org.estafette.format.answer;

import org.jspecify.annotations.Nullable;

/** A way to write the part of a call that holds its arguments. */
interface CallSyntax {
  /**
   * @param end the index after the part
   */
  record Read(ToolCall call, int end) {}

  /**
   * Reads the part that begins at an index; null if it is malformed.
   *
   * @param name of the tool, if the markup before has given it; otherwise empty
   */
  @Nullable Read read(String text, int at, String name, ToolSchemas tools);
}
