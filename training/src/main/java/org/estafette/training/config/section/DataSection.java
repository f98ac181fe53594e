package org.estafette.training.config.section;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.estafette.algorithm.data.Partitions;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.format.Reading;
import org.estafette.format.data.DataFiles;
import org.estafette.format.data.TextProvider;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;

/**
 * {@code estafette.data}.
 *
 * @param path as a request for data has it; see {@link #paths}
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
    long size,
    Set<Reading> reading) {
  /** The most paths that {@code data.path} can list. */
  public static final int MAX_PATHS = 32;

  /** The key of {@link #reading}. Only a run's folder and its coordinator can give it a value. */
  public static final String READING = "data." + Reading.KEY.name();

  private static final Option<String> PATH =
      Option.text(
              "data.path",
              "",
              "File, folder, zip or name on the Hub, or a list of them (docs/text.md).")
          .in(Scope.FILE);
  private static final Option<List<String>> PATHS =
      Option.list(
          PATH.name(),
          "a path, or a list of paths",
          path -> path instanceof String text && !text.isEmpty() ? text : null,
          "");
  private static final Option<Double> ALPHA = Partitions.ALPHA.under("data");
  public static final Option<Optional<Integer>> PACK_TOKENS =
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

  public static final Keys KEYS =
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

  public static DataSection read(SectionReader v, StrategyKind strategy) {
    v.get(ALPHA); // Checked whichever partition is chosen.
    MethodChoice kind = MethodKind.DATA.choose(v, strategy);
    List<String> paths = v.isList(PATH) ? v.get(PATHS) : DataFiles.paths(v.get(PATH));
    if (paths.isEmpty() || paths.size() > MAX_PATHS) {
      throw v.invalid(PATH, "1 to " + MAX_PATHS + " paths; a folder may hold any number of files");
    }
    if (paths.size() > 1 && !isText(kind)) {
      throw v.invalid(
          PATH,
          "one --data, because only text and chats can be joined, and data.kind is " + kind.name());
    }
    return new DataSection(
        kind,
        DataFiles.joined(paths),
        MethodKind.PARTITION.choose(v, strategy),
        MethodKind.ORDER.choose(v, strategy),
        MethodKind.TRANSFORM.choose(v, strategy),
        v.get(PACK_TOKENS).orElse(0),
        v.get(SIZE),
        Reading.parse(v.get(Reading.KEY.under("data"))));
  }

  /** The paths and names of the data; for the default data, one empty path. */
  public List<String> paths() {
    return DataFiles.paths(path);
  }

  /** Whether the data is text or chats. */
  public boolean isText() {
    return isText(kind);
  }

  private static boolean isText(MethodChoice kind) {
    return MethodKind.DATA.methods().find(kind.name()).orElse(null) instanceof TextProvider;
  }

  /** The value of {@code data.path}. A single path is plain text, and no list. */
  public static Object setting(List<String> paths) {
    return paths.size() == 1 ? paths.getFirst() : paths;
  }
}
