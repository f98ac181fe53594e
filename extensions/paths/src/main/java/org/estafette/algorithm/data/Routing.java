package org.estafette.algorithm.data;

import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.Permutations;
import org.estafette.notice.Texts;

/**
 * Divides text or examples into shards by how each document begins. An example begins with its
 * prompt, so that the tokens that are scored have no say. A long document is cut into passages,
 * each of which counts as a document.
 */
public final class Routing {

  private static final long SAMPLE_KEY = CounterRandom.key("sample of documents");

  private Routing() {}

  /**
   * The beginning of a document.
   *
   * @param length of the whole document, in tokens
   */
  public record Beginning(int[] tokens, int length) {}

  /**
   * Up to {@code most} training documents, drawn at random.
   *
   * @param data with one shard
   * @param passage tokens after which a document of a text is cut
   */
  public static List<Beginning> sample(Dataset data, int passage, int most) {
    if (data instanceof ExampleDataset packed) {
      List<Example> all = packed.examples().training();
      int sides = packed.examples().paired() ? 2 : 1;
      return sample(
          all.size() / sides,
          most,
          i -> new Beginning(Documents.prompt(all.get(i * sides)), all.get(i * sides).length()));
    }
    Passages passages = RoutedText.training((WindowDataset) data, passage);
    return sample(
        passages.count(), most, i -> new Beginning(passages.beginning(i), passages.length(i)));
  }

  private static List<Beginning> sample(int count, int most, IntFunction<Beginning> document) {
    return IntStream.range(0, Math.min(count, most))
        .mapToObj(i -> document.apply((int) Permutations.at(SAMPLE_KEY, count, i)))
        .toList();
  }

  /**
   * The same data in shards.
   *
   * @param data with one shard, which may be empty if the data is only measured
   * @param shardOf the shard of a document that begins with these tokens
   * @throws IllegalArgumentException if a shard gets too little to fill a batch
   */
  public static RoutedValidation route(
      Dataset data, int shards, int passage, ToIntFunction<int[]> shardOf) {
    RoutedValidation routed =
        data instanceof ExampleDataset packed
            ? new ExampleDataset(
                packed, shards, example -> shardOf.applyAsInt(Documents.prompt(example)))
            : new RoutedText((WindowDataset) data, shards, passage, shardOf);
    int least = data instanceof WindowDataset text ? text.sequenceLength() + 1 : 1;
    for (int shard = 0; shard < shards && data.shardTokens(0) > 0; shard++) {
      if (routed.shardTokens(shard) < least) {
        throw new IllegalArgumentException(
            Texts.format(
                "path %d of %d gets %d tokens of the data (expected at least %d): use fewer paths,"
                    + " or more documents that begin differently",
                shard, shards, routed.shardTokens(shard), least));
      }
    }
    return routed;
  }
}
