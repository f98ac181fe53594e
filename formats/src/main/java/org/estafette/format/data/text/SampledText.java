package org.estafette.format.data.text;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.corpus.CorpusStream;
import org.estafette.format.data.corpus.DocumentChunk;
import org.estafette.format.data.corpus.TextPart;
import org.estafette.format.data.corpus.TextSources;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.token.TokenSink;
import org.estafette.format.data.token.TokenTrace;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** Reads, divides and tokenizes the plain text of a run. */
final class SampledText {
  /** A zip is slow to read, so up to this much of its text is kept for the second reading. */
  private static final long KEPT_BYTES = 1 << 25;

  /** What an object costs the heap beside its text. */
  private static final int CHUNK_OVERHEAD = 80;

  private final CorpusStream corpus;
  private final ReadProgress progress;
  private @Nullable List<DocumentChunk> kept;
  private long room;
  private int documents;
  private long bytesUsed;

  private SampledText(CorpusStream corpus, ReadProgress progress) {
    this.corpus = corpus;
    this.progress = progress;
  }

  /**
   * Stores the tokens of all files. Their {@linkplain TextSources#sample sample} must have been
   * drawn.
   *
   * @param share for validation, unless there are files for that
   * @param limit of the bytes of text at each path
   */
  static TokenTrace tokenize(
      TextSources texts,
      double share,
      long limit,
      Tokenizer tokenizer,
      ReadProgress progress,
      Consumer<Notice> notices,
      TokenSink into)
      throws IOException {
    TokenTracer tracer = new TokenTracer();
    for (TextSources.Part part : texts.parts(share)) {
      CorpusStream corpus = part.corpus();
      CorpusTokenizer tokens =
          new CorpusTokenizer(
              new DocumentEncoder(tokenizer, false),
              (some, of) -> {
                tracer.add(corpus.location(of.origin().file()), some, of.training());
                into.add(some, of);
              });
      try {
        new SampledText(corpus, progress)
            .divide(part.validation(), limit, tracer::read, tokens::add, notices);
        tokens.flush();
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
    }
    return tracer.finish();
  }

  private void divide(
      double share,
      long limit,
      Consumer<Path> files,
      Consumer<TextPart> parts,
      Consumer<Notice> notices)
      throws UnreadableDataException {
    boolean undivided = limit == Long.MAX_VALUE && (share == 0 || share == 1);
    boolean keeps = !undivided && corpus.isZip() && corpus.sampledSize() <= KEPT_BYTES;
    room = keeps ? 2 * KEPT_BYTES : -1;
    TextSample sample = undivided ? null : TextSample.of(this::read, share, limit);
    read(chunk -> {
      files.accept(corpus.location(chunk.file()));
      if (sample == null) {
        parts.accept(chunk.asPart(0, chunk.text().length, share == 0));
      } else {
        sample.divide(chunk, parts.andThen(part -> bytesUsed += part.text().length));
      }
    });
    progress.on(corpus.size(), corpus.size(), documents);
    corpus.notices().forEach(notices);
    if (documents == 0) {
      throw corpus.withoutText();
    }
    if (sample != null && (sample.bytes() > limit || corpus.unsampledSize() > 0)) {
      notices.accept(
          Notice.plain(
              Texts.format(
                  "read only %,d of %,d bytes, from all parts, limited by data.max-bytes",
                  bytesUsed, sample.bytes() + corpus.unsampledSize())));
    }
  }

  private void read(DocumentChunk.Sink sink) throws UnreadableDataException {
    if (kept != null) {
      for (DocumentChunk chunk : kept) {
        sink.accept(chunk);
      }
      return;
    }
    List<DocumentChunk> all = new ArrayList<>();
    documents = 0;
    progress.on(0, corpus.size() + 1, 0);
    DocumentSplitter.read(
        corpus,
        chunk -> {
          documents += chunk.last() ? 1 : 0;
          room -= chunk.text().length + CHUNK_OVERHEAD;
          if (room >= 0) {
            all.add(chunk);
          } else {
            all.clear();
          }
          sink.accept(chunk);
          corpus.report(progress, documents);
        });
    kept = room >= 0 ? all : null;
  }
}
