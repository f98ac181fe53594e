package org.estafette.training.migration.reading;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.TextSplit;
import org.estafette.format.data.corpus.CorpusStream;
import org.estafette.format.data.corpus.StreamedDocument;
import org.estafette.format.data.corpus.TextPart;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.corpus.TextSources;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.text.CorpusTokenizer;
import org.estafette.format.data.text.DocumentEncoder;
import org.estafette.format.data.token.TokenSink;
import org.estafette.format.data.token.TokenTrace;

/**
 * Divides a text as {@code data.rules} 2 to 5 do: whole files and records are held out by their
 * hash or, if there are few, the end of each.
 */
final class FormerTextSplit {
  private final CorpusStream corpus;
  private final CorpusTokenizer into;
  private final ReadProgress progress;
  private final long limit;
  private int documents;

  private FormerTextSplit(CorpusStream corpus, CorpusTokenizer into, DatasetRequest request) {
    this.corpus = corpus;
    this.into = into;
    this.progress = request.progress();
    this.limit =
        corpus.size() > TextRequest.byteLimit(request)
            ? TextRequest.byteLimit(request)
            : Long.MAX_VALUE;
  }

  /** Stores the tokens of all files. */
  static TokenTrace tokenize(
      DatasetRequest request, TextSources texts, DocumentEncoder encoder, TokenSink into)
      throws IOException {
    for (TextSources.Part part : texts.parts(TextRequest.validation(request))) {
      try {
        new FormerTextSplit(part.corpus(), new CorpusTokenizer(encoder, into), request)
            .divide(part.validation());
        part.corpus().notices().forEach(TextRequest.notices(request));
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
    }
    return TokenTrace.UNKNOWN;
  }

  private void divide(double validation) throws UnreadableDataException {
    progress.on(0, corpus.size() + 1, 0);
    int[] count = {0};
    read(_ -> ++count[0] < TextSplit.MANY_DOCUMENTS);
    if (count[0] == 0) {
      throw corpus.withoutText();
    }
    boolean byDocument = validation == 1 || count[0] >= TextSplit.MANY_DOCUMENTS;
    read(document -> {
      documents++;
      if (byDocument) {
        split(document, TextSplit.isValidation(document.key(), validation) ? 0 : document.size());
      } else {
        split(document, (long) (document.size() * (1 - validation)));
      }
      return true;
    });
    into.flush();
    progress.on(corpus.size(), corpus.size(), documents);
  }

  /** Reads up to the limit, for which files are chosen by a hash of their names. */
  private void read(StreamedDocument.Sink sink) throws UnreadableDataException {
    List<DocumentCandidate> files = new ArrayList<>(corpus.files());
    if (limit < Long.MAX_VALUE) {
      files.sort(Comparator.comparing(DocumentCandidate::composed, DocumentCandidate.BY_HASH));
    }
    long[] left = {limit};
    corpus.read(
        files,
        document -> {
          StreamedDocument part = document.size() > left[0] ? first(document, left[0]) : document;
          left[0] -= part.size();
          return sink.accept(part) && left[0] > 0;
        });
  }

  /** The first bytes of a document, cut at the end of a line. */
  private static StreamedDocument first(StreamedDocument document, long bytes) {
    StreamedDocument.Pieces pieces =
        reader -> {
          long[] left = {bytes};
          document
              .pieces()
              .read(piece -> {
                int end = (int) Math.min(left[0], piece.length);
                while (end > 0 && end < piece.length && piece[end - 1] != '\n') {
                  end--;
                }
                left[0] -= piece.length;
                return reader.accept(Arrays.copyOf(piece, end)) && left[0] > 0;
              });
        };
    return new StreamedDocument(document.source(), document.key(), bytes, pieces);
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
