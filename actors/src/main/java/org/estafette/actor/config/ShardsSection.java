package org.estafette.actor.config;

import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;

/** {@code estafette.shards}, with "auto" resolved. */
public record ShardsSection(String choice, int count) {
  private static final Option<String> CHOICE =
      Option.choice("shards.choice", "own", List.of("own", "least-visited", "proportional"), "");
  private static final Option<Optional<Integer>> COUNT =
      Option.integer("shards.count", 1, Range.atLeast(1), "\"auto\": one per worker.").or("auto");

  static final Keys KEYS = new Keys().add(CHOICE, COUNT);

  static ShardsSection read(SectionReader v, StrategyKind strategy, int workers) {
    return new ShardsSection(v.get(CHOICE), v.get(COUNT).orElse(workers));
  }
}
