package org.estafette.algorithm.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenDatasetTest {
  private static final int T = 8;
  private static final int BLOCK = 50;

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 4})
  void tokensOfAnyWidthShouldBeReadBackUnchanged(int width) {
    int[] tokens = IntStream.range(0, 200).toArray();
    TokenArray array = array(tokens, width, 3, 70, 71, 200);
    int[] read = new int[202];
    array.copy(0, 200, read, 1);
    assertThat(Arrays.copyOfRange(read, 1, 201)).isEqualTo(tokens);
    array.copy(69, 3, read, 0);
    assertThat(read).startsWith(69, 70, 71, 2);
    assertThat(array.length()).isEqualTo(200);
  }

  @Test
  void eachShardShouldTrainOnExactlyItsOwnPieces() {
    int blocks = 200;
    int[] tokens = IntStream.range(0, blocks * BLOCK).toArray();
    TokenDataset dataset =
        TokenDataset.of(
            corpus(tokens, 4),
            many(tokens.length),
            new TextOptions(T, 3, new Partition.Iid(), TextSplit.AUTO, 0.1, 5));
    Batch.Tokens batch = (Batch.Tokens) dataset.newBatch(16);
    List<Set<Integer>> seen = new ArrayList<>();
    for (int shard = 0; shard < 3; shard++) {
      Set<Integer> own = new HashSet<>();
      for (int step = 0; step < 2000; step++) {
        dataset.fill(batch, shard, step);
        Arrays.stream(batch.inputs()).forEach(own::add);
        assertSuccessors(batch);
      }
      assertThat(own).hasSizeGreaterThan((int) dataset.shardTokens(shard) - T);
      assertThat(seen).allMatch(other -> Collections.disjoint(other, own));
      seen.add(own);
    }
    assertThat(dataset.shardTokens(0) + dataset.shardTokens(1) + dataset.shardTokens(2))
        .isEqualTo(tokens.length);
  }

  /** Each target is its input plus one, except where a piece ends. */
  private static void assertSuccessors(Batch.Tokens batch) {
    boolean right = true;
    for (int i = 0; i < batch.inputs().length; i++) {
      right &= i % T == T - 1 || batch.targets()[i] == batch.inputs()[i + 1];
      boolean ends = batch.inputs()[i] % BLOCK == BLOCK - 1;
      right &= ends || batch.targets()[i] == batch.inputs()[i] + 1;
    }
    assertThat(right).isTrue();
  }

  @Test
  void validationShouldCoverAllWindows() {
    int[] tokens = IntStream.range(0, 10 * BLOCK).toArray();
    TokenDataset dataset = TokenDataset.forValidation(corpus(tokens, 2), many(tokens.length), T);
    Batch.Tokens batch = (Batch.Tokens) dataset.newBatch(1);
    Set<Integer> seen = new HashSet<>();
    for (long step = 0; step < dataset.validationBatches(1); step++) {
      dataset.fillValidation(batch, step);
      Arrays.stream(batch.inputs()).forEach(seen::add);
    }
    assertThat(seen).hasSize((tokens.length - 1) / T * T);
    assertThat(dataset.bytesPerToken()).isEqualTo(3);
  }

  @Test
  void tokensOutsideTheVocabularyShouldBeRefused() {
    int[] tokens = IntStream.range(0, 10 * BLOCK).toArray();
    TokenDataset dataset =
        TokenDataset.of(
            corpus(tokens, 2),
            new ByteTokenizer(),
            new TextOptions(T, 1, new Partition.Iid(), TextSplit.AUTO, 0.1, 5));
    assertThatThrownBy(() -> dataset.fill(dataset.newBatch(64), 0, 0))
        .hasMessageContaining("expected below 256")
        .hasMessageContaining("data.tokenizer");
  }

  private static TokenCorpus corpus(int[] tokens, int width) {
    int blocks = tokens.length / BLOCK;
    TokenArray array = array(tokens, width, 0, tokens.length);
    return new TokenCorpus(
        array,
        IntStream.range(0, blocks).mapToLong(i -> (long) i * BLOCK).toArray(),
        IntStream.range(0, blocks).mapToLong(i -> i * 7919L).toArray(),
        new int[blocks],
        List.of("all"),
        array,
        3L * tokens.length,
        List.of(),
        "");
  }

  private static TokenArray array(int[] tokens, int width, int... cuts) {
    byte[] bytes = new byte[tokens.length * width];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (tokens[i / width] >>> 8 * (i % width));
    }
    List<MemorySegment> parts = new ArrayList<>();
    int from = 0;
    for (int cut : cuts) {
      parts.add(MemorySegment.ofArray(Arrays.copyOfRange(bytes, from * width, cut * width)));
      from = cut;
    }
    return new TokenArray(parts, width);
  }

  private static Tokenizer many(int vocabulary) {
    return new Numbers(vocabulary);
  }

  /** A tokenizer whose tokens are only counted. */
  private record Numbers(int vocabulary) implements Tokenizer {
    @Override
    public int[] encode(String text) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String decode(int... tokens) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int[] beginning() {
      return new int[0];
    }

    @Override
    public OptionalInt end() {
      return OptionalInt.empty();
    }

    @Override
    public Set<Integer> stops() {
      return Set.of();
    }

    @Override
    public Map<String, byte[]> files() {
      return Map.of();
    }
  }
}
