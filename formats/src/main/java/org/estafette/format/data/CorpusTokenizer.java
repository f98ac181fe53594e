package org.estafette.format.data;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.TextSplit;

/** Tokenizes a corpus on all processors, and splits it into training and validation text. */
final class CorpusTokenizer {
  /** Bytes of text per parallel batch. */
  private static final int BATCH = 1 << 23;

  private final CorpusStream corpus;
  private final DocumentEncoder encoder;
  private final ReadProgress progress;
  private final TokenFolder into;
  private final List<TextPart> batch = new ArrayList<>();
  private long bytes;
  private int[] lastTraining = {};
  private int[] lastValidation = {};

  private CorpusTokenizer(
      CorpusStream corpus, DocumentEncoder encoder, ReadProgress progress, TokenFolder into) {
    this.corpus = corpus;
    this.encoder = encoder;
    this.progress = progress;
    this.into = into;
  }

  /**
   * Tokenizes all documents.
   *
   * @param validation share for validation; 1 for all
   */
  static void run(
      CorpusStream corpus,
      DocumentEncoder encoder,
      double validation,
      ReadProgress progress,
      TokenFolder into)
      throws IOException {
    CorpusTokenizer run = new CorpusTokenizer(corpus, encoder, progress, into);
    progress.on(0, corpus.size() + 1, 0);
    boolean byDocument = validation == 1 || corpus.hasManyDocuments();
    try {
      corpus.read(document -> {
        into.countDocument();
        if (byDocument) {
          boolean heldOut = TextSplit.isValidation(document.key(), validation);
          run.split(document, heldOut ? 0 : document.size());
        } else {
          run.split(document, (long) (document.size() * (1 - validation)));
        }
        return true;
      });
      run.encode();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    progress.on(corpus.size(), corpus.size(), (int) into.documents());
  }

  /** Splits a document: the first {@code training} bytes for training, the rest for validation. */
  private void split(StreamedDocument document, long training) throws UnreadableDataException {
    long[] offset = {0};
    document
        .pieces()
        .read(piece -> {
          long before = offset[0];
          offset[0] += piece.length;
          TextPart all =
              new TextPart(
                  piece, before < training, document, before, offset[0] == document.size());
          if (before < training && training < offset[0]) {
            int cut = TextSplit.tail(piece, (int) (training - before));
            add(all.until(cut));
            add(all.from(cut));
          } else {
            add(all);
          }
          return true;
        });
  }

  private void add(TextPart part) {
    if (part.text().length > 0) {
      batch.add(part);
      bytes += part.text().length;
    }
    if (bytes >= BATCH) {
      encode();
    }
  }

  private void encode() {
    List<int[]> tokens = batch.parallelStream().map(encoder::encode).toList();
    try {
      for (int i = 0; i < tokens.size(); i++) {
        TextPart part = batch.get(i);
        if (part.training()) {
          into.addTraining(
              encoder.after(lastTraining, tokens.get(i)),
              part.document().source(),
              part.document().key(),
              part.offset());
          lastTraining = tokens.get(i);
        } else {
          into.addValidation(encoder.after(lastValidation, tokens.get(i)), part.text().length);
          lastValidation = tokens.get(i);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    batch.clear();
    bytes = 0;
    progress.on(corpus.read(), corpus.size() + 1, (int) into.documents());
  }
}
