package org.estafette.algorithm.privacy.masks;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.estafette.algorithm.KeyMessage;

/**
 * What a server can work out from everything that reached it. Each masked push is an equation in
 * the push and the masks whose seeds it lacks; a push is uncovered if the equations determine it.
 */
final class CuriousServer {
  private final List<Map<String, Double>> equations = new ArrayList<>();
  private final Set<String> pushes = new TreeSet<>();
  private final Set<String> seeds = new HashSet<>();

  /**
   * Notes a masked push.
   *
   * @param content the same for pushes that are the same before masking
   * @param round the list of participants that it was masked for
   */
  void sawPush(int slot, String content, KeyMessage round) {
    pushes.add(content);
    Map<String, Double> terms = new HashMap<>(Map.of(content, 1.0));
    for (int other : round.values().keySet()) {
      terms.put(mask(round, slot, other), slot <= other ? 1.0 : -1.0);
    }
    equations.add(terms);
  }

  void sawSeeds(KeyMessage m) {
    m.values().keySet().forEach(other -> seeds.add(mask(m, m.header().sender().slot(), other)));
  }

  private static String mask(KeyMessage round, int a, int b) {
    return "mask " + round.header().round() + ":" + Math.min(a, b) + "-" + Math.max(a, b);
  }

  /** The pushes that some combination of the equations yields, by Gaussian elimination. */
  List<String> uncovered() {
    List<Map.Entry<String, Map<String, Double>>> basis = new ArrayList<>();
    for (Map<String, Double> equation : equations) {
      Map<String, Double> rest = reduce(equation, basis);
      rest.keySet().stream().findFirst().ifPresent(pivot -> basis.add(Map.entry(pivot, rest)));
    }
    return pushes.stream().filter(push -> reduce(Map.of(push, 1.0), basis).isEmpty()).toList();
  }

  private Map<String, Double> reduce(
      Map<String, Double> equation, List<Map.Entry<String, Map<String, Double>>> basis) {
    Map<String, Double> rest = new HashMap<>(equation);
    rest.keySet().removeAll(seeds);
    for (Map.Entry<String, Map<String, Double>> row : basis) {
      double factor = rest.getOrDefault(row.getKey(), 0.0) / row.getValue().get(row.getKey());
      row.getValue().forEach((term, c) -> rest.merge(term, -factor * c, Double::sum));
    }
    rest.values().removeIf(c -> Math.abs(c) < 1e-9);
    return rest;
  }
}
