package org.estafette.algorithm.data;

import java.util.Arrays;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.estafette.algorithm.tokenizer.Tokenizer;

/**
 * A text whose shards are lists of its passages, so that no token is copied. A validation window
 * belongs to the shard of the passage in which it begins.
 */
final class RoutedText extends WindowDataset implements RoutedValidation {
  private final WindowDataset text;
  private final Passages training;
  private final Passages validation;
  private final int[] validationShards;

  /** For each shard its passages, and where each begins in the shard, with the shard's end. */
  private final int[][] passages;

  private final long[][] starts;

  RoutedText(WindowDataset text, int shards, int passage, ToIntFunction<int[]> shardOf) {
    super(text);
    this.text = text;
    this.training = training(text, passage);
    this.validation =
        new Passages(text::readValidation, text.validationTokens(), end(text), passage);
    this.validationShards = route(validation, shardOf);
    this.passages = new int[shards][];
    this.starts = new long[shards][];
    int[] routed = route(training, shardOf);
    for (int s = 0; s < shards; s++) {
      int shard = s;
      passages[s] = IntStream.range(0, routed.length).filter(i -> routed[i] == shard).toArray();
      starts[s] = new long[passages[s].length + 1];
      for (int i = 0; i < passages[s].length; i++) {
        starts[s][i + 1] = starts[s][i] + training.length(passages[s][i]);
      }
    }
  }

  @Override
  public WindowDataset source() {
    return text;
  }

  static Passages training(WindowDataset text, int passage) {
    return new Passages(
        (from, count, into, at) -> text.readTraining(0, from, count, into, at),
        text.shardTokens(0),
        end(text),
        passage);
  }

  private static int end(Dataset text) {
    return text.tokenizer().end().orElse(-1);
  }

  private static int[] route(Passages all, ToIntFunction<int[]> shardOf) {
    return IntStream.range(0, all.count()).map(i -> shardOf.applyAsInt(all.beginning(i))).toArray();
  }

  @Override
  public int shards() {
    return passages.length;
  }

  @Override
  public long shardTokens(int shard) {
    return starts[shard][passages[shard].length];
  }

  @Override
  public long validationTokens() {
    return text.validationTokens();
  }

  @Override
  public Tokenizer tokenizer() {
    return text.tokenizer();
  }

  @Override
  public double bytesPerToken() {
    return text.bytesPerToken();
  }

  @Override
  void readTraining(int shard, long from, int count, int[] into, int at) {
    int found = Arrays.binarySearch(starts[shard], from);
    int i = found >= 0 ? found : -found - 2;
    for (int done = 0; done < count; i++) {
      long within = from + done - starts[shard][i];
      int here = (int) Math.min(count - done, starts[shard][i + 1] - from - done);
      text.readTraining(0, training.start(passages[shard][i]) + within, here, into, at + done);
      done += here;
    }
  }

  @Override
  void readValidation(long from, int count, int[] into, int at) {
    text.readValidation(from, count, into, at);
  }

  @Override
  void copyTraining(int shard, long start, Batch.Tokens into, int row) {
    readTraining(shard, start, into.length(), into.inputs(), row * into.length());
    readTraining(shard, start + 1, into.length(), into.targets(), row * into.length());
  }

  @Override
  void copyValidation(long start, Batch.Tokens into, int row) {
    text.copyValidation(start, into, row);
  }

  /** The shorter end of the text follows the last window. */
  @Override
  public void fillValidation(Batch.Tokens batch, long step, int shard) {
    Arrays.fill(batch.inputs(), 0);
    Arrays.fill(batch.targets(), Batch.Tokens.PADDING);
    long windows = validationSamples();
    int at = 0;
    for (long i = step * batch.size(); i < (step + 1) * batch.size() && i <= windows; i++) {
      long start = i < windows ? validationStart(i) : windows * batch.length();
      int count = (int) Math.min(batch.length(), coveredTokens() - start);
      if (count > 0 && validationShards[validation.at(start)] == shard) {
        readValidation(start, count, batch.inputs(), at);
        readValidation(start + 1, count, batch.targets(), at);
        at += batch.length();
      }
    }
  }

  @Override
  public long coveringBatches(int batchSize) {
    return Math.ceilDiv(coveredTokens(), (long) batchSize * sequenceLength());
  }

  @Override
  public long coveredTokens() {
    return validationTokens() - 1;
  }

  @Override
  public String toString() {
    return text.toString().replace(" in 1 shard,", " in " + shards() + " shards,");
  }
}
