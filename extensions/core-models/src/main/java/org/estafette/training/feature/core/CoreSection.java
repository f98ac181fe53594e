package org.estafette.training.feature.core;

import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.model.CoreSize;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.section.WorkersSection;

/**
 * {@code estafette.core}.
 *
 * @param size empty if the model has no core
 * @param weak the workers of this machine that train only the core
 */
public record CoreSection(Optional<CoreSize> size, Training training, List<Integer> weak) {
  /** What a worker trains. */
  public enum Training {
    /** The core and the full model, a step of each in turn. */
    ALTERNATE,
    /** Only the full model. */
    FULL,
    /** Only the core. */
    CORE
  }

  private static final Option<Double> WIDTH =
      Option.number(
          "core.width",
          1,
          Range.aboveUpTo(0, 1),
          "The core model's share of the units of each hidden layer or feed-forward network.");
  private static final Option<Optional<Integer>> LAYERS =
      Option.integer(
              "core.layers",
              1,
              Range.atLeast(1),
              "The core model's transformer blocks, from the first.")
          .or("all");

  private static final Option<Training> TRAINING =
      Option.choice(
              "core.training",
              Training.ALTERNATE,
              "What a worker trains: \"alternate\" (a step of the core model and of the full model"
                  + " in turn), \"full\" or \"core\".")
          .in(Scope.ADJUSTABLE);

  /** The list applies only to the coordinator's machine, not to nodes that join. */
  static final Option<List<Integer>> WEAK =
      Option.integers(
              "core.weak-workers",
              List.of(),
              Range.atLeast(0),
              0,
              "Workers of `train` or `simulate` that train only the core model, counted from 0,"
                  + " such as [2, 3].")
          .in(Scope.ADJUSTABLE);

  public static final Keys KEYS =
      new Keys()
          .section(
              "core", "A smaller model inside the full one (extensions/core-models/README.md).")
          .add(WIDTH, LAYERS, TRAINING, WEAK);

  public static CoreSection of(RunConfig config) {
    return config.section(CoreSection.class);
  }

  public static CoreSection read(SectionReader v) {
    int workers = v.get(WorkersSection.COUNT);
    CoreSize size = new CoreSize(v.get(WIDTH), v.get(LAYERS).orElse(0));
    boolean none = size.width() == 1 && size.layers() == 0;
    if (v.get(WEAK).stream().anyMatch(worker -> worker >= workers)) {
      throw v.invalid(WEAK, "numbers below workers.count = " + workers);
    }
    return new CoreSection(
        none ? Optional.empty() : Optional.of(size), v.get(TRAINING), v.get(WEAK));
  }

  public boolean enabled() {
    return size.isPresent();
  }

  public boolean hasWeakWorkers() {
    return training == Training.CORE || !weak.isEmpty();
  }

  /** What a worker of this machine trains, by its number here. */
  public Training trainingOf(int worker) {
    return !enabled() ? Training.FULL : weak.contains(worker) ? Training.CORE : training;
  }
}
