package org.estafette.bench.finetune;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;

/** One measurement. */
@FunctionalInterface
public interface Row {
  /**
   * Measures, and returns the figures under the names of {@link Results}.
   *
   * @param name of the row, which its folders and logs get too
   * @throws IOException if a command fails
   */
  ObjectNode measure(String name) throws IOException, InterruptedException;
}
