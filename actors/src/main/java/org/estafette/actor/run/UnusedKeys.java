package org.estafette.actor.run;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.MethodKind;
import org.estafette.actor.config.RunConfig;
import org.estafette.algorithm.method.StrategyKind;
import org.jspecify.annotations.Nullable;

/**
 * Finds configured keys that have no effect in this run, such as {@code outer.rate} for a relay,
 * which has no outer step. Only values that differ from the default are reported, as a default may
 * not have been set by the user.
 */
final class UnusedKeys {
  /** Keys with this prefix have an effect only if the condition holds. */
  private record Rule(String prefix, String needs, Predicate<RunConfig> holds) {}

  private static final List<Rule> RULES =
      List.of(
          new Rule("topology.", "strategy = relay or gossip", RunConfig::withoutServer),
          new Rule("relay.", "strategy = relay", c -> c.strategyKind() == StrategyKind.RELAY),
          new Rule("gossip.", "strategy = gossip", c -> c.strategyKind() == StrategyKind.GOSSIP),
          new Rule("outer.", "a server", c -> !c.withoutServer()),
          new Rule("staleness.", "a server", c -> !c.withoutServer()),
          new Rule("grace.", "strategy = async", c -> c.strategyKind() == StrategyKind.ASYNC),
          new Rule("strategy-options", "a custom strategy", c -> c.ownStrategy().named()),
          new Rule(
              "topology.",
              "a gossip.method that has no graph of its own",
              c -> c.ownGraph().isEmpty()),
          new Rule(
              "topology.weights", "strategy = gossip", c -> c.strategyKind() != StrategyKind.RELAY),
          new Rule(
              "topology.lazy", "strategy = gossip", c -> c.strategyKind() != StrategyKind.RELAY),
          new Rule("topology.edge-weight", "topology.weights = edge", c -> weights(c, "edge")),
          new Rule("topology.degree", "topology.kind = random-regular", c -> kind(c, "random-reg")),
          new Rule("topology.probability", "topology.kind = erdos-renyi", c -> kind(c, "erdos")),
          new Rule("topology.rows", "a torus", c -> kind(c, "torus") || kind(c, "twisted")),
          new Rule("topology.edges", "topology.kind = edges", c -> kind(c, "edges")));

  private UnusedKeys() {}

  private static boolean kind(RunConfig config, String prefix) {
    return config.topology().kind().startsWith(prefix);
  }

  private static boolean weights(RunConfig config, String name) {
    return config.topology().weights().equals(name);
  }

  /** Reports one line per reason, with the keys concerned. */
  static void report(RunConfig config, Consumer<String> notices) {
    Config given = config.source().getConfig("estafette");
    Config reference = ConfigReader.reference().getConfig("estafette");
    Map<String, TreeSet<String>> unused = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> e : given.entrySet()) {
      String key = e.getKey();
      if (same(e.getValue(), reference.hasPath(key) ? reference.getValue(key) : null)) {
        continue;
      }
      RULES.stream()
          .filter(r -> key.startsWith(r.prefix()) && !r.holds().test(config))
          .map(Rule::needs)
          .findFirst()
          .or(() -> Optional.ofNullable(MethodKind.neededBy(key, given)))
          .ifPresent(needs -> unused.computeIfAbsent(needs, n -> new TreeSet<>()).add(key));
    }
    unused.forEach((needs, keys) ->
        notices.accept(
            "caution   no effect in this run: "
                + String.join(", ", keys)
                + " (needs "
                + needs
                + ")"));
  }

  private static boolean same(ConfigValue given, @Nullable ConfigValue reference) {
    Object a = given.unwrapped();
    Object b = reference == null ? null : reference.unwrapped();
    return a instanceof Number x && b instanceof Number y
        ? x.doubleValue() == y.doubleValue()
        : Objects.equals(a, b);
  }
}
