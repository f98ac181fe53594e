package org.estafette.algorithm.data;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apiguardian.api.API;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.notice.Texts;

/**
 * Text as byte tokens. A shard is one byte array: documents concatenated, each followed by {@link
 * #SEPARATOR}.
 *
 * <p>Filling a batch allocates nothing.
 */
@API(status = API.Status.STABLE)
public final class TextDataset extends WindowDataset {

  /**
   * Ends a document. The zero byte occurs in no text, so a model learns it as "the end" and
   * generation may stop at it.
   */
  public static final byte SEPARATOR = 0;

  private final byte[][] shards;
  private final byte[] validation;

  private TextDataset(TextOptions options, byte[][] shards, byte[] validation) {
    super(options.sequenceLength(), options.seed());
    this.shards = shards;
    this.validation = validation;
  }

  /**
   * Splits and partitions a corpus. Its bytes are copied into the shards and not kept.
   *
   * @throws IllegalArgumentException if there is too little text, or too much for one array
   */
  public static TextDataset of(Corpus corpus, TextOptions options) {
    return partition(corpus, options, false);
  }

  /** As {@link #of}, but iid shards are about equally large even if the text has few pieces. */
  public static TextDataset balanced(Corpus corpus, TextOptions options) {
    return partition(corpus, options, true);
  }

  /** A dataset with the {@link #texts} of another. */
  public static TextDataset ofTexts(List<byte[]> texts, TextOptions options) {
    return new TextDataset(
        options, texts.subList(0, texts.size() - 1).toArray(byte[][]::new), texts.getLast());
  }

  /** The bytes of each shard, and then those for validation. They must not be changed. */
  public List<byte[]> texts() {
    List<byte[]> texts = new ArrayList<>(List.of(shards));
    texts.add(validation);
    return texts;
  }

  private static TextDataset partition(Corpus corpus, TextOptions options, boolean balanced) {
    TextSplit split = options.split().resolve(corpus.documents());
    int pieceSize = pieceSize(corpus, options);
    List<TextChunk> training = new ArrayList<>();
    List<TextChunk> kept = new ArrayList<>();
    for (Document document : corpus.documents()) {
      int end = trainingEnd(document, split, options.validationFraction());
      TextChunk.cut(document, 0, end, pieceSize, training);
      TextChunk.cut(document, end, document.size(), Integer.MAX_VALUE / 2, kept);
    }
    byte[] validation = TextChunk.join(kept, SEPARATOR);
    Optional<int[]> shardOf = assign(training, options, balanced);
    requireValidation(validation.length);
    byte[][] shards = new byte[options.shards()][];
    for (int shard = 0; shard < shards.length; shard++) {
      List<TextChunk> own =
          shardOf.isPresent()
              ? assigned(training, shardOf.get(), shard)
              : equalPart(training, shard, shards.length);
      shards[shard] = TextChunk.join(own, SEPARATOR);
    }
    return new TextDataset(options, shards, validation);
  }

  @Override
  public long validationTokens() {
    return validation.length;
  }

  @Override
  public int shards() {
    return shards.length;
  }

  @Override
  public long shardTokens(int shard) {
    return shards[shard].length;
  }

  @Override
  void readTraining(int shard, long from, int count, int[] into, int at) {
    read(shards[shard], (int) from, count, into, at);
  }

  @Override
  void readValidation(long from, int count, int[] into, int at) {
    read(validation, (int) from, count, into, at);
  }

  private static void read(byte[] text, int from, int count, int[] into, int at) {
    for (int i = 0; i < count; i++) {
      into[at + i] = text[from + i] & 0xFF;
    }
  }

  @Override
  public String toString() {
    return Texts.format(
        "%,d training tokens in %d %s, %,d validation tokens (bytes)",
        Arrays.stream(shards).mapToLong(shard -> shard.length).sum(),
        shards.length,
        shards.length == 1 ? "shard" : "shards",
        validation.length);
  }

  private static int trainingEnd(Document document, TextSplit split, double fraction) {
    int size = document.size();
    if (split == TextSplit.BY_DOCUMENT) {
      return TextSplit.isValidation(document.key(), fraction) ? 0 : size;
    }
    return TextChunk.lineStart(document.bytes(), (int) (size * (1 - fraction)), size);
  }

  private static int pieceSize(Corpus corpus, TextOptions options) {
    long wanted = corpus.size() / ((long) options.shards() * PIECES_PER_SHARD);
    return (int) Math.clamp(wanted, 4L * (options.sequenceLength() + 1), 1 << 30);
  }

  private static Optional<int[]> assign(
      List<TextChunk> pieces, TextOptions options, boolean balanced) {
    Map<String, Integer> sourceIds = new LinkedHashMap<>();
    long[] weights = new long[pieces.size()];
    long[] hashes = new long[pieces.size()];
    int[] sources = new int[pieces.size()];
    for (int i = 0; i < weights.length; i++) {
      TextChunk piece = pieces.get(i);
      weights[i] = piece.size();
      hashes[i] = CounterRandom.key(options.seed(), piece.document().key(), piece.from());
      String source = piece.document().source();
      sources[i] = sourceIds.computeIfAbsent(source, s -> sourceIds.size());
    }
    return SmallText.assign(weights, hashes, sources, sourceIds.size(), options, balanced);
  }

  private static List<TextChunk> assigned(List<TextChunk> pieces, int[] shardOf, int shard) {
    return ShardAssigner.itemsOf(shardOf, shard).mapToObj(pieces::get).toList();
  }

  private static List<TextChunk> equalPart(List<TextChunk> pieces, int shard, int shards) {
    long total = pieces.stream().mapToLong(TextChunk::size).sum();
    long begin = SmallText.start(total, shard, shards);
    long end = SmallText.start(total, shard + 1, shards);
    List<TextChunk> own = new ArrayList<>();
    long at = 0;
    for (TextChunk piece : pieces) {
      int from = piece.from() + Math.clamp(begin - at, 0, piece.size());
      int to = piece.from() + Math.clamp(end - at, 0, piece.size());
      if (from < to) {
        own.add(new TextChunk(piece.document(), from, to, piece.last() && to == piece.to()));
      }
      at += piece.size();
    }
    return own;
  }
}
