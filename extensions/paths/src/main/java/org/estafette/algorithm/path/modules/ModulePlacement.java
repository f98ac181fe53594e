package org.estafette.algorithm.path.modules;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.estafette.algorithm.path.PathPlan;

/**
 * Divides modules among servers: as evenly as their memory allows.
 *
 * @param vectors of each module: its parameters and those of its outer optimizer
 */
public record ModulePlacement(PathPlan plan, int vectors) {
  /**
   * What a server with these modules holds at its peak. A module that changes while it is being
   * saved and validated is copied for both. Pieces of a path and of these two readers may be under
   * way, beside the one vector that they are cut from.
   */
  public long bytes(List<Integer> modules) {
    long all = modules.stream().mapToLong(this::length).sum();
    long largest = modules.stream().mapToLong(this::length).max().orElse(0);
    long ofPath =
        modules.stream()
            .map(plan.shape()::level)
            .distinct()
            .mapToLong(level -> plan.level(level).length())
            .sum();
    return (all * (2L * vectors + 1) + ofPath + 3 * largest) * Float.BYTES;
  }

  /**
   * The modules of each server; empty if they do not fit. A server may get none.
   *
   * @param memory the bytes that each server may use
   */
  public Optional<List<List<Integer>>> place(List<Long> memory) {
    return place(memory, true).or(() -> place(memory, false));
  }

  /** The modules of that many servers with enough memory. */
  public List<List<Integer>> evenly(int servers) {
    return place(Collections.nCopies(servers, Long.MAX_VALUE), true).orElseThrow();
  }

  /**
   * Takes the largest modules first.
   *
   * @param evenly whether each goes to the server that holds least, or to the one that it fills
   *     best
   */
  private Optional<List<List<Integer>>> place(List<Long> memory, boolean evenly) {
    List<List<Integer>> held = new ArrayList<>();
    memory.forEach(_ -> held.add(new ArrayList<>()));
    List<Integer> largestFirst =
        IntStream.range(0, plan.shape().modules())
            .boxed()
            .sorted(Comparator.comparingLong(this::length).reversed())
            .toList();
    for (int module : largestFirst) {
      Comparator<Integer> leastLoad =
          Comparator.comparingLong(s -> held.get(s).stream().mapToLong(this::length).sum());
      Comparator<Integer> leastRoom =
          Comparator.comparingLong(s -> memory.get(s) - bytes(with(held.get(s), module)));
      Optional<Integer> server =
          IntStream.range(0, memory.size())
              .boxed()
              .filter(s -> bytes(with(held.get(s), module)) <= memory.get(s))
              .min(evenly ? leastLoad : leastRoom);
      if (server.isEmpty()) {
        return Optional.empty();
      }
      held.get(server.get()).add(module);
    }
    return Optional.of(held.stream().map(own -> own.stream().sorted().toList()).toList());
  }

  private static List<Integer> with(List<Integer> modules, int another) {
    List<Integer> all = new ArrayList<>(modules);
    all.add(another);
    return all;
  }

  private long length(int module) {
    return plan.module(module).length();
  }
}
