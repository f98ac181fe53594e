package org.estafette.format.data.text;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.function.Consumer;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.TextSplit;
import org.estafette.format.data.corpus.CorpusStream;
import org.estafette.format.data.corpus.StreamedDocument;
import org.estafette.format.data.corpus.TextPart;
import org.estafette.format.data.corpus.TextSources;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.token.TokenSink;
import org.estafette.format.data.token.TokenTrace;
import org.estafette.notice.Notice;

/**
 * Divides a text as {@code data.rules} 2 to 5 do, which resumed runs keep: whole files and records
 * are held out by their hash or, if there are few, the end of each.
 */
final class FormerTextSplit {
  private final CorpusStream corpus;
  private final CorpusTokenizer into;
  private final ReadProgress progress;
  private int documents;

  private FormerTextSplit(CorpusStream corpus, CorpusTokenizer into, ReadProgress progress) {
    this.corpus = corpus;
    this.into = into;
    this.progress = progress;
  }

  /**
   * Stores the tokens of all files.
   *
   * @param share for validation, unless there are files for that
   */
  static TokenTrace tokenize(
      TextSources texts,
      double share,
      DocumentEncoder encoder,
      ReadProgress progress,
      Consumer<Notice> notices,
      TokenSink into)
      throws IOException {
    for (TextSources.Part part : texts.parts(share)) {
      try {
        int documents =
            run(part.corpus(), part.validation(), progress, new CorpusTokenizer(encoder, into));
        part.corpus().notices().forEach(notices);
        if (documents == 0) {
          throw part.corpus().withoutText();
        }
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
    }
    return TokenTrace.UNKNOWN;
  }

  /** Returns the number of documents. */
  private static int run(
      CorpusStream corpus, double validation, ReadProgress progress, CorpusTokenizer into)
      throws UnreadableDataException {
    FormerTextSplit run = new FormerTextSplit(corpus, into, progress);
    progress.on(0, corpus.size() + 1, 0);
    boolean byDocument = validation == 1 || corpus.hasManyDocuments();
    corpus.read(document -> {
      run.documents++;
      if (byDocument) {
        boolean heldOut = TextSplit.isValidation(document.key(), validation);
        run.split(document, heldOut ? 0 : document.size());
      } else {
        run.split(document, (long) (document.size() * (1 - validation)));
      }
      return true;
    });
    into.flush();
    progress.on(corpus.size(), corpus.size(), run.documents);
    return run.documents;
  }

  /** Splits a document: the first {@code training} bytes for training, the rest for validation. */
  private void split(StreamedDocument document, long training) throws UnreadableDataException {
    TextPart.Origin origin =
        new TextPart.Origin(corpus.currentFile(), document.source(), document.key());
    long[] offset = {0};
    document
        .pieces()
        .read(piece -> {
          long before = offset[0];
          offset[0] += piece.length;
          boolean last = offset[0] == document.size();
          if (before < training && training < offset[0]) {
            int line = TextSplit.tail(piece, (int) (training - before));
            int cut = nextCharacter(piece, line);
            byte[] tail = Arrays.copyOfRange(piece, cut, piece.length);
            boolean ends = last && line == piece.length;
            add(new TextPart(Arrays.copyOf(piece, cut), true, origin, before, ends));
            add(new TextPart(tail, false, origin, before + cut, last));
          } else {
            add(new TextPart(piece, before < training, origin, before, last));
          }
          return true;
        });
  }

  private static int nextCharacter(byte[] text, int at) {
    int end = at;
    while (end < text.length && (text[end] & 0xC0) == 0x80) {
      end++;
    }
    return end;
  }

  private void add(TextPart part) {
    if (part.text().length > 0) {
      into.add(part);
    }
    corpus.report(progress, documents);
  }
}
