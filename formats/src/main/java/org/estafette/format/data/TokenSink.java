package org.estafette.format.data;

import java.io.IOException;

/** Stores the tokens of a text in their order. */
@FunctionalInterface
interface TokenSink {
  void add(int[] tokens, TextPart part) throws IOException;
}
