package org.estafette.fault;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.algorithm.PeerId;

/**
 * Whom a fault can name at one moment.
 *
 * @param live the participants that are in the run, in order
 * @param nodes the names of the nodes that are in the run, in order
 * @param spared why no fault reaches a target, by its name; it continues a sentence after that
 */
public record Targets(List<PeerId> live, List<String> nodes, Map<String, String> spared) {
  /** Why no fault reaches a node that is cut off. */
  public static final String ISOLATED = "is isolated, so no fault reaches it";

  /** The names of all, participants first. */
  public List<String> names() {
    return Stream.concat(live.stream().map(PeerId::toString), nodes.stream()).toList();
  }

  /** Why a fault cannot reach the target of that name; empty if it can. */
  public Optional<String> obstacle(String name) {
    List<String> all = names();
    return all.contains(name)
        ? Optional.ofNullable(spared.get(name)).map(why -> name + " " + why)
        : Optional.of(name + " is not in the run (expected one of " + String.join(", ", all) + ")");
  }

  /** The participants that a fault can reach. */
  List<PeerId> reached() {
    return live.stream().filter(who -> !spared.containsKey(who.toString())).toList();
  }
}
