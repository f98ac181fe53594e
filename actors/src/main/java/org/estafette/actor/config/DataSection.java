package org.estafette.actor.config;

import org.estafette.algorithm.data.Partitions;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.StrategyKind;

/** {@code estafette.data}. */
public record DataSection(MethodChoice kind, String path, MethodChoice partition) {
  private static final Option<String> PATH =
      Option.text("data.path", "", "File, folder or zip (docs/text.md).");
  private static final Option<Double> ALPHA = Partitions.ALPHA.under("data");

  static final Keys KEYS =
      new Keys()
          .section("data", "What it is trained on.")
          .method(MethodKind.DATA, "text", "")
          .add(PATH)
          .method(MethodKind.PARTITION, "iid", "Which shard gets which data.")
          .add(ALPHA);

  static DataSection read(SectionReader v, StrategyKind strategy) {
    v.get(ALPHA); // Checked whichever partition is chosen.
    return new DataSection(
        MethodKind.DATA.choose(v, strategy), v.get(PATH), MethodKind.PARTITION.choose(v, strategy));
  }
}
