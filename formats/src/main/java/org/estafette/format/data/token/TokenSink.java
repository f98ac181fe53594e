package org.estafette.format.data.token;

import java.io.IOException;
import org.estafette.format.data.corpus.TextPart;

/** Stores the tokens of a text in their order. */
@FunctionalInterface
public interface TokenSink {
  void add(int[] tokens, TextPart part) throws IOException;
}
