package org.estafette.algorithm.server.parameters;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.estafette.algorithm.outer.Frozen;
import org.estafette.memory.Coverage;
import org.estafette.memory.FlatVector;

/**
 * Cuts the parameters into parts such that each worker's coverage contains a part entirely or not
 * at all. The cut is cached while the coverages stay the same.
 */
public final class CoverageParts {
  private final long length;
  private Set<Coverage> cutBy = Set.of();
  private List<Coverage> parts = List.of();
  private Frozen uncovered = new Frozen(Coverage.NONE);

  public CoverageParts(long length) {
    this.length = length;
  }

  /** The parts that at least one of the coverages has. */
  public List<Coverage> of(Collection<Coverage> coverages) {
    Set<Coverage> distinct = new HashSet<>(coverages);
    if (!distinct.equals(cutBy)) {
      cutBy = distinct;
      cut();
    }
    return parts;
  }

  /** The parameters that none of the latest coverages contains. */
  public Frozen uncovered() {
    return uncovered;
  }

  public static boolean has(Coverage coverage, Coverage part) {
    return coverage.contains(part.from(0));
  }

  /** Within a part, into ← Σ weight·Δ. */
  public static void weightedSum(
      Coverage part, FlatVector into, FlatVector[] deltas, double[] weights) {
    for (int r = 0; r < part.ranges(); r++) {
      for (long i = part.from(r); i < part.to(r); i++) {
        double sum = 0;
        for (int j = 0; j < deltas.length; j++) {
          sum += weights[j] * deltas[j].get(i);
        }
        into.set(i, sum);
      }
    }
  }

  private void cut() {
    long[] bounds =
        cutBy.stream()
            .map(coverage -> coverage.within(length))
            .flatMapToLong(CoverageParts::bounds)
            .sorted()
            .distinct()
            .toArray();
    Coverage[] coverages = cutBy.toArray(Coverage[]::new);
    Map<List<Boolean>, Coverage.Builder> byOwners = new LinkedHashMap<>();
    Coverage.Builder covered = Coverage.builder();
    for (int b = 0; b + 1 < bounds.length; b++) {
      long from = bounds[b];
      List<Boolean> owners = Arrays.stream(coverages).map(c -> c.contains(from)).toList();
      if (owners.contains(true)) {
        byOwners.computeIfAbsent(owners, o -> Coverage.builder()).range(from, bounds[b + 1]);
        covered.range(from, bounds[b + 1]);
      }
    }
    parts = byOwners.values().stream().map(Coverage.Builder::build).toList();
    uncovered = uncovered.replacedBy(covered.build().rest(length));
  }

  private static LongStream bounds(Coverage coverage) {
    return IntStream.range(0, coverage.ranges())
        .boxed()
        .flatMapToLong(r -> LongStream.of(coverage.from(r), coverage.to(r)));
  }
}
