package org.estafette.training.plan;

import java.util.HashSet;
import java.util.Set;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodChoice;
import org.jspecify.annotations.Nullable;

/**
 * What the planner knows besides the settings. Reading the data takes long, so it is asked first
 * without, and again as more is known.
 *
 * @param data null until it is open
 * @param model null until it is described
 */
public record Facts(Set<Circumstance> circumstances, @Nullable Data data, @Nullable Model model) {
  public static final Facts NONE = new Facts(Set.of(), null, null);

  /**
   * @param preferences whether it is pairs of a chosen and a rejected answer
   * @param documents whether it is made of documents
   */
  public record Data(boolean preferences, boolean documents) {}

  /**
   * @param decoder whether it is a transformer whose blocks we know
   * @param layers at whose ends it can be divided; 0 if it cannot be
   * @param modular whether a worker may train only some of its parameters
   */
  public record Model(boolean decoder, int layers, boolean modular) {}

  /** Only these are known. */
  public static Facts of(Circumstance... circumstances) {
    return new Facts(Set.of(circumstances), null, null);
  }

  /** These facts, and that one if it holds. */
  public Facts with(Circumstance circumstance, boolean holds) {
    Set<Circumstance> all = new HashSet<>(circumstances);
    if (holds) {
      all.add(circumstance);
    } else {
      all.remove(circumstance);
    }
    return new Facts(Set.copyOf(all), data, model);
  }

  public Facts with(Data known) {
    return new Facts(circumstances, known, model);
  }

  public Facts with(Model known) {
    return new Facts(circumstances, data, known);
  }

  boolean has(Circumstance circumstance) {
    return circumstances.contains(circumstance);
  }

  /** The loss that goes with the data; until that is open, the one for text. */
  MethodChoice loss(RunConfig config) {
    return config.loss().kind(data != null && data.preferences());
  }
}
