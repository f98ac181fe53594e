package org.estafette.format.data.corpus;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.data.file.CsvForm;
import org.estafette.format.data.file.TextDecoder;
import org.estafette.format.data.folder.FileOptions;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.notice.Notice;

/** Reads all texts at a path for uses other than training a model, such as making a tokenizer. */
public final class TextReader {
  private static final int BATCH = 1 << 23;

  private TextReader() {}

  /**
   * Reads files, folders and zips in all formats that training accepts, except token files. Of a
   * data set it reads the training files.
   *
   * @param field the record field that holds the text
   * @param reader receives pieces of texts; called by several threads
   * @return notices for the user about the data, one sentence each
   * @throws IOException if the data cannot be read
   */
  public static List<Notice> read(
      Path path, String field, ReadProgress progress, Consumer<String> reader) throws IOException {
    FileOptions options =
        new FileOptions(field, TextDecoder.AUTO, Set.of(), true, CsvForm.Rules.BY_ROWS, true);
    try (TextFiles files = TextFiles.open(path, options, SplitUse.TRAINING)) {
      CorpusStream corpus = files.main();
      List<byte[]> batch = new ArrayList<>();
      long[] bytes = {0};
      int[] documents = {0};
      corpus.read(document -> {
        documents[0]++;
        document
            .pieces()
            .read(piece -> {
              batch.add(piece);
              bytes[0] += piece.length;
              if (bytes[0] > BATCH) {
                flush(batch, reader);
                bytes[0] = 0;
                progress.on(corpus.read(), corpus.size() + 1, documents[0]);
              }
              return true;
            });
        return true;
      });
      flush(batch, reader);
      progress.on(corpus.size(), corpus.size(), documents[0]);
      return Stream.concat(files.notices().stream(), corpus.notices().stream()).toList();
    }
  }

  private static void flush(List<byte[]> batch, Consumer<String> reader) {
    batch.parallelStream()
        .forEach(piece -> reader.accept(new String(piece, StandardCharsets.UTF_8)));
    batch.clear();
  }
}
