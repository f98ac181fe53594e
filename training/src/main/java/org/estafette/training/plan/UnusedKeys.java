package org.estafette.training.plan;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.RowProvider;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.notice.Notice;
import org.estafette.notice.Topic;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.reference.DeclaredKeys;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Source;
import org.estafette.training.method.ConfiguredPeers;

/**
 * Finds configured keys that have no effect in this run, such as {@code outer.rate} for a relay,
 * which has no outer step. A default is reported only if the user has set it, as a run's folder
 * lists them all; what tuning chose is not reported. A node leaves the run's settings to the
 * coordinator, since it is not told which of them tuning chose.
 */
public final class UnusedKeys {
  /** This key, or the keys of this section, have an effect only if the condition holds. */
  public record Rule(String prefix, String needs, Predicate<RunConfig> holds) {
    boolean covers(String key) {
      return key.equals(prefix) || key.startsWith(prefix.endsWith(".") ? prefix : prefix + ".");
    }
  }

  private static final List<Rule> RULES =
      List.of(
          new Rule("topology.", "strategy = relay or gossip", RunConfig::withoutServer),
          new Rule("relay.", "strategy = relay", c -> c.strategyKind() == StrategyKind.RELAY),
          new Rule("gossip.", "strategy = gossip", c -> c.strategyKind() == StrategyKind.GOSSIP),
          new Rule("outer.", "a server", c -> !c.withoutServer()),
          new Rule("staleness.", "a server", c -> !c.withoutServer()),
          new Rule("grace.", "strategy = async", c -> c.strategyKind() == StrategyKind.ASYNC),
          new Rule("staleness.", "strategy = async", c -> !c.synchronous()),
          new Rule(
              "outer.weight",
              "strategy = async",
              c -> !c.synchronous() || is(c, "outer.weight", "by-steps")),
          new Rule(
              "outer.averaging",
              "another outer.weight than by-steps",
              c -> !is(c, "outer.weight", "by-steps")),
          new Rule(
              "outer.averaging",
              "another outer.weight than by-agreement",
              c -> !c.synchronous() || !c.server().outer().byAgreement()),
          new Rule("schedule.scaling", "schedule.scope = run", c -> !c.schedule().perShard()),
          new Rule(
              "local-steps.use-all",
              "strategy = async and a run by epochs",
              c ->
                  (c.strategyKind() == StrategyKind.ASYNC && !is(c, "epochs", "off"))
                      || c.schedule().scaling() > 1
                      || c.server().outer().byAgreement()),
          ofAdapters("model.base"),
          ofAdapters("model.lora.alpha"),
          ofAdapters("model.lora.targets"),
          ofAdapters("model.lora.tokens"),
          new Rule("rewards.", "--reward", c -> c.rewards().enabled()),
          new Rule(
              "evaluation.batches",
              "a validation loss, which --reward does not compute",
              c -> !c.rewards().enabled()),
          new Rule("model.context", "text or chats", c -> !hasRows(c)),
          new Rule(
              "data.path",
              "workers that are not your own program, which reads its own data",
              c -> !c.data().kind().name().equals("process")),
          new Rule(
              "shards.queue",
              "a program of your own, and outer.weight = by-agreement",
              c -> c.model().external() && c.server().outer().byAgreement()),
          new Rule("model.fine-tuning", "recipe = adaptive", c -> is(c, "tuning", "on")),
          new Rule(
              "outer.averaging",
              "strategy = sync",
              c -> c.strategyKind() != StrategyKind.ASYNC || c.ownStrategy().named()),
          new Rule(
              "grace.predictive",
              "a duration as grace.window",
              c -> !is(c, "grace.window", "auto") && !is(c, "grace.window", "slack")),
          new Rule(
              "local-steps.dynamic",
              "local-steps.schedule = auto",
              c -> is(c, "local-steps.schedule", "auto")),
          new Rule(
              "local-steps.least",
              "local-steps.schedule = dylu",
              c -> !c.localSteps().schedule().name().equals("fixed")),
          new Rule(
              "inner.",
              "workers that are not your own program, which brings its optimizer",
              c -> !c.model().external()),
          new Rule(
              "inner.rate",
              "an inner.optimizer that does not find its own",
              c -> !is(c, "inner.optimizer", "delta-sgd") && !is(c, "inner.optimizer", "newton")),
          new Rule(
              "inner.optimizer",
              "a gossip.method that has no optimizer of its own",
              c -> ConfiguredPeers.optimizer(c).isEmpty()),
          new Rule("gateway.host", "--invite", RunConfig::hasInvitation),
          new Rule("gateway.port", "--invite", RunConfig::hasInvitation),
          new Rule(
              "gateway.bind-host", "--invite or --machines", c -> c.network().gateway().open()),
          new Rule("gateway.await-machines", "--machines", c -> c.network().gateway().machines()),
          new Rule("gateway.machines-direct", "--machines", c -> c.network().gateway().machines()),
          new Rule("gateway.direct", "--invite", RunConfig::hasInvitation),
          new Rule("gateway.members", "--invite", RunConfig::hasInvitation),
          new Rule("exchange.codec", "a server", c -> !c.withoutServer()),
          new Rule("exchange.error-feedback", "a server", c -> !c.withoutServer()),
          new Rule("exchange.flush-every", "a server", c -> !c.withoutServer()),
          new Rule("exchange.route", "a server", c -> !c.withoutServer()),
          new Rule("exchange.step-ahead", "a server", c -> !c.withoutServer()),
          new Rule("exchange.on-device", "a server", c -> !c.withoutServer()),
          new Rule("strategy-options", "a custom strategy", c -> c.ownStrategy().named()),
          new Rule(
              "topology.", "a method that has no graph of its own", c -> c.ownGraph().isEmpty()),
          new Rule(
              "topology.weights", "strategy = gossip", c -> c.strategyKind() != StrategyKind.RELAY),
          new Rule(
              "topology.lazy", "strategy = gossip", c -> c.strategyKind() != StrategyKind.RELAY),
          new Rule(
              "topology.edge-weight",
              "topology.weights = edge",
              c -> c.topology().weights().equals("edge")));

  private UnusedKeys() {}

  private static Rule ofAdapters(String key) {
    return new Rule(key, "adapters, as with --lora", c -> c.model().lora().isPresent());
  }

  private static boolean is(RunConfig config, String key, String value) {
    return config.text(key).equalsIgnoreCase(value);
  }

  private static boolean hasRows(RunConfig config) {
    return MethodKind.DATA.provider(config.data().kind()) instanceof RowProvider;
  }

  /** Reports one line per reason, with the keys concerned. */
  public static void report(RunConfig config, Consumer<Notice> notices) {
    Config reference = ConfigReader.reference().getConfig("estafette");
    Map<String, TreeSet<String>> unused = new TreeMap<>();
    for (Setting setting : config.settings().all().toList()) {
      String key = setting.key();
      boolean isDefault =
          config.hasDefault(key)
              || (reference.hasPath(key) && reference.getValue(key).equals(setting.value()));
      if (setting.isTuned()
          || setting.source() == Source.COORDINATOR
          || (isDefault && !config.isSet(key))) {
        continue;
      }
      needs(key, config)
          .ifPresent(needs -> unused.computeIfAbsent(needs, n -> new TreeSet<>()).add(key));
    }
    unused.forEach((needs, keys) -> {
      String text = "no effect in this run: " + String.join(", ", keys) + " (needs " + needs + ")";
      boolean ofTransform =
          DeclaredKeys.choiceFor(
                  MethodKind.TRANSFORM,
                  asOption(keys.first()),
                  config.source().getConfig("estafette"))
              .equals(Optional.of(needs));
      notices.accept(
          Notice.caution(text).about(ofTransform ? Topic.UNUSED_TRANSFORM : Topic.GENERAL));
    });
  }

  /** Reports the keys that have no effect on this kind of data. */
  public static void report(RunConfig config, Dataset data, Consumer<Notice> notices) {
    if (config.data().packTokens() > 0 && !(data instanceof ExampleDataset)) {
      notices.accept(Notice.caution("no effect in this run: data.pack-tokens (needs chats)"));
    }
  }

  /** Whether a key, relative to {@code estafette}, has no effect in this run. */
  public static boolean isUnused(String key, RunConfig config) {
    return needs(key, config).isPresent();
  }

  /** What a run would need for the key to have an effect; empty if it has one. */
  public static Optional<String> needs(String key, RunConfig config) {
    if (key.equals("outer.weight") && config.server().outer().byAgreement()) {
      return Optional.empty();
    }
    return Stream.concat(
            RULES.stream(), Extensions.gather(PlanExtension.class, PlanExtension::conditions))
        .filter(r -> r.covers(key) && !r.holds().test(config))
        .map(Rule::needs)
        .findFirst()
        .or(() ->
            Optional.ofNullable(
                DeclaredKeys.neededBy(asOption(key), config.source().getConfig("estafette"))));
  }

  private static String asOption(String key) {
    return key.replaceAll("\\.(partition-|order-|transform-)?options\\.", ".");
  }
}
