package org.estafette.algorithm.path.modules;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.path.Modules;
import org.estafette.algorithm.path.ModulesLostException;
import org.estafette.algorithm.path.PathShape;
import org.estafette.algorithm.server.RoundWeights;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.server.SharedModel;
import org.estafette.algorithm.server.Workers;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.VectorPool;
import org.jspecify.annotations.Nullable;

/**
 * A server's model whose shards are paths (DiPaCo). A worker gets the path of its round, and its
 * push changes the modules of that path. Each module weighs a push as if the workers that train it
 * were the whole run; in a synchronous round, one without pushes takes no step.
 *
 * <p>A path counts by the size of its shard. In a synchronous round, the weights are normalised
 * over the paths that arrived. Staleness counts the pushes of all paths.
 */
public final class SharedModules implements SharedModel {
  private final PathModel model;
  private final PathShape shape;
  private final double meanSize;

  /** The path that the server began with. */
  private final FlatVector first;

  /** Frees {@link #first} if the parameters are shared. */
  private @Nullable Lease owned;

  /**
   * Takes over both arguments.
   *
   * @param initial the parameters that every path of a new run begins with
   */
  public SharedModules(FlatVector initial, PathModel model) {
    this.first = initial;
    this.model = model;
    this.shape = model.plan().shape();
    this.meanSize = model.rules().sizes().stream().mapToLong(size -> size).average().orElseThrow();
  }

  @Override
  public FlatVector parameters() {
    return first;
  }

  @Override
  public void shareParameters() {
    if (owned == null) {
      owned = VectorPool.adopt("initial parameters", first);
    }
  }

  @Override
  public void start() {
    model.start(first);
  }

  @Override
  public boolean takesParts() {
    return false;
  }

  @Override
  public boolean needsRound() {
    return true;
  }

  @Override
  public boolean sameParameters(int shard, int other) {
    return shard == other;
  }

  /**
   * Chooses the path that lags most. A worker that changes its path loses its moments, so its own
   * path may lead by one turn. Each other worker on a path counts as a turn that the path has had,
   * or else all workers would rush to the same path.
   */
  @Override
  public int chooseShard(Workers.Worker worker, Workers workers, long[] progress, double uniform) {
    PathModel.Rules rules = model.rules();
    double[] lead = new double[progress.length];
    for (int path = 0; path < lead.length; path++) {
      lead[path] = progress[path] * (rules.bySize() ? meanSize / rules.sizes().get(path) : 1);
    }
    for (Workers.Worker other : workers.all()) {
      if (other.live() && other.hasShard()) {
        lead[other.shard()] += other.equals(worker) ? -rules.turn() : rules.turn();
      }
    }
    int chosen = worker.hasShard() ? worker.shard() : 0;
    for (int path = 0; path < lead.length; path++) {
      chosen = lead[path] < lead[chosen] ? path : chosen;
    }
    return chosen;
  }

  @Override
  public Lease read(PeerId worker, int shard, long version, Effects effects) {
    Lease lease = effects.lease();
    try {
      model.readPath(shard, lease.vector());
      return lease;
    } catch (RuntimeException e) {
      lease.close();
      throw e;
    }
  }

  @Override
  public double commonWeight(double amongAll) {
    return 1; // Each module has its own.
  }

  @Override
  public void apply(
      List<PseudoGradient> pushes,
      double[] weights,
      Workers workers,
      Effects effects,
      IntConsumer applied) {
    for (int j = 0; j < pushes.size(); j++) {
      try {
        weights[j] = apply(pushes.get(j), weights[j], workers);
      } catch (ModulesLostException e) {
        // The run goes on with another server, and needs these buffers to receive pushes.
        pushes.subList(j, pushes.size()).forEach(PseudoGradient::discard);
        throw e;
      }
      applied.accept(j);
    }
  }

  /** Applies a push to the modules of its path, and returns the mean of its weights. */
  private double apply(PseudoGradient push, double factor, Workers workers) {
    Workers.Worker sender = workers.sender(push);
    int path = sender.shard();
    double sum = 0;
    for (int level = 0; level < shape.levels(); level++) {
      Predicate<Workers.Worker> sharing = sharing(sender, level);
      int[] trained =
          workers.all().stream().filter(sharing).mapToInt(Workers.Worker::shard).toArray();
      double weight = factor * workers.weightAmong(sharing, push) * model.factor(path, trained);
      model.apply(shape.module(path, level), push.delta().vector(), weight);
      sum += weight;
    }
    return sum / shape.levels();
  }

  /** The worker, and the live ones whose paths have the same module at that level. */
  private Predicate<Workers.Worker> sharing(Workers.Worker worker, int level) {
    int choice = shape.choice(worker.shard(), level);
    return other ->
        other.equals(worker)
            || (other.live() && other.hasShard() && shape.choice(other.shard(), level) == choice);
  }

  /** A push's weight is the mean over its modules. */
  @Override
  public double[] step(
      List<PseudoGradient> pushes, RoundWeights round, Workers workers, Effects effects) {
    // A worker gets no other round before this one is closed.
    int[] pathOf = pushes.stream().mapToInt(push -> workers.sender(push).shard()).toArray();
    double[] clipped = round.clipping(pushes);
    double[] means = new double[pushes.size()];
    for (int m = 0; m < shape.modules(); m++) {
      int module = m;
      int[] own =
          IntStream.range(0, pathOf.length)
              .filter(j -> shape.module(pathOf[j], shape.level(module)) == module)
              .toArray();
      if (own.length == 0) {
        continue;
      }
      List<PseudoGradient> through = Arrays.stream(own).mapToObj(pushes::get).toList();
      int[] trained = Arrays.stream(own).map(j -> pathOf[j]).toArray();
      double[] weights = round.of(through);
      for (int i = 0; i < own.length; i++) {
        weights[i] *= clipped[own[i]] * model.factor(trained[i], trained);
        means[own[i]] += weights[i] / shape.levels();
      }
      model.apply(
          module,
          through.stream().map(push -> push.delta().vector()).toArray(FlatVector[]::new),
          weights);
    }
    return means;
  }

  @Override
  public long counter(long version) {
    return version;
  }

  @Override
  public SequencedMap<String, FlatVector> vectors() {
    return new LinkedHashMap<>();
  }

  @Override
  public Modules state() {
    return model;
  }

  @Override
  public void restore(ServerState saved) {
    model.restore(Objects.requireNonNull(Modules.of(saved), "the modules of a saved state"));
    model.readPath(0, first);
  }

  @Override
  public void close() {
    if (owned != null) {
      owned.close();
      owned = null;
    }
    model.close();
  }
}
