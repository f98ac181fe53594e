package org.estafette.algorithm.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.algorithm.train.TokenNoise;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How examples, windows and their orders and transforms make batches. */
final class BatchingTest {
  private static final int CONTEXT = 32;

  /** All tokens of an example are its number. */
  private static List<Example> examples(int count) {
    List<Example> all = new ArrayList<>();
    for (int number = 0; number < count; number++) {
      int[] tokens = new int[number == 5 ? CONTEXT : 2 + number * 7 % 11];
      Arrays.fill(tokens, number);
      BitSet counted = new BitSet();
      counted.set(1, tokens.length);
      all.add(new Example(tokens, counted));
    }
    return all;
  }

  private static ExampleDataset dataset(boolean paired, DataOrder order, int shards) {
    DatasetRequest request =
        new DatasetRequest(
            Map.of(),
            shards,
            CONTEXT,
            7,
            new Partition.Iid(),
            OptionValues.none(),
            ReadProgress.NONE,
            notice -> {},
            false,
            "runs",
            new Batching(order, 16));
    return new ExampleDataset(
        new Examples(examples(50), examples(14), paired, 0, new Examples.Trace(List.of(), "", "")),
        new ByteTokenizer(),
        request);
  }

  /** The examples in each sequence of a batch. */
  private static List<List<Integer>> sequences(Batch batch) {
    Batch.Tokens tokens = (Batch.Tokens) batch;
    return IntStream.range(0, tokens.size())
        .mapToObj(row ->
            IntStream.range(row * CONTEXT, (row + 1) * CONTEXT)
                .filter(i -> tokens.targets()[i] == Batch.Tokens.END)
                .mapToObj(i -> tokens.inputs()[i])
                .toList())
        .toList();
  }

  private static List<List<Integer>> epoch(ExampleDataset data, int shard, int epoch) {
    Batch batch = data.newBatch(3);
    List<List<Integer>> all = new ArrayList<>();
    long first = data.stepsOfEpochs(shard, epoch, 3);
    for (long step = first; step < data.stepsOfEpochs(shard, epoch + 1, 3); step++) {
      data.fill(batch, shard, step);
      all.addAll(sequences(batch));
    }
    return all;
  }

  private static List<Integer> flat(List<List<Integer>> sequences) {
    return sequences.stream().flatMap(List::stream).toList();
  }

  private static List<Integer> upTo(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  @Test
  void everyEpochShouldHaveEveryExampleOnceInANewOrder() {
    ExampleDataset data = dataset(false, new ShuffledOrder(), 2);
    List<Integer> third = flat(epoch(data, 0, 2));
    assertThat(flat(epoch(data, 0, 0)))
        .containsExactlyInAnyOrderElementsOf(third)
        .isNotEqualTo(third);
    assertThat(flat(epoch(data, 0, 2))).isEqualTo(third);
    assertThat(flat(List.of(third, flat(epoch(data, 1, 2)))))
        .containsExactlyInAnyOrderElementsOf(upTo(50));
  }

  @Test
  void onlyAnExampleOnItsOwnShouldExceedThePack() {
    List<Example> all = examples(50);
    assertThat(epoch(dataset(false, new ShuffledOrder(), 1), 0, 0))
        .contains(List.of(5))
        .anyMatch(pack -> pack.size() > 1)
        .allMatch(pack ->
            pack.size() == 1 || pack.stream().mapToInt(i -> all.get(i).length()).sum() <= 16);
  }

  @Test
  void rejectedAnswersShouldFollowTheirChosenOnesInTheNextSequence() {
    List<List<Integer>> all = epoch(dataset(true, new ShuffledOrder(), 1), 0, 0);
    assertThat(flat(all)).containsExactlyInAnyOrderElementsOf(upTo(50));
    for (int row = 0; row < all.size(); row += 2) {
      assertThat(all.get(row)).allMatch(chosen -> chosen % 2 == 0);
      assertThat(all.get(row + 1)).isEqualTo(all.get(row).stream().map(i -> i + 1).toList());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void validationShouldHaveEveryExampleOnce(boolean paired) {
    ExampleDataset data = dataset(paired, new ShuffledOrder(), 1);
    Batch batch = data.newBatch(5);
    List<Integer> seen = new ArrayList<>();
    for (long step = 0; step < data.validationBatches(batch.size()); step++) {
      data.fillValidation(batch, step);
      seen.addAll(flat(sequences(batch)));
    }
    assertThat(seen).containsExactlyInAnyOrderElementsOf(upTo(14));
  }

  @Test
  void ordersShouldDecideWhichExamplesComeFirst() {
    assertThat(flat(epoch(dataset(false, new StoredOrder(), 1), 0, 1))).isEqualTo(upTo(50));
    List<Example> all = examples(50);
    ExampleDataset data = dataset(false, new ShortFirstOrder(), 1);
    assertThat(flat(epoch(data, 0, 0)))
        .hasSize(50)
        .isSortedAccordingTo(Comparator.comparingInt(i -> all.get(i).length()));
    assertThat(epoch(data, 0, 1)).isEqualTo(epoch(dataset(false, new ShuffledOrder(), 1), 0, 1));
  }

  @Test
  void anEpochOfTextShouldHaveEveryWindowOnceAndReachTheEnd() {
    WindowDataset text =
        new WindowDataset(8, 1) {
          @Override
          void readTraining(int shard, long from, int count, int[] into, int at) {}

          @Override
          void readValidation(long from, int count, int[] into, int at) {}

          @Override
          public long validationTokens() {
            return 2;
          }

          @Override
          void copyTraining(int shard, long start, Batch.Tokens into, int row) {
            into.inputs()[row * 8] = (int) start;
          }

          @Override
          void copyValidation(long start, Batch.Tokens into, int row) {}

          @Override
          public int shards() {
            return 1;
          }

          @Override
          public long shardTokens(int shard) {
            return 44;
          }
        };
    OrderedBatches batches = new OrderedBatches(text, new ShuffledOrder(), 1);
    Batch.Tokens batch = Batch.Tokens.of(2, 8);
    List<Integer> starts = new ArrayList<>();
    for (long step = 0; step < batches.stepsOfEpochs(0, 1, 2); step++) {
      batches.fill(batch, 0, step);
      starts.addAll(List.of(batch.inputs()[0], batch.inputs()[8]));
    }
    assertThat(starts).containsExactlyInAnyOrder(0, 8, 16, 24, 32, 35);
  }

  @Test
  void tokenNoiseShouldChangeItsShareOfTheInputsAndNothingElse() {
    TokenNoise.Provider provider = new TokenNoise.Provider();
    DataTransform noise =
        provider.create(
            dataset(false, new ShuffledOrder(), 1),
            OptionValues.of(provider.methodInfo().options(), Map.of("token-noise.share", 0.2)));
    Batch.Tokens batch = Batch.Tokens.of(1, 2000);
    Arrays.setAll(batch.inputs(), i -> i);
    Arrays.fill(batch.targets(), 1000, 2000, Batch.Tokens.PADDING);
    int[] targets = batch.targets().clone();
    noise.apply(batch, 3, null, null);
    assertThat(batch.targets()).isEqualTo(targets);
    assertThat(IntStream.range(0, 2000).filter(i -> batch.inputs()[i] != i))
        .hasSizeBetween(160, 240)
        .allMatch(i -> i < 1000 && batch.inputs()[i] < 1000);
  }
}
