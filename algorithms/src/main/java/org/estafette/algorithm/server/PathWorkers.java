package org.estafette.algorithm.server;

import java.util.List;
import org.estafette.algorithm.path.PathModel;
import org.estafette.algorithm.path.PathShape;

/** Which worker trains which path. A worker's path is the shard of its latest round. */
final class PathWorkers {
  private final PathModel.Rules rules;
  private final PathShape shape;
  private final KnownWorkers knownWorkers;
  private final double meanSize;

  PathWorkers(PathModel model, KnownWorkers knownWorkers) {
    this.rules = model.rules();
    this.shape = model.plan().shape();
    this.knownWorkers = knownWorkers;
    this.meanSize = rules.sizes().stream().mapToLong(size -> size).average().orElseThrow();
  }

  /**
   * The path of a worker's next round: the one that lags most. A change costs the worker its
   * moments, so its own path may lead by a turn. Each other worker on a path counts as a turn that
   * the path has had, or else all would rush to the same one.
   *
   * @param progress steps taken or assigned on each path
   */
  int choose(KnownWorkers.Member member, long[] progress) {
    double[] lead = new double[progress.length];
    for (int path = 0; path < lead.length; path++) {
      lead[path] = progress[path] * (rules.bySize() ? meanSize / rules.sizes().get(path) : 1);
    }
    for (KnownWorkers.Member m : knownWorkers.all()) {
      if (m.live() && m.hasShard) {
        lead[m.busyShard] += m == member ? -rules.turn() : rules.turn();
      }
    }
    int chosen = member.hasShard ? member.busyShard : 0;
    for (int path = 0; path < lead.length; path++) {
      chosen = lead[path] < lead[chosen] ? path : chosen;
    }
    return chosen;
  }

  /** The live workers whose paths have the same module at that level as the member's. */
  List<KnownWorkers.Member> sharing(KnownWorkers.Member member, int level) {
    int choice = shape.choice(member.busyShard, level);
    return knownWorkers.all().stream()
        .filter(m ->
            m == member || (m.live() && m.hasShard && shape.choice(m.busyShard, level) == choice))
        .toList();
  }

  /** How many times as fast as that speed the workers are together; unknown speeds count as it. */
  static double together(List<KnownWorkers.Member> workers, double speed) {
    return workers.stream()
        .mapToDouble(m -> Double.isNaN(m.speed() / speed) ? 1 : m.speed() / speed)
        .sum();
  }

  /** The speed of the fastest; NaN if none is known. */
  static double fastest(List<KnownWorkers.Member> workers) {
    return workers.stream()
        .mapToDouble(KnownWorkers.Member::speed)
        .filter(speed -> !Double.isNaN(speed))
        .max()
        .orElse(Double.NaN);
  }
}
