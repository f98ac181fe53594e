package org.estafette.actor.config;

import java.util.List;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;

/** {@code estafette.data}. */
public record DataSection(MethodChoice kind, String path, Partition partition) {
  private static final Option<String> PATH =
      Option.text("data.path", "", "File, folder or zip (docs/text.md).");
  private static final Option<String> PARTITION =
      Option.choice(
          "data.partition",
          "iid",
          List.of("iid", "by-source", "dirichlet", "balanced-dirichlet"),
          "");
  private static final Option<Double> ALPHA = Option.number("data.alpha", 0.3, Range.above(0), "");

  static final Keys KEYS =
      new Keys()
          .section("data", "What it is trained on.")
          .method(MethodKind.DATA, "text", "")
          .add(PATH, PARTITION, ALPHA);

  static DataSection read(SectionReader v, StrategyKind strategy) {
    return new DataSection(
        MethodKind.DATA.choose(v, strategy),
        v.get(PATH),
        Partition.named(v.get(PARTITION), v.get(ALPHA)));
  }
}
