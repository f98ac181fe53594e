package org.estafette.algorithm.path.modules;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.algorithm.path.PathPlan;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Pages;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;

/**
 * Modules in this process. A module takes memory from its first {@link #write} on, so this may hold
 * any part of a model. A snapshot copies a module only just before it changes. Thread-safe.
 */
public final class LocalModules implements ModuleStore {
  private final IntToLongFunction lengths;
  private final Precision precision;
  private final IntFunction<OuterOptimizer> optimizers;
  private final Map<Integer, Held> modules = new HashMap<>();
  private final List<Kept> snapshots = new ArrayList<>();

  /**
   * The vectors of closed snapshots, by length. They are reused, because new ones would pile up
   * until a garbage collection.
   */
  private final Map<Long, Deque<FlatVector>> spare = new HashMap<>();

  private record Held(FlatVector parameters, OuterOptimizer outer) {
    FlatVector vector(String name) {
      FlatVector vector = name.equals(PARAMETERS) ? parameters : outer.vectors().get(name);
      if (vector == null) {
        throw new IllegalArgumentException(
            "vector " + name + " (expected parameters or one of " + outer.vectors().keySet() + ")");
      }
      return vector;
    }
  }

  /**
   * @param optimizers makes the outer optimizer of the module with that number
   */
  public LocalModules(PathPlan plan, Precision precision, IntFunction<OuterOptimizer> optimizers) {
    this(module -> plan.module(module).length(), precision, optimizers);
  }

  /** For a module server, which knows only the modules' lengths. */
  LocalModules(
      IntToLongFunction lengths, Precision precision, IntFunction<OuterOptimizer> optimizers) {
    this.lengths = lengths;
    this.precision = precision;
    this.optimizers = optimizers;
  }

  @Override
  public synchronized void write(int module, long version, String vector, FlatVector values) {
    modules.computeIfAbsent(
        module, m -> new Held(precision.zeros(lengths.applyAsLong(m)), optimizers.apply(m)));
    Held held = forWriting(module);
    held.vector(vector).copyFrom(values);
    held.outer().restoreCounter(version);
  }

  @Override
  public synchronized void apply(int module, FlatVector delta, double weight) {
    Held held = forWriting(module);
    held.outer().apply(held.parameters(), new FlatVector[] {delta}, new double[] {weight}, 1);
  }

  @Override
  public synchronized void read(int module, String vector, FlatVector into) {
    into.copyFrom(held(module).vector(vector));
  }

  @Override
  public synchronized Snapshot snapshot(List<String> vectors) {
    Kept kept = new Kept(List.copyOf(vectors));
    snapshots.add(kept);
    return kept;
  }

  /** Snapshots stay readable. */
  @Override
  public void close() {}

  /** Drops all modules, once no snapshot is open, and gives their memory back. */
  synchronized void clear() {
    for (Held held : modules.values()) {
      Pages.release(held.parameters());
      held.outer().vectors().values().forEach(Pages::release);
    }
    modules.clear();
  }

  private Deque<FlatVector> spare(long length) {
    return spare.computeIfAbsent(length, _ -> new ArrayDeque<>());
  }

  private Held held(int module) {
    Held held = modules.get(module);
    if (held == null) {
      throw new IllegalArgumentException(
          "module " + module + " (expected one of those held here: " + modules.keySet() + ")");
    }
    return held;
  }

  private Held forWriting(int module) {
    Held held = held(module);
    for (Kept kept : snapshots) {
      kept.copies.computeIfAbsent(module, _ -> kept.copyOf(held));
    }
    return held;
  }

  private final class Kept implements Snapshot {
    private final List<String> names;

    /** Copies of the modules that have changed since the snapshot was taken. */
    private final Map<Integer, List<FlatVector>> copies = new HashMap<>();

    Kept(List<String> names) {
      this.names = names;
    }

    List<FlatVector> copyOf(Held held) {
      List<FlatVector> vectors = new ArrayList<>();
      for (String name : names) {
        long length = held.parameters().length();
        Deque<FlatVector> free = spare(length);
        vectors.add(free.isEmpty() ? precision.zeros(length) : free.pop());
        vectors.getLast().copyFrom(held.vector(name));
      }
      return vectors;
    }

    @Override
    public void read(int module, String vector, FlatVector into) {
      synchronized (LocalModules.this) {
        Require.state(
            names.contains(vector) && snapshots.contains(this),
            "vector %s (expected one of %s, in an open snapshot)",
            vector,
            names);
        List<FlatVector> copy = copies.get(module);
        into.copyFrom(copy == null ? held(module).vector(vector) : copy.get(names.indexOf(vector)));
      }
    }

    @Override
    public void close() {
      synchronized (LocalModules.this) {
        snapshots.remove(this);
        for (FlatVector copy : copies.values().stream().flatMap(List::stream).toList()) {
          Pages.release(copy);
          spare(copy.length()).push(copy);
        }
        copies.clear();
      }
    }
  }
}
