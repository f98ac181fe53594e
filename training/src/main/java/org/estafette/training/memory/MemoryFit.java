package org.estafette.training.memory;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.estafette.kernel.WeightFormat;
import org.estafette.notice.Texts;
import org.estafette.training.model.RunSize;

/**
 * Decides how a run is made to fit into memory, or what else would fit.
 *
 * @param needs estimates what a run of some size needs
 * @param room what the machine has
 */
public record MemoryFit(Function<RunSize, MemoryNeed> needs, MemoryNeed room) {
  private static final int SHORTEST_CONTEXT = 64;

  /**
   * The size that fits at the least cost; empty if there is none. Smaller batches cost little time,
   * recomputation costs more, and only a smaller base changes the result.
   *
   * @param allowed what the user has left open
   */
  Optional<RunSize> choose(RunSize wanted, Set<Saving> allowed) {
    if (fits(wanted)) {
      return Optional.of(wanted);
    }
    RunSize fewest = fewestWorkers(wanted, allowed);
    for (RunSize model : models(fewest, allowed)) {
      List<RunSize> batches = batches(model, allowed);
      if (fits(batches.getLast())) {
        // Workers that were given up in vain come back: each may have a GPU of its own.
        return batches.stream()
            .filter(this::fits)
            .findFirst()
            .map(size -> mostWorkers(size, wanted.workers()));
      }
    }
    return Optional.empty();
  }

  /** The size that needs least. */
  RunSize smallest(RunSize wanted, Set<Saving> allowed) {
    RunSize smallest = wanted;
    for (RunSize model : models(fewestWorkers(wanted, allowed), allowed)) {
      RunSize size = batches(model, allowed).getLast();
      if (excess(size) < excess(smallest)) {
        smallest = size;
      }
    }
    return smallest;
  }

  /**
   * Options with which a run that does not fit would; each is enough by itself.
   *
   * @param possible what the user could change
   */
  List<String> alternatives(RunSize wanted, Set<Saving> allowed, Set<Saving> possible) {
    List<String> options = new ArrayList<>();
    Set<Saving> all = EnumSet.noneOf(Saving.class);
    all.addAll(allowed);
    for (Saving saving : Saving.values()) {
      if (possible.contains(saving) && !allowed.contains(saving)) {
        Set<Saving> more = EnumSet.of(saving);
        more.addAll(allowed);
        all.add(saving);
        withAdvice(wanted, more).ifPresent(size -> options.add(options(wanted, size, allowed)));
      }
    }
    if (options.isEmpty()) {
      withAdvice(wanted, all).ifPresent(size -> options.add(options(wanted, size, allowed)));
    }
    return options;
  }

  /**
   * About how many parameters a model may have, if all but {@code fixed} bytes of the main memory
   * that it needs grow with them.
   */
  long parametersThatFit(RunSize size, long parameters, long fixed) {
    MemoryNeed need = needs.apply(size);
    double share = (double) (room.host() - fixed) / Math.max(1, need.host() - fixed);
    if (need.gpu() > 0) {
      share = Math.min(share, (double) room.gpu() / need.gpu());
    }
    return (long) Math.max(0, share * parameters);
  }

  /** As {@link #choose}, with the savings that are only suggested. */
  private Optional<RunSize> withAdvice(RunSize wanted, Set<Saving> allowed) {
    RunSize size = allowed.contains(Saving.ADAPTERS) ? wanted.withAdapters() : wanted;
    Optional<RunSize> found = choose(size, allowed);
    while (found.isEmpty()
        && allowed.contains(Saving.CONTEXT)
        && size.context() > SHORTEST_CONTEXT) {
      size = size.withContext(Integer.highestOneBit(size.context() - 1));
      found = choose(size, allowed);
    }
    return found;
  }

  /** What a user has to type for that size; the run finds the {@code allowed} savings itself. */
  private static String options(RunSize wanted, RunSize size, Set<Saving> allowed) {
    List<String> options = new ArrayList<>();
    if (size.adapters() != wanted.adapters()) {
      options.add("--lora");
    }
    if (size.workers() != wanted.workers() && !allowed.contains(Saving.WORKERS)) {
      options.add("--workers " + size.workers());
    }
    size.settingsSince(wanted)
        .forEach((key, value) -> {
          Saving saving =
              switch (key) {
                case "model.batch", "model.accumulate" -> Saving.BATCH;
                case "model.recompute" -> Saving.RECOMPUTE;
                case "model.base" -> Saving.BASE;
                case "model.context" -> Saving.CONTEXT;
                default -> Saving.ADAPTERS;
              };
          if (saving != Saving.ADAPTERS && !allowed.contains(saving)) {
            options.add((saving == Saving.CONTEXT ? "--context " : "--set " + key + "=") + value);
          }
        });
    return String.join(" ", options);
  }

  /** What was changed and what that costs, for users. */
  public static String describe(RunSize wanted, RunSize size) {
    List<String> changes = new ArrayList<>();
    if (size.batch() != wanted.batch()) {
      changes.add(
          Texts.format(
              "a step is made of %s batches of %s (model.accumulate)",
              size.step() / size.batch(), size.batch()));
    }
    if (size.recompute() != wanted.recompute()) {
      changes.add("activations are recomputed in the backward pass (model.recompute)");
    }
    if (!size.base().equals(wanted.base())) {
      changes.add("the base model is quantized to " + size.base().orElseThrow() + " (model.base)");
    }
    return String.join("; ", changes);
  }

  private static RunSize fewestWorkers(RunSize size, Set<Saving> allowed) {
    return allowed.contains(Saving.WORKERS) ? size.withWorkers(Math.min(1, size.workers())) : size;
  }

  private RunSize mostWorkers(RunSize size, int most) {
    RunSize found = size;
    while (found.workers() < most && fits(found.withWorkers(found.workers() + 1))) {
      found = found.withWorkers(found.workers() + 1);
    }
    return found;
  }

  /** Each base without and with recomputation, the best first. */
  private static List<RunSize> models(RunSize size, Set<Saving> allowed) {
    List<RunSize> bases = allowed.contains(Saving.BASE) ? bases(size) : List.of(size);
    List<RunSize> models = new ArrayList<>();
    for (RunSize base : bases) {
      models.add(base);
      if (allowed.contains(Saving.RECOMPUTE)) {
        models.add(base.recomputed());
      }
    }
    return models;
  }

  /** The size as it is, and with each smaller frozen model. */
  public static List<RunSize> bases(RunSize size) {
    List<RunSize> bases = new ArrayList<>(List.of(size));
    if (size.adapters()) {
      if (!size.base().equals(Optional.of(WeightFormat.Q4_0))) {
        bases.add(size.withBase(WeightFormat.Q8_0));
      }
      bases.add(size.withBase(WeightFormat.Q4_0));
    }
    return bases;
  }

  /** The batches that divide a step, the largest first. */
  private static List<RunSize> batches(RunSize size, Set<Saving> allowed) {
    int least = allowed.contains(Saving.BATCH) ? 1 : size.batch();
    return IntStream.iterate(size.batch(), batch -> batch >= least, batch -> batch - 1)
        .filter(batch -> size.step() % batch == 0)
        .mapToObj(size::withBatch)
        .toList();
  }

  private boolean fits(RunSize size) {
    return needs.apply(size).fits(room);
  }

  private double excess(RunSize size) {
    MemoryNeed need = needs.apply(size);
    return Math.max(
        (double) need.host() / Math.max(1, room.host()),
        (double) need.gpu() / Math.max(1, room.gpu()));
  }
}
