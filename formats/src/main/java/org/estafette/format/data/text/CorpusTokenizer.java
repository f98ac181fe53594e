package org.estafette.format.data.text;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.estafette.format.data.corpus.DocumentChunk;
import org.estafette.format.data.corpus.TextPart;
import org.estafette.format.data.token.TokenSink;

/** Tokenizes the parts of a corpus on all processors, and passes them on in their order. */
public final class CorpusTokenizer {
  /** The bytes of text in a batch. Each processor gets a part, however long the parts are. */
  private static final long BATCH =
      (long) Runtime.getRuntime().availableProcessors() * DocumentChunk.BYTES;

  private final DocumentEncoder encoder;
  private final TokenSink into;
  private final List<TextPart> batch = new ArrayList<>();
  private long bytes;
  private int[] lastTraining = {};
  private int[] lastValidation = {};

  public CorpusTokenizer(DocumentEncoder encoder, TokenSink into) {
    this.encoder = encoder;
    this.into = into;
  }

  /**
   * @throws UncheckedIOException if the tokens cannot be stored
   */
  public void add(TextPart part) {
    batch.add(part);
    bytes += part.text().length;
    if (bytes >= BATCH) {
      flush();
    }
  }

  public void flush() {
    List<int[]> tokens = batch.parallelStream().map(encoder::encode).toList();
    try {
      for (int i = 0; i < tokens.size(); i++) {
        TextPart part = batch.get(i);
        into.add(
            encoder.after(part.training() ? lastTraining : lastValidation, tokens.get(i)), part);
        if (part.training()) {
          lastTraining = tokens.get(i);
        } else {
          lastValidation = tokens.get(i);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    batch.clear();
    bytes = 0;
  }
}
