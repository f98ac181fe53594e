package org.estafette.algorithm.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.StreamPosition.Span;
import org.estafette.algorithm.ledger.Choice;
import org.estafette.algorithm.ledger.SampleLedger;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A source is named by its number of blocks, and each token says where it lies. */
final class StreamedTextTest {
  private static final int LENGTH = 4;

  /** How often each window of each source was taken, by its first token. */
  private final Map<Integer, Map<Integer, Integer>> uses = new HashMap<>();

  private final List<Integer> firstTokens = new ArrayList<>();
  private StreamPosition saved = StreamPosition.START;
  private long done;

  private static long windowsOf(int block) {
    return 24 + 4 * (block % 3);
  }

  private record Corpus(List<Integer> sizes, IntPredicate counted)
      implements CorpusBlocks, TracedData {
    @Override
    public List<Source> sources() {
      return IntStream.range(0, sizes.size())
          .mapToObj(i ->
              new Source(
                  identity(i),
                  counted.test(i)
                      ? IntStream.range(0, sizes.get(i)).mapToLong(b -> tokens(i, b)).toArray()
                      : estimates(i),
                  counted.test(i),
                  9,
                  9))
          .toList();
    }

    @Override
    public long[] estimates(int source) {
      return IntStream.range(0, sizes.get(source))
          .mapToLong(block -> block == 0 ? tokens(source, 0) : 28 * LENGTH)
          .toArray();
    }

    @Override
    public String identity(int source) {
      return "s" + sizes.get(source);
    }

    @Override
    public long tokens(int source, int block) {
      return windowsOf(block) * LENGTH + 1;
    }

    @Override
    public void read(int source, int block, long from, int count, int[] into, int at) {
      for (int i = 0; i < count; i++) {
        into[at + i] = sizes.get(source) << 16 | block << 8 | (int) (from + i);
      }
    }

    /** Only the largest source has chains, of six blocks. */
    @Override
    public boolean continues(int source, int block) {
      return sizes.get(source) == 50 && block > 1 && block % 6 != 1;
    }

    @Override
    public void expect(int source, int block) {}

    @Override
    public void finished(int source, int block) {}

    @Override
    public void fellShort(int source, int tokens) {
      throw new AssertionError("no block is below the margin of its estimate");
    }

    @Override
    public List<CorpusPiece> pieces() {
      return List.of();
    }

    @Override
    public String contentDigest() {
      return "";
    }
  }

  private static StreamedText open(
      List<Integer> sizes, List<Double> weights, int length, long seed, StreamPosition at) {
    Corpus corpus = new Corpus(sizes, at::needsCount);
    return new StreamedText(corpus, new ByteTokenizer(), corpus, weights, length, seed, at);
  }

  /** Resumes with these settings, and has some workers take so many samples. */
  private void train(
      List<Integer> sizes, List<Double> weights, int length, long seed, int workers, int samples) {
    StreamPosition position =
        open(sizes, weights, length, seed, StreamPosition.START)
            .mixture()
            .goingOnFrom(StreamPosition.parse(saved.encode()), done, done + samples);
    StreamedText text = open(sizes, weights, length, seed, position);
    SampleLedger ledger =
        new SampleLedger(
            new ShardChoice.InStretches(
                text.mixture().stepsOfLongestPass(1),
                text.mixture().endsOfPasses(1),
                text.mixture().entries(1)),
            1,
            1);
    ledger.restore(done, List.of());
    Random random = new Random(done);
    Batch.Tokens batch = Batch.Tokens.of(1, length);
    List<Span> trained = new ArrayList<>();
    for (long end = done + samples; done < end; ) {
      Work work = Work.whole((int) Math.min(end - done, 1 + random.nextInt(9)));
      Samples round = ledger.take(random.nextInt(workers), 0, work, new Choice(end, true, false));
      for (int i = 0; i < round.count(); i++) {
        text.fill(batch, 0, round.first() + i);
        int token = batch.inputs()[0];
        firstTokens.add(token);
        uses.computeIfAbsent(token >> 16, _ -> new HashMap<>()).merge(token, 1, Integer::sum);
      }
      trained.add(new Span(round.first(), round.first() + round.count()));
      done += round.count();
    }
    saved = text.mixture().positionAfter(trained);
  }

  static IntStream seeds() {
    return IntStream.range(0, 40);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aSourceShouldRepeatOnlyWhenItHasRunOutWhateverAResumeChanges(int seed) {
    Random random = new Random(seed);
    for (int resume = 0; resume < 8; resume++) {
      List<Integer> sizes = new ArrayList<>(List.of(9, 20, 50));
      Collections.shuffle(sizes, random);
      sizes = sizes.subList(0, 1 + random.nextInt(3));
      List<Double> weights =
          random.nextInt(4) == 0
              ? List.of()
              : sizes.stream().map(_ -> 1.0 + random.nextInt(5)).toList();
      train(
          sizes,
          weights,
          LENGTH,
          random.nextInt(2),
          1 + random.nextInt(5),
          1 + random.nextInt(600));
      uses.forEach((blocks, times) -> {
        long all = IntStream.range(0, blocks).mapToLong(StreamedTextTest::windowsOf).sum();
        int fewest = times.size() < all ? 0 : Collections.min(times.values());
        assertThat(Collections.max(times.values())).isLessThanOrEqualTo(fewest + 1);
      });
    }
  }

  @Test
  void onlyASourceThatRunsOutShouldBeCounted() {
    StreamPosition position =
        open(List.of(9, 50), List.of(1.0, 1.0), LENGTH, 1, StreamPosition.START)
            .mixture()
            .goingOnFrom(StreamPosition.START, 0, 600);
    assertThat(position.needsCount(0)).isTrue();
    assertThat(position.needsCount(1)).isFalse();
  }

  @Test
  void aFurtherWorkerShouldBeginWhereAChainOfBlocksDoes() {
    train(List.of(9, 50), List.of(1.0, 9.0), LENGTH, 1, 4, 90);
    List<Integer> blocks =
        firstTokens.stream().filter(token -> token >> 16 == 50).map(t -> t >> 8 & 255).toList();
    assertThat(blocks.stream().distinct())
        .hasSizeGreaterThan(3)
        .allMatch(block -> block == 0 || block % 6 == 1 || blocks.contains(block - 1));
  }

  @Test
  void aSourceWithAnotherFirstBlockShouldKeepItsPosition() {
    train(List.of(50), List.of(), LENGTH, 1, 2, 600);
    saved = StreamPosition.parse(saved.encode().replace("s50:", "s50.other:"));
    train(List.of(50), List.of(), LENGTH, 1, 2, 500);
    assertThat(firstTokens).doesNotHaveDuplicates();
  }

  @Test
  void aLongerContextShouldGoOnWithOtherBlocks() {
    train(List.of(50), List.of(), LENGTH, 1, 3, 400);
    List<Integer> blocks = firstTokens.stream().map(token -> token >> 8).toList();
    firstTokens.clear();
    train(List.of(50), List.of(), 2 * LENGTH, 1, 3, 200);
    assertThat(firstTokens).doesNotHaveDuplicates().noneMatch(token -> blocks.contains(token >> 8));
  }

  @Test
  void anotherSeedShouldGoOnWithOtherText() {
    train(List.of(50), List.of(), LENGTH, 1, 1, 100);
    StreamPosition checkpoint = saved;
    train(List.of(50), List.of(), LENGTH, 1, 1, 20);
    saved = checkpoint;
    train(List.of(50), List.of(), LENGTH, 2, 1, 20);
    assertThat(firstTokens).doesNotHaveDuplicates();
  }

  @Test
  void aDamagedPositionShouldBeRefused() {
    assertThatThrownBy(() -> StreamPosition.parse("5 a:1:4:counted:0:9-3"))
        .hasMessageContaining("data.position is damaged");
  }
}
