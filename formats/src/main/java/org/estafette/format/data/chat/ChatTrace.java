package org.estafette.format.data.chat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.estafette.algorithm.data.CorpusPiece;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.Examples;
import org.estafette.format.chat.HeldOutExamples.Row;
import org.estafette.format.chat.Question;
import org.estafette.format.data.corpus.CorpusStream;
import org.estafette.format.data.corpus.FileTally;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.platform.Sha256;
import org.jspecify.annotations.Nullable;

/** Notes which file each record of chats comes from, and describes the examples by content. */
final class ChatTrace {

  private final Map<Path, FileTally> files = new LinkedHashMap<>();
  private final IdentityHashMap<Row, FileTally> sources = new IdentityHashMap<>();
  private @Nullable CorpusStream corpus;
  private int index;
  private String label = "";
  private @Nullable FileTally source;

  /**
   * Notes a record, and returns it. Records must come in the order of their files.
   *
   * @param place the record's file and position
   */
  Row add(CorpusStream from, String place, Row row) {
    if (!from.equals(corpus)) {
      corpus = from;
      index = 0;
      source = null;
    }
    while (source == null || !place.startsWith(label)) {
      DocumentCandidate next = from.files().get(index++);
      label = from.label(next) + ", ";
      Path path = Files.isDirectory(from.path()) ? from.path().resolve(next.name()) : from.path();
      source = files.computeIfAbsent(path, FileTally::new);
    }
    sources.put(row, source);
    return row;
  }

  /** Describes the records once they are split. */
  Examples.Trace of(List<Row> training, List<Row> validation) {
    training.forEach(row -> sourceOf(row).add(tokens(row), true));
    validation.forEach(row -> sourceOf(row).add(tokens(row), false));
    List<CorpusPiece> pieces =
        files.values().stream()
            .map(FileTally::piece)
            .filter(piece -> piece.trainingTokens() + piece.validationTokens() > 0)
            .toList();
    String trained = digest("", training);
    return new Examples.Trace(pieces, digest(trained, validation), trained);
  }

  private FileTally sourceOf(Row row) {
    return Objects.requireNonNull(sources.get(row));
  }

  private static long tokens(Row row) {
    return row.examples().stream().mapToLong(Example::length).sum();
  }

  private static String digest(String before, List<Row> rows) {
    MessageDigest sha = Sha256.start();
    add(sha, before);
    for (Row row : rows) {
      for (Example example : row.examples()) {
        ByteBuffer tokens = ByteBuffer.allocate(Integer.BYTES * (1 + example.length()));
        tokens.putInt(example.length());
        for (int i = 0; i < example.length(); i++) {
          tokens.putInt(example.counts(i) ? example.token(i) : ~example.token(i));
        }
        sha.update(tokens.array());
        if (example.origin() instanceof Question problem) {
          // A reward gets all this, also where the example is cut.
          add(
              sha,
              List.of(
                  Arrays.toString(problem.answer()),
                  problem.asked(),
                  problem.calls(),
                  problem.tools(),
                  problem.alternatives(),
                  problem.array(),
                  problem.columns()));
        }
      }
    }
    return HexFormat.of().formatHex(sha.digest());
  }

  /** The order of fields is only a matter of form, and a missing field is one that is null. */
  private static void add(MessageDigest sha, @Nullable Object value) {
    switch (value) {
      case null -> mark(sha, '0', "");
      case Map<?, ?> map -> {
        Map<String, Object> sorted = new TreeMap<>();
        map.forEach((key, each) -> sorted.compute(String.valueOf(key), (_, _) -> each));
        mark(sha, '{', String.valueOf(sorted.size()));
        sorted.forEach((key, each) -> {
          add(sha, key);
          add(sha, each);
        });
      }
      case List<?> list -> {
        mark(sha, '[', String.valueOf(list.size()));
        list.forEach(each -> add(sha, each));
      }
      case byte[] bytes -> mark(sha, 'b', HexFormat.of().formatHex(bytes));
      case String text -> mark(sha, '"', text);
      default -> mark(sha, '=', value.toString());
    }
  }

  private static void mark(MessageDigest sha, char kind, String text) {
    sha.update((kind + (text.length() + ":") + text).getBytes(StandardCharsets.UTF_8));
  }
}
