package org.estafette.training.config.section;

import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Scope;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;

/**
 * {@code estafette.history}.
 *
 * @param record whether each process records what happens to every push, or to every message
 *     between neighbours
 * @param vectors whether the record includes the pushes' vectors
 * @param folder for this node's part; empty for the run's folder
 */
public record HistorySection(boolean record, boolean vectors, String folder) {
  private static final Option<Boolean> RECORD =
      Option.flag("history.record", false, "Each process writes a file, whose size has no bound.")
          .in(Scope.ADJUSTABLE);
  private static final Option<Boolean> VECTORS =
      Option.flag(
              "history.vectors",
              false,
              "Also record each update's numbers, for small models: 4/3 of its bytes each.")
          .in(Scope.ADJUSTABLE);
  private static final Option<String> FOLDER =
      Option.text(
              "history.folder",
              "",
              "Empty: history/ in the run folder, or on a joined node run.folder/NAME-KEY/history.")
          .in(Scope.MACHINE);

  public static final Keys KEYS =
      new Keys()
          .section(
              "history",
              "What became of every update, for `estafette history check` (docs/testing.md).")
          .add(RECORD, VECTORS, FOLDER);

  public static HistorySection read(SectionReader v) {
    return new HistorySection(v.get(RECORD), v.get(VECTORS), v.get(FOLDER));
  }
}
