package org.estafette.topology;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Random graphs. The same seed gives the same graph; drawn again until connected. */
final class RandomGraphs {
  private static final int ATTEMPTS = 1_000;

  private RandomGraphs() {}

  /**
   * A connected graph whose nodes all have {@code degree} neighbours. Stubs are paired at random
   * (Steger and Wormald); a pair that would make a loop or a double edge is drawn again.
   */
  static Graph regular(int n, int degree, long seed) {
    boolean possible = degree >= 1 && degree < n && (long) n * degree % 2 == 0;
    if (!possible || (degree == 1 && n > 2)) {
      throw Checks.refusal(
          "random-regular: n=%s, degree=%s (expected 2 ≤ degree < n with n × degree even; otherwise"
              + " no connected graph exists)",
          n, degree);
    }
    SplittableRandom random = new SplittableRandom(seed);
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Set<Edge> edges = pairing(n, degree, random);
      if (edges.size() == n * degree / 2) {
        Graph graph = Graph.of(n, edges);
        if (graph.connected()) {
          return graph;
        }
      }
    }
    throw notConnected("random-regular", "n=" + n + ", degree=" + degree, "a larger degree");
  }

  /** Pairs stubs until no valid pair is found; fewer than n·degree/2 edges is a failed attempt. */
  private static Set<Edge> pairing(int n, int degree, SplittableRandom random) {
    int[] stubs = IntStream.range(0, n * degree).map(i -> i / degree).toArray();
    int left = stubs.length;
    Set<Edge> edges = new HashSet<>();
    int misses = 0;
    while (left > 0 && misses < 10 * left + 100) {
      int i = random.nextInt(left);
      int j = random.nextInt(left);
      if (stubs[i] == stubs[j] || !edges.add(new Edge(stubs[i], stubs[j]))) {
        misses++;
        continue;
      }
      misses = 0;
      stubs[Math.max(i, j)] = stubs[--left];
      stubs[Math.min(i, j)] = stubs[--left];
    }
    return edges;
  }

  /** Each of the n(n−1)/2 edges with the same probability, given that the graph is connected. */
  static Graph erdosRenyi(int n, double probability, long seed) {
    double p = probability == 0 ? Math.min(1, 2 * Math.log(Math.max(2, n)) / n) : probability;
    Checks.require(
        p > 0 && p <= 1, "erdos-renyi: probability=%s (expected 0 < probability ≤ 1)", probability);
    SplittableRandom random = new SplittableRandom(seed);
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      List<Edge> edges = new ArrayList<>();
      for (int i = 0; i < n; i++) {
        for (int j = i + 1; j < n; j++) {
          if (random.nextDouble() < p) {
            edges.add(new Edge(i, j));
          }
        }
      }
      Graph graph = Graph.of(n, edges);
      if (graph.connected()) {
        return graph;
      }
    }
    throw notConnected(
        "erdos-renyi",
        "n=" + n + ", probability=" + p,
        "a probability above ln n / n = " + Math.log(n) / n);
  }

  private static IllegalArgumentException notConnected(
      String kind, String settings, String remedy) {
    return Checks.refusal(
        "%s: %s gave no connected graph in %s draws (expected one; use %s)",
        kind, settings, ATTEMPTS, remedy);
  }
}
