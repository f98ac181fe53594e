package org.estafette.format.data.token;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.commons.io.function.IOConsumer;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.data.TokenType;

/**
 * The tokens of a {@link TokenColumn} in the cache, not yet split.
 *
 * @param counts how many of them come from each file
 */
record StoredColumn(TokenArray tokens, List<Long> counts) {
  // The cache recognises its entries by these names.
  private static final String TOKENS = "training.bin";
  private static final String COUNTS = "blocks.bin";

  /** Fills an empty folder. The counts are preceded by the width of a token. */
  static void write(Path folder, int vocabulary, List<IOConsumer<TokenWriter>> files)
      throws IOException {
    int width = TokenArray.width(vocabulary);
    try (TokenWriter tokens = new TokenWriter(folder.resolve(TOKENS), width);
        TokenWriter counts = new TokenWriter(folder.resolve(COUNTS), Long.BYTES)) {
      counts.write(width);
      for (IOConsumer<TokenWriter> file : files) {
        long before = tokens.count();
        file.accept(tokens);
        counts.write(tokens.count() - before);
      }
      tokens.finish();
      counts.finish();
    }
  }

  static boolean isComplete(Path folder) throws IOException {
    if (!Files.isRegularFile(folder.resolve(TOKENS))
        || !Files.isRegularFile(folder.resolve(COUNTS))) {
      return false;
    }
    List<Long> numbers = numbers(folder);
    long count = numbers.stream().skip(1).mapToLong(Long::longValue).sum();
    return count > 0 && Files.size(folder.resolve(TOKENS)) == numbers.getFirst() * count;
  }

  static StoredColumn read(Path folder, Arena arena) throws IOException {
    List<Long> counts = new ArrayList<>(numbers(folder));
    TokenType type = TokenType.unsigned(counts.removeFirst().intValue());
    return new StoredColumn(
        TokenArray.of(TokenFolder.map(folder.resolve(TOKENS), arena), type), counts);
  }

  private static List<Long> numbers(Path folder) throws IOException {
    MemorySegment bytes = MemorySegment.ofArray(Files.readAllBytes(folder.resolve(COUNTS)));
    return LongStream.range(0, bytes.byteSize() / Long.BYTES)
        .mapToObj(i -> TokenType.signed(Long.BYTES).get(bytes, i))
        .toList();
  }
}
