package org.estafette.algorithm.path.modules;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.algorithm.path.Modules;
import org.estafette.algorithm.path.PathPlan;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * A server's model if it has paths. It cuts pushes into modules, assembles paths, and counts each
 * module's versions. It holds a path's worth of memory, or two in synchronous rounds; the modules
 * are in the store. Used by the server's thread.
 */
public final class PathModel implements Modules {
  private final PathPlan plan;
  private final ModuleStore store;
  private final List<String> vectors;
  private final Rules rules;
  private final long[] versions;

  /** One module of each level. */
  private final List<FlatVector> slices = new ArrayList<>();

  private final List<FlatVector> sums = new ArrayList<>();
  private boolean filled;

  /**
   * How paths are trained.
   *
   * @param sizes of each path's shard
   * @param rescaled whether a module's outer gradient is multiplied by the square root of the
   *     number of paths that it is a mean of
   * @param turn steps by which a worker's path may lead another before the worker changes over
   * @param bySize whether paths get steps in proportion to their shards, instead of equally many
   */
  public record Rules(List<Long> sizes, boolean rescaled, int turn, boolean bySize) {
    public Rules {
      sizes = List.copyOf(sizes);
    }
  }

  /**
   * A model without values until {@link #start} or {@link #restore}.
   *
   * @param store closed with this model
   * @param optimizerVectors the names of the vectors of a module's outer optimizer
   */
  public PathModel(
      PathPlan plan,
      Precision precision,
      ModuleStore store,
      Collection<String> optimizerVectors,
      Rules rules) {
    Require.argument(
        rules.sizes().size() == plan.shape().paths() && rules.sizes().stream().allMatch(n -> n > 0),
        "shard sizes=%s (expected one above 0 for each of %s paths)",
        rules.sizes(),
        plan.shape().paths());
    this.plan = plan;
    this.store = store;
    this.rules = rules;
    this.versions = new long[plan.shape().modules()];
    List<String> names = new ArrayList<>(List.of(ModuleStore.PARAMETERS));
    names.addAll(optimizerVectors);
    this.vectors = List.copyOf(names);
    for (int level = 0; level < plan.shape().levels(); level++) {
      slices.add(precision.zeros(plan.level(level).length()));
    }
  }

  /** Makes every path a copy of that model, unless the modules have values already. */
  public void start(FlatVector initial) {
    for (int module = 0; module < versions.length && !filled; module++) {
      store.write(module, 0, ModuleStore.PARAMETERS, slice(module, initial));
    }
    filled = true;
  }

  /**
   * Continues from saved modules.
   *
   * @throws IllegalArgumentException if they have other levels or another outer optimizer
   */
  public void restore(Modules saved) {
    if (!saved.plan().shape().equals(plan.shape()) || !saved.vectors().equals(vectors)) {
      throw new IllegalArgumentException(
          Texts.format(
              "saved state has paths %s with %s (expected %s with %s): resume with the paths and"
                  + " the outer optimizer that the run began with",
              saved.plan().shape(), saved.vectors(), plan.shape(), vectors));
    }
    for (int module = 0; module < versions.length; module++) {
      versions[module] = saved.version(module);
      FlatVector slice = slices.get(plan.shape().level(module));
      for (String vector : vectors) {
        saved.read(module, vector, slice);
        store.write(module, versions[module], vector, slice);
      }
    }
    filled = true;
  }

  public Rules rules() {
    return rules;
  }

  /**
   * By how much the weight of a push differs from that in a plain mean of a module's pushes. Each
   * path counts by the size of its shard, and its pushes share that equally.
   *
   * @param paths the path of each push that the module gets, this one included
   */
  public double factor(int path, int[] paths) {
    int[] distinct = Arrays.stream(paths).distinct().toArray();
    double all = Arrays.stream(distinct).mapToLong(rules.sizes()::get).sum();
    long sharing = Arrays.stream(paths).filter(p -> p == path).count();
    double factor = rules.sizes().get(path) / all * paths.length / sharing;
    return rules.rescaled() ? factor * Math.sqrt(distinct.length) : factor;
  }

  /** Takes a module's outer step with its part of a path's pseudo-gradient. */
  public void apply(int module, FlatVector delta, double weight) {
    store.apply(module, slice(module, delta), weight);
    versions[module]++;
  }

  /** Takes one outer step with the weighted sum of the module's parts of several. */
  public void apply(int module, FlatVector[] deltas, double[] weights) {
    if (sums.isEmpty()) {
      slices.forEach(slice -> sums.add(slice.precision().zeros(slice.length())));
    }
    FlatVector sum = sums.get(plan.shape().level(module));
    sum.fill(0);
    for (int j = 0; j < deltas.length; j++) {
      sum.axpy(weights[j], slice(module, deltas[j]));
    }
    store.apply(module, sum, 1);
    versions[module]++;
  }

  private FlatVector slice(int module, FlatVector ofPath) {
    int level = plan.shape().level(module);
    plan.extract(level, ofPath, slices.get(level));
    return slices.get(level);
  }

  @Override
  public void readPath(int path, FlatVector into) {
    into.fill(0); // The padding between tensors belongs to no module.
    store.readParameters(
        IntStream.range(0, slices.size()).map(level -> plan.shape().module(path, level)).toArray(),
        slices);
    for (int level = 0; level < slices.size(); level++) {
      plan.insert(level, slices.get(level), into);
    }
  }

  @Override
  public PathPlan plan() {
    return plan;
  }

  @Override
  public long version(int module) {
    return versions[module];
  }

  @Override
  public List<String> vectors() {
    return vectors;
  }

  @Override
  public void read(int module, String vector, FlatVector into) {
    store.read(module, vector, into);
  }

  @Override
  public Modules hold(boolean withOptimizers) {
    List<String> held = withOptimizers ? vectors : List.of(ModuleStore.PARAMETERS);
    List<Long> now = IntStream.range(0, versions.length).mapToObj(this::version).toList();
    return new Held(plan, now, held, store.snapshot(held));
  }

  @Override
  public void close() {
    store.close();
  }

  private record Held(
      PathPlan plan, List<Long> versions, List<String> vectors, ModuleStore.Snapshot snapshot)
      implements Modules {
    @Override
    public long version(int module) {
      return versions.get(module);
    }

    @Override
    public void read(int module, String vector, FlatVector into) {
      snapshot.read(module, vector, into);
    }

    @Override
    public void close() {
      snapshot.close();
    }
  }
}
