package org.estafette.algorithm.data;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.notice.Texts;

/**
 * Tokenized text of any size. Shards are lists of pieces of one {@link TokenArray}, so nothing is
 * copied and all workers share the tokens.
 *
 * <p>Filling a batch allocates nothing.
 */
public final class TokenDataset extends WindowDataset implements TracedData {
  private final TokenCorpus corpus;
  private final Tokenizer tokenizer;
  private final Shard[] shards;
  private final boolean inPasses;

  private TokenDataset(
      TokenCorpus corpus,
      Tokenizer tokenizer,
      int length,
      long seed,
      Shard[] shards,
      boolean inPasses) {
    super(length, seed);
    this.corpus = corpus;
    this.tokenizer = tokenizer;
    this.shards = shards;
    this.inPasses = inPasses;
  }

  /**
   * Pieces of the training text, concatenated.
   *
   * @param from where each begins in the training text
   * @param at where each begins in the shard, and the shard's end
   */
  private record Shard(long[] from, long[] at) {
    long length() {
      return at[from.length];
    }
  }

  /**
   * Partitions the training text.
   *
   * @param options its split is ignored, as the corpus is already split
   * @throws IllegalArgumentException if there is too little text
   */
  public static TokenDataset of(TokenCorpus corpus, Tokenizer tokenizer, TextOptions options) {
    return partition(corpus, tokenizer, options, false, false);
  }

  /** As {@link #of}, but iid shards are about equally large even if the text has few pieces. */
  public static TokenDataset balanced(
      TokenCorpus corpus, Tokenizer tokenizer, TextOptions options) {
    return partition(corpus, tokenizer, options, true, false);
  }

  /** As {@link #balanced}, but steps take each window of a shard once before any is repeated. */
  public static TokenDataset inPasses(
      TokenCorpus corpus, Tokenizer tokenizer, TextOptions options) {
    return partition(corpus, tokenizer, options, true, true);
  }

  private static TokenDataset partition(
      TokenCorpus corpus,
      Tokenizer tokenizer,
      TextOptions options,
      boolean balanced,
      boolean inPasses) {
    int length = options.sequenceLength();
    long wanted = corpus.training().length() / ((long) options.shards() * PIECES_PER_SHARD);
    int[] pieces = pieces(corpus, Math.max(wanted, 4L * (length + 1)));
    long[] weights = new long[pieces.length];
    long[] hashes = new long[pieces.length];
    int[] sources = new int[pieces.length];
    for (int i = 0; i < pieces.length; i++) {
      weights[i] = end(corpus, pieces, i) - corpus.blocks()[pieces[i]];
      hashes[i] = CounterRandom.key(options.seed(), corpus.keys()[pieces[i]]);
      sources[i] = corpus.sourceOf()[pieces[i]];
    }
    Optional<int[]> shardOf =
        SmallText.assign(weights, hashes, sources, corpus.sources().size(), options, balanced);
    requireValidation(corpus.validation().length());
    Shard[] shards = new Shard[options.shards()];
    for (int shard = 0; shard < shards.length; shard++) {
      shards[shard] =
          shardOf.isPresent()
              ? shard(corpus, pieces, weights, shardOf.get(), shard)
              : equalPart(corpus.training().length(), shard, shards.length);
    }
    return new TokenDataset(corpus, tokenizer, length, options.seed(), shards, inPasses);
  }

  /**
   * A dataset for validation only.
   *
   * @throws IllegalArgumentException if there is too little of it
   */
  public static TokenDataset forValidation(
      TokenCorpus corpus, Tokenizer tokenizer, int sequenceLength) {
    requireValidation(corpus.validation().length());
    Shard none = new Shard(new long[0], new long[1]);
    return new TokenDataset(corpus, tokenizer, sequenceLength, 0, new Shard[] {none}, false);
  }

  /**
   * The first block of each piece: consecutive blocks of one source, about {@code wanted} tokens in
   * total.
   */
  private static int[] pieces(TokenCorpus corpus, long wanted) {
    int[] first = new int[corpus.blocks().length];
    int count = 0;
    for (int block = 0; block < first.length; block++) {
      int last = count == 0 ? -1 : first[count - 1];
      if (last < 0
          || corpus.sourceOf()[block] != corpus.sourceOf()[last]
          || corpus.blocks()[block] - corpus.blocks()[last] >= wanted) {
        first[count++] = block;
      }
    }
    return Arrays.copyOf(first, count);
  }

  private static long end(TokenCorpus corpus, int[] pieces, int piece) {
    return piece + 1 == pieces.length
        ? corpus.training().length()
        : corpus.blocks()[pieces[piece + 1]];
  }

  private static Shard shard(
      TokenCorpus corpus, int[] pieces, long[] weights, int[] shardOf, int shard) {
    int[] own = ShardAssigner.itemsOf(shardOf, shard).toArray();
    long[] from = new long[own.length];
    long[] at = new long[own.length + 1];
    for (int i = 0; i < from.length; i++) {
      from[i] = corpus.blocks()[pieces[own[i]]];
      at[i + 1] = at[i] + weights[own[i]];
    }
    return new Shard(from, at);
  }

  private static Shard equalPart(long total, int shard, int shards) {
    long from = SmallText.start(total, shard, shards);
    long to = SmallText.start(total, shard + 1, shards);
    return new Shard(new long[] {from}, new long[] {0, to - from});
  }

  /** Whether its steps go through each shard in passes, and do not draw windows at random. */
  public boolean goesInPasses() {
    return inPasses;
  }

  @Override
  public void fill(Batch batch, int shard, long step) {
    if (inPasses) {
      fillInPasses(batch, shard, step);
    } else {
      super.fill(batch, shard, step);
    }
  }

  @Override
  public int shards() {
    return shards.length;
  }

  @Override
  public long shardTokens(int shard) {
    return shards[shard].length();
  }

  /** The text, before it was partitioned. */
  public TokenCorpus corpus() {
    return corpus;
  }

  @Override
  public List<CorpusPiece> pieces() {
    return corpus.pieces();
  }

  @Override
  public String contentDigest() {
    return corpus.digest();
  }

  @Override
  public Tokenizer tokenizer() {
    return tokenizer;
  }

  @Override
  public double bytesPerToken() {
    return (double) corpus.validationBytes() / corpus.validation().length();
  }

  @Override
  public long validationTokens() {
    return corpus.validation().length();
  }

  @Override
  void readTraining(int shard, long from, int count, int[] into, int at) {
    copy(shards[shard], from, count, into, at);
    check(into, at, count);
  }

  @Override
  void readValidation(long from, int count, int[] into, int at) {
    corpus.validation().copy(from, count, into, at);
    check(into, at, count);
  }

  @Override
  public String toString() {
    return Texts.format(
        "%,d training tokens in %d %s, %,d validation tokens%s (%s)",
        Arrays.stream(shards).mapToLong(Shard::length).sum(),
        shards.length,
        shards.length == 1 ? "shard" : "shards",
        corpus.validation().length(),
        tokenizer instanceof ByteTokenizer
            ? ""
            : Texts.format(", %.2f bytes per token", bytesPerToken()),
        tokenizer);
  }

  /** A window may span consecutive pieces. */
  private void copy(Shard shard, long start, int length, int[] into, int to) {
    int found = Arrays.binarySearch(shard.at(), start);
    int piece = found >= 0 ? found : -found - 2;
    for (int done = 0; done < length; piece++) {
      long within = start + done - shard.at()[piece];
      int here = (int) Math.min(length - done, shard.at()[piece + 1] - start - done);
      corpus.training().copy(shard.from()[piece] + within, here, into, to + done);
      done += here;
    }
  }

  /** The tokens that occur in the text. Reads all of it. */
  public BitSet usedTokens() {
    BitSet used = new BitSet();
    int[] some = new int[1 << 14];
    for (TokenArray all : List.of(corpus.training(), corpus.validation())) {
      for (long at = 0; at < all.length(); at += some.length) {
        int count = (int) Math.min(some.length, all.length() - at);
        all.copy(at, count, some, 0);
        check(some, 0, count);
        for (int i = 0; i < count; i++) {
          used.set(some[i]);
        }
      }
    }
    return used;
  }

  /** Tokens may come from users' files made with a different tokenizer. */
  private void check(int[] tokens, int from, int count) {
    int largest = 0;
    for (int i = from; i < from + count; i++) {
      largest = Math.max(largest, tokens[i]);
    }
    if (largest >= tokenizer.vocabulary()) {
      throw new IllegalArgumentException(
          Texts.format(
              "the data contains token %s (expected below %s, the vocabulary size): set"
                  + " data.tokenizer to the tokenizer that produced the data",
              largest, tokenizer.vocabulary()));
    }
  }
}
