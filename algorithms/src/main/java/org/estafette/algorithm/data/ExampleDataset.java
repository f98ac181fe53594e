package org.estafette.algorithm.data;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * Whole examples, such as chats, packed into sequences with the marks of {@link Batch.Tokens}. An
 * epoch has every example of a shard once, and the validation batches have every held-out example
 * once. Sequences of padding fill up the last batch of both.
 *
 * <p>A batch of preferences has two sequences for each of its size: sequence 2r packs chosen
 * answers, and sequence 2r + 1 the rejected ones in the same order.
 */
public final class ExampleDataset
    implements CountedValidation, CountedEpochs, RoutedValidation, TracedData {
  private static final long PARTITION_KEY = CounterRandom.key("dealing of examples");

  private final Examples examples;
  private final Tokenizer tokenizer;
  private final int length;
  private final int sides;
  private final PackedShard[] shards;
  private final long[] shardTokens;
  private final Packs validation;
  private final double bytesPerToken;
  private final DatasetRequest request;

  /** Tokens up to which a sequence is filled. */
  private final int limit;

  /** Tokens of the longest example. */
  private final int longest;

  /** The shard of each held-out sample; 0 unless they were routed. */
  private final int[] validationShards;

  /**
   * Assigns the training examples to shards.
   *
   * @throws IllegalArgumentException if an example is longer than the context, a shard would be
   *     empty, or the partition needs sources
   */
  public ExampleDataset(Examples examples, Tokenizer tokenizer, DatasetRequest request) {
    this.examples = examples;
    this.tokenizer = tokenizer;
    this.length = request.sequenceLength();
    this.sides = examples.paired() ? 2 : 1;
    this.longest = Math.max(longest(examples.training()), longest(examples.validation()));
    Require.argument(
        longest <= length,
        "an example has %s tokens (expected at most model.context=%s)",
        longest,
        length);
    int wanted = request.batching().packTokens();
    this.request = request;
    this.limit = wanted == 0 ? length : Math.min(wanted, length);
    this.shards = new PackedShard[examples.training().isEmpty() ? 0 : request.shards()];
    this.shardTokens = new long[Math.max(1, shards.length)];
    if (shards.length > 0) {
      fillShards(deal());
    }
    // Shuffled, so that the first few batches are a sample of the whole.
    int[] heldOut = new int[examples.validation().size() / sides];
    Arrays.setAll(heldOut, position -> RowShards.validationRow(heldOut.length, position));
    this.validation = new Packs(examples.validation(), sides, heldOut, limit);
    this.validationShards = new int[heldOut.length];
    this.bytesPerToken = bytesPerCountedToken(examples.validation(), tokenizer);
  }

  /** The same examples in other shards. A pair goes where its chosen answer goes. */
  ExampleDataset(ExampleDataset other, int count, ToIntFunction<Example> shardOf) {
    this.examples = other.examples;
    this.tokenizer = other.tokenizer;
    this.length = other.length;
    this.sides = other.sides;
    this.request = other.request;
    this.limit = other.limit;
    this.longest = other.longest;
    this.validation = other.validation;
    this.bytesPerToken = other.bytesPerToken;
    this.shards = new PackedShard[examples.training().isEmpty() ? 0 : count];
    this.shardTokens = new long[count];
    this.validationShards = route(examples.validation(), shardOf);
    fillShards(route(examples.training(), shardOf));
  }

  private int[] route(List<Example> all, ToIntFunction<Example> shardOf) {
    return IntStream.range(0, all.size() / sides)
        .map(sample -> shardOf.applyAsInt(all.get(sample * sides)))
        .toArray();
  }

  private static int longest(List<Example> all) {
    return all.stream().mapToInt(Example::length).max().orElse(0);
  }

  /** The shard of each training sample. */
  private int[] deal() {
    List<Example> training = examples.training();
    int count = training.size() / sides;
    Partition partition = request.partition();
    if (partition instanceof Partition.BySource
        || partition instanceof Partition.BalancedDirichlet) {
      throw new IllegalArgumentException(
          "data.partition divides the data by its sources, and examples have none (expected iid,"
              + " or dirichlet for shards of different sizes)");
    }
    Require.argument(
        count >= shards.length,
        "training examples=%d (expected at least one for each of %d shards): use more data"
            + " or fewer workers, or give the run's length with --epochs",
        count,
        shards.length);
    long[] hashes = new long[count];
    long key = CounterRandom.key(PARTITION_KEY, request.seed());
    Arrays.setAll(hashes, sample -> CounterRandom.bits(key, sample));
    return ShardAssigner.assign(
        partition, weights(), hashes, new int[count], 1, shards.length, 1, request.seed());
  }

  /** The tokens of each training sample. */
  private long[] weights() {
    long[] weights = new long[examples.training().size() / sides];
    for (int i = 0; i < weights.length * sides; i++) {
      weights[i / sides] += examples.training().get(i).length();
    }
    return weights;
  }

  private void fillShards(int[] shardOf) {
    List<Example> training = examples.training();
    long[] weights = weights();
    for (int shard = 0; shard < shards.length; shard++) {
      int[] own = ShardAssigner.itemsOf(shardOf, shard).toArray();
      long seed = CounterRandom.key(request.seed(), shard);
      shards[shard] =
          new PackedShard(training, sides, own, limit, request.batching().order(), seed);
      shardTokens[shard] = Arrays.stream(own).mapToLong(sample -> weights[sample]).sum();
    }
  }

  private static double bytesPerCountedToken(List<Example> all, Tokenizer tokenizer) {
    long bytes = 0;
    long tokens = 0;
    for (Example example : all) {
      int[] counted =
          IntStream.range(0, example.length())
              .filter(example::counts)
              .map(example::token)
              .toArray();
      bytes += tokenizer.decode(counted).getBytes(StandardCharsets.UTF_8).length;
      tokens += counted.length;
    }
    return bytes == 0 ? 1 : (double) bytes / tokens;
  }

  public Examples examples() {
    return examples;
  }

  @Override
  public List<CorpusPiece> pieces() {
    return examples.trace().pieces();
  }

  @Override
  public String contentDigest() {
    return examples.trace().contentDigest();
  }

  @Override
  public String trainingDigest() {
    return examples.trace().trainingDigest();
  }

  public int longest() {
    return longest;
  }

  /**
   * The indices of the training samples with which {@link #fill} fills a batch of that size, for
   * its packs from {@code from} to just before {@code to}.
   */
  public int[] samples(int shard, long step, int batchSize, int from, int to) {
    return shards[shard].samples(step, batchSize, from, to);
  }

  /** The most tokens that examples take of a sequence; the rest of it is always padding. */
  public int filledLength() {
    return Math.max(limit, longest);
  }

  @Override
  public int shards() {
    return shardTokens.length;
  }

  @Override
  public long shardTokens(int shard) {
    return shardTokens[shard];
  }

  @Override
  public Batch newBatch(int size) {
    return Batch.Tokens.of(size * sides, length);
  }

  @Override
  public void fill(Batch batch, int shard, long step) {
    shards[shard].fill(check(batch), step);
  }

  @Override
  public long stepsOfEpochs(int shard, double epochs, int batchSize) {
    return shards[shard].stepsOfEpochs(epochs, batchSize);
  }

  @Override
  public long stepsOfTokens(int shard, long tokens, int batchSize) {
    return shards[shard].stepsOfTokens(tokens, batchSize);
  }

  @Override
  public long tokens(int shard, long steps, int batchSize) {
    return shards[shard].tokens(steps, batchSize);
  }

  ChosenSamples chosenSamples() {
    return new ChosenSamples() {
      @Override
      public long count(int shard) {
        return shards[shard].count();
      }

      @Override
      public double perStep(int shard, int batchSize) {
        return (double) count(shard) * batchSize / stepsOfEpochs(shard, 1, 1);
      }

      @Override
      public Steps steps(int shard, long[] samples, long position) {
        Packs packs = shards[shard].packsOf(samples);
        return (batch, step) -> packs.fillEndlessly(check(batch), step * batch.size());
      }

      @Override
      public void fillWithOne(Batch batch, int shard, long sample) {
        shards[shard].packsOf(sample).fill(check(batch), 0);
      }
    };
  }

  /** Beyond the last example, there is only padding. */
  @Override
  public void fillValidation(Batch batch, long step) {
    validation.fill(check(batch), step * batch.size());
  }

  @Override
  public void fillValidation(Batch.Tokens batch, long step, int shard) {
    validation.fill(check(batch), step * batch.size(), sample -> validationShards[sample] == shard);
  }

  @Override
  public long coveringBatches(int batchSize) {
    return validationBatches(batchSize);
  }

  @Override
  public long coveredTokens() {
    return examples.validation().stream().mapToLong(Example::length).sum();
  }

  /**
   * Includes the last batch, even if padding fills it up.
   *
   * @param batchSize the sequences of a batch, its {@link Batch#size}
   */
  @Override
  public long validationBatches(int batchSize) {
    return Math.max(1, Math.ceilDiv(validationSamples(), batchSize));
  }

  @Override
  public long validationSamples() {
    return (long) validation.count() * sides;
  }

  @Override
  public Tokenizer tokenizer() {
    return tokenizer;
  }

  @Override
  public double bytesPerToken() {
    return bytesPerToken;
  }

  @Override
  public String toString() {
    boolean problems = examples.training().stream().anyMatch(each -> each.origin() != null);
    return Texts.format(
        "%,d training %s of %,d tokens, %,d for validation",
        examples.training().size() / sides,
        examples.paired() ? "pairs" : problems ? "problems" : "examples",
        Arrays.stream(shardTokens).sum(),
        examples.validation().size() / sides);
  }

  private Batch.Tokens check(Batch batch) {
    return WindowDataset.tokensOf(batch, length);
  }
}
