package org.estafette.training.config.section;

import java.util.Optional;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionProvider;
import org.estafette.training.config.key.SectionReader;

/** {@code estafette.shards}, with "auto" resolved. */
public record ShardsSection(MethodChoice choice, int count, boolean queue) {
  public static final Option<Boolean> QUEUE =
      Option.flag(
          "shards.queue",
          false,
          "The workers of a script take its batches from one queue, by their speed. Otherwise each"
              + " has an equal part of them.");

  private static final Option<Optional<Integer>> COUNT =
      Option.integer("shards.count", 1, Range.atLeast(1), "\"auto\": one per worker.").or("auto");

  public static final Keys KEYS =
      new Keys()
          .method(MethodKind.SHARD_CHOICE, "own", "The shard that a worker trains on.")
          .add(COUNT)
          .add(QUEUE);

  public static ShardsSection read(SectionReader v, StrategyKind strategy, int workers) {
    int count = v.get(COUNT).orElse(workers);
    for (SectionProvider extension : Extensions.all(SectionProvider.class)) {
      count = extension.shards(v, count);
    }
    return new ShardsSection(MethodKind.SHARD_CHOICE.choose(v, strategy), count, v.get(QUEUE));
  }
}
