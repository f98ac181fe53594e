package org.estafette.algorithm.path.modules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Documents;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.data.RoutedValidation;
import org.estafette.algorithm.data.Routing;
import org.estafette.algorithm.path.Router;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.testing.DatasetRequests;
import org.junit.jupiter.api.Test;

class RouterTest {
  private static final int OPENING = 40;
  private static final int QUESTION = 30;

  /** A chat with a common opening, whose question has the four tokens of its topic. */
  private static Example chat(int topic, SplittableRandom random) {
    int[] tokens = new int[OPENING + QUESTION + 10];
    Arrays.setAll(
        tokens,
        i ->
            i < OPENING
                ? 200 + i
                : i < OPENING + QUESTION ? 10 * topic + random.nextInt(4) : random.nextInt(200));
    BitSet counted = new BitSet();
    counted.set(OPENING + QUESTION, tokens.length);
    return new Example(tokens, counted);
  }

  private static ExampleDataset chats(int count, IntUnaryOperator topic) {
    SplittableRandom random = new SplittableRandom(1);
    List<Example> all =
        IntStream.range(0, count + 21).mapToObj(i -> chat(topic.applyAsInt(i), random)).toList();
    return new ExampleDataset(
        new Examples(
            all.subList(0, count),
            all.subList(count, all.size()),
            false,
            0,
            new Examples.Trace(List.of(), "", "")),
        new ByteTokenizer(),
        DatasetRequests.of(Map.of(), 1, 256, 1));
  }

  private static RoutedValidation routed(Dataset data, Router router) {
    return Routing.route(data, router.paths(), router.passage(), router::route);
  }

  @Test
  void eachTopicShouldGetItsOwnPathDespiteAnOpeningLongerThanThePrefix() {
    Router router = RouterFit.fit(chats(400, i -> i % 4), 4, 32, 256, 1);
    SplittableRandom random = new SplittableRandom(2);
    List<Integer> paths = new ArrayList<>();
    for (int i = 0; i < 80; i++) {
      paths.add(router.route(Documents.prompt(chat(i % 4, random))));
      assertThat(paths.getLast()).isEqualTo(paths.get(i % 4));
    }
    assertThat(paths.subList(0, 4)).containsExactlyInAnyOrder(0, 1, 2, 3);
  }

  @Test
  void noPathShouldGetMuchLessThanHalfOfAnEqualShare() {
    ExampleDataset data = chats(1000, i -> i % 50 < 3 ? 1 + i % 50 : 0);
    Dataset routed = routed(data, RouterFit.fit(data, 8, 32, 256, 1));
    long[] sizes = IntStream.range(0, 8).mapToLong(routed::shardTokens).toArray();
    assertThat(Arrays.stream(sizes).sum()).isEqualTo(data.shardTokens(0));
    assertThat(Arrays.stream(sizes)).allMatch(size -> size >= 0.45 * data.shardTokens(0) / 8);
  }

  @Test
  void documentsThatAllBeginAlikeShouldBeRefused() {
    Example same = chat(0, new SplittableRandom(1));
    Dataset data =
        new ExampleDataset(
            new Examples(
                List.of(same, same, same),
                List.of(same),
                false,
                0,
                new Examples.Trace(List.of(), "", "")),
            new ByteTokenizer(),
            DatasetRequests.of(Map.of(), 1, 256, 1));
    assertThatThrownBy(() -> routed(data, RouterFit.fit(data, 2, 32, 256, 1)))
        .hasMessageContaining("gets 0 tokens")
        .hasMessageContaining("begin differently");
    assertThatThrownBy(() -> RouterFit.fit(data, 4, 32, 256, 1))
        .hasMessageContaining("training documents=3");
  }

  @Test
  void theValidationBatchesOfAllPathsTogetherShouldBeThoseWithoutPaths() {
    ExampleDataset data = chats(400, i -> i % 4);
    Router router = RouterFit.fit(data, 4, 32, 256, 1);
    RoutedValidation routed = routed(data, router);
    Batch.Tokens batch = (Batch.Tokens) data.newBatch(2);
    for (long step = 0; step < routed.coveringBatches(2); step++) {
      int counted = 0;
      for (int path = 0; path < 4; path++) {
        routed.fillValidation(batch, step, path);
        counted += batch.counted();
        if (batch.targets()[0] != Batch.Tokens.PADDING) {
          assertThat(router.route(Arrays.copyOf(batch.inputs(), OPENING + QUESTION)))
              .isEqualTo(path);
        }
      }
      data.fillValidation(batch, step);
      assertThat(counted).isEqualTo(batch.counted());
    }
  }

  @Test
  void aSavedRouterShouldDecideAlikeAndADamagedOneBeRefused() {
    Router router = RouterFit.fit(chats(200, i -> i % 3), 4, 32, 256, 1);
    String text = router.encode();
    Router read = Router.decode(text);
    SplittableRandom random = new SplittableRandom(3);
    for (int i = 0; i < 200; i++) {
      int[] tokens = random.ints(i % 40, 0, 30).toArray();
      assertThat(read.route(tokens)).isEqualTo(router.route(tokens));
    }
    assertThat(RouterFit.fit(chats(200, i -> i % 3), 4, 32, 256, 1).encode()).isEqualTo(text);
    for (String damaged : List.of("", "?", text.substring(0, 100), text + "AAAA", "B" + text)) {
      assertThatThrownBy(() -> Router.decode(damaged)).hasMessageContaining("damaged");
    }
  }
}
