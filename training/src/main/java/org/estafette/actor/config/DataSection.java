package org.estafette.actor.config;

import java.util.Optional;
import org.estafette.algorithm.data.Partitions;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.method.StrategyKind;

/**
 * {@code estafette.data}.
 *
 * @param packTokens 0 for the context
 * @param size tokens of the training data, if the run's length was derived from them; otherwise 0
 */
public record DataSection(
    MethodChoice kind,
    String path,
    MethodChoice partition,
    MethodChoice order,
    MethodChoice transform,
    int packTokens,
    long size) {
  private static final Option<String> PATH =
      Option.text("data.path", "", "File, folder or zip (docs/text.md).").in(Scope.FILE);
  private static final Option<Double> ALPHA = Partitions.ALPHA.under("data");
  static final Option<Optional<Integer>> PACK_TOKENS =
      Option.integer(
              "data.pack-tokens",
              1,
              Range.atLeast(1),
              "Tokens up to which a sequence is filled with examples; a longer one gets its own.")
          .or("context");
  static final Option<Long> SIZE =
      Option.longInteger(
          "data.size",
          0,
          Range.atLeast(0),
          "Tokens of the training data, which a run by epochs records for itself.");

  static final Keys KEYS =
      new Keys()
          .section("data", "What it is trained on.")
          .method(MethodKind.DATA, "text", "")
          .add(PATH)
          .method(MethodKind.PARTITION, "iid", "Which shard gets which data.")
          .add(ALPHA)
          .method(MethodKind.ORDER, "shuffled", "The order of the samples (docs/epochs.md).")
          .method(MethodKind.TRANSFORM, "none", "What changes the training batches.")
          .add(PACK_TOKENS, SIZE)
          .scope(MethodKind.DATA.key(), Scope.OWN_DATA)
          .scope(MethodKind.TRANSFORM.key(), Scope.ADJUSTABLE);

  static DataSection read(SectionReader v, StrategyKind strategy) {
    v.get(ALPHA); // Checked whichever partition is chosen.
    return new DataSection(
        MethodKind.DATA.choose(v, strategy),
        v.get(PATH),
        MethodKind.PARTITION.choose(v, strategy),
        MethodKind.ORDER.choose(v, strategy),
        MethodKind.TRANSFORM.choose(v, strategy),
        v.get(PACK_TOKENS).orElse(0),
        v.get(SIZE));
  }
}
