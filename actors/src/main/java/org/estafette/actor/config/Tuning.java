package org.estafette.actor.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.method.StrategyKind;
import org.jspecify.annotations.Nullable;

/**
 * What {@code estafette.tuning} chooses for a run: Muon, few local steps, pushes that weigh by
 * speed, and compression where the link is slow. The defaults of the reference configuration are
 * those of the first release, so that files written for it keep their meaning.
 */
final class Tuning {
  private static final String KEY = "estafette.tuning";
  private static final String COUNT = "estafette.local-steps.count";
  private static final String SCHEDULE = "estafette.local-steps.schedule";

  /** Setting a key in one of these sections turns tuning off. */
  private static final List<String> MANUAL =
      List.of("local-steps", "outer", "staleness", "grace", "inner");

  /** AdamW's usual beta1 would have a slow worker follow gradients of many rounds ago. */
  private static final Config INNER =
      ConfigFactory.parseString(
          "estafette.inner { optimizer = muon, momentum = 0.9, beta1 = 0.7 }");

  /** The learning rate of one worker alone, with a model up to {@link #WIDTH} wide. */
  private static final double RATE = 0.02;

  private static final int WIDTH = 64;

  private static final Config WITH_SERVER =
      ConfigFactory.parseString(
          """
          estafette {
            local-steps { count = 3, schedule = by-cost }
            outer { rule = sgd, weight = by-speed }
            grace.window = auto
            exchange.codec = auto
          }
          """);

  /** Synchronous rounds do not overlap. */
  private static final Config ASYNC =
      ConfigFactory.parseString("estafette.exchange.overlap = auto").withFallback(WITH_SERVER);

  private static final Config WITHOUT_SERVER =
      ConfigFactory.parseString("estafette.local-steps { count = 2, schedule = by-cost }");

  /**
   * Averaging whole models of distant workers, which are rounds old, undoes much of each step. All
   * nodes must relay alike, so those of the first release get this choice too.
   */
  private static final Config RELAY =
      ConfigFactory.parseString("estafette.relay { form = mix, mix = 0.8 }");

  /** Where a joining node finds values that the first release does not know. */
  private static final String SENT = "estafette.tuned";

  /** The reason for each choice, in display order. */
  private static final List<Map.Entry<String, String>> REASONS =
      List.of(
          Map.entry("inner.optimizer", "needs at most half of AdamW's steps"),
          Map.entry("inner.rate", "higher with more workers, lower for wider models"),
          Map.entry(
              "local-steps.schedule",
              "short rounds learn best, so they are as short as the network allows"),
          Map.entry("outer.rule", "momentum overshoots in rounds this short"),
          Map.entry("outer.weight", "more workers make a step better, not longer"),
          Map.entry("grace.window", "workers that finish together continue from the same model"),
          Map.entry("relay.form", "stale models of distant workers slow training less"),
          Map.entry("exchange.codec", "compresses only on slow links"));

  private Tuning() {}

  /** The chosen settings, each with its reason. */
  static List<String> reasons(RunConfig config) {
    Config all = config.source();
    return REASONS.stream()
        // External processes bring their own optimizers.
        .filter(r -> !config.model().external() || !r.getKey().startsWith("inner."))
        .filter(r -> chose(all, "estafette." + r.getKey()))
        .map(r ->
            r.getKey() + " = " + all.getAnyRef("estafette." + r.getKey()) + ": " + r.getValue())
        .toList();
  }

  /**
   * The optimizer. The mean of more workers is less noisy and tolerates a higher learning rate.
   * Wider models need a lower one: the spectral norm of Muon's step grows with √width.
   */
  private static Config inner(Config all) {
    double exact =
        RATE
            * Math.pow(workers(all), 0.2)
            * Math.sqrt((double) WIDTH / Math.max(WIDTH, width(all)));
    double rate = BigDecimal.valueOf(exact).round(new MathContext(2)).doubleValue();
    return INNER.withValue("estafette.inner.rate", ConfigValueFactory.fromAnyRef(rate));
  }

  /**
   * With more workers, one's unsent steps predict the mean less well: 1 for one, 0.5 for four or
   * more.
   */
  private static Config stepAhead(Config all) {
    double share = Math.max(0.5, Math.round(10 / Math.sqrt(workers(all))) / 10.0);
    return ConfigValueFactory.fromAnyRef(share).atPath("estafette.exchange.step-ahead");
  }

  private static int workers(Config all) {
    return values(all).count("workers.count", 1);
  }

  private static int width(Config all) {
    SectionReader v = values(all);
    return MethodKind.MODEL
        .methods()
        .find(v.text("model.kind"))
        .map(model -> {
          StrategyKind any = model.methodInfo().strategies().iterator().next();
          return model.width(MethodKind.MODEL.choose(v, any).values());
        })
        .orElse(0);
  }

  private static SectionReader values(Config all) {
    return new SectionReader(
        ShortForms.expand(all, "s").withFallback(ConfigReader.reference()).getConfig("estafette"));
  }

  /** All values that tuning may choose for this configuration. */
  private static Config choices(Config all) {
    return inner(all).withFallback(ASYNC).withFallback(stepAhead(all));
  }

  /** Local steps and merging for the run's strategy. */
  private static Config exchange(Config all) {
    return switch (String.valueOf(all.getAnyRef("estafette.strategy"))) {
      case "async" -> ASYNC.withFallback(stepAhead(all));
      case "relay" -> WITHOUT_SERVER.withFallback(RELAY);
      case "gossip" -> WITHOUT_SERVER;
      default -> WITH_SERVER.withFallback(stepAhead(all));
    };
  }

  private static boolean isAuto(Config config, String path) {
    return config.hasPath(path) && config.getAnyRef(path).equals("auto");
  }

  /**
   * Switches tuning on for a run without a file, unless its settings set {@code tuning} or a key of
   * the {@link #MANUAL} sections.
   */
  static Config suggest(Config settings) {
    Config steering = isAuto(settings, COUNT) ? settings.withoutPath(COUNT) : settings;
    boolean decided =
        settings.hasPath(KEY) && !settings.getString(KEY).equals("auto")
            || MANUAL.stream()
                .anyMatch(
                    section -> !steering.withOnlyPath("estafette." + section).entrySet().isEmpty());
    return decided ? settings : settings.withValue(KEY, ConfigValueFactory.fromAnyRef("on"));
  }

  /**
   * The user's configuration with the chosen values as its fallback, and {@code tuning} resolved to
   * on or off.
   *
   * @param given what the user has set in the section {@code estafette}
   * @param all the user's configuration with the reference as its fallback
   */
  static Config choose(@Nullable ConfigObject given, Config all, Config own) {
    Config chosen = chosen(given, all);
    Config counted = own;
    if (isAuto(all, COUNT)) {
      // "auto" is resolved even without tuning; other nodes and the run's folder get a number.
      counted =
          (isAuto(all, SCHEDULE) ? own.withoutPath(SCHEDULE) : own)
              .withoutPath(COUNT)
              .withFallback(exchange(all).withOnlyPath("estafette.local-steps"));
    }
    return counted
        .withValue(KEY, ConfigValueFactory.fromAnyRef(chosen.isEmpty() ? "off" : "on"))
        .withFallback(chosen);
  }

  private static Config chosen(@Nullable ConfigObject given, Config all) {
    String tuning =
        new SectionReader(all.getConfig("estafette")).oneOf("tuning", "auto", "on", "off");
    if (!tuning.equals("on")) {
      return ConfigFactory.empty();
    }
    Config exchange = exchange(all);
    if (given != null && given.toConfig().hasPath("exchange.bits")) {
      exchange = exchange.withoutPath("estafette.exchange.codec");
    }
    if (given != null && given.containsKey("relay")) {
      exchange = exchange.withoutPath("estafette.relay");
    }
    // The tuned learning rate suits only the tuned optimizer.
    boolean ownOptimizer = given != null && given.toConfig().hasPath("inner.optimizer");
    return ownOptimizer ? exchange : exchange.withFallback(inner(all));
  }

  /** Whether a value of a complete configuration is one that was chosen for the run. */
  static boolean chose(Config all, String path) {
    if (!all.hasPath(KEY) || !all.getString(KEY).equals("on")) {
      return false;
    }
    Config choices = choices(all).withFallback(RELAY);
    return choices.hasPath(path) && choices.getValue(path).equals(all.getValue(path));
  }

  /** Moves chosen values to their own section, which joining nodes of the first release ignore. */
  static Config isolateChoices(Config sent) {
    Config choices =
        choices(sent)
            .withValue("estafette.compute.precision", ConfigValueFactory.fromAnyRef("auto"));
    Config rest = sent;
    for (Map.Entry<String, ConfigValue> e : sent.entrySet()) {
      if (choices.hasPath(e.getKey()) && choices.getValue(e.getKey()).equals(e.getValue())) {
        rest =
            rest.withoutPath(e.getKey())
                .withValue(SENT + e.getKey().substring("estafette".length()), e.getValue());
      }
    }
    if (rest.hasPath(SENT + ".exchange.overlap")) {
      // Workers on those nodes may get prefetched rounds too, and need the buffers.
      rest = rest.withValue("estafette.exchange.overlap", ConfigValueFactory.fromAnyRef(true));
    }
    return rest.withValue(KEY, ConfigValueFactory.fromAnyRef("off"));
  }

  /** The reverse of {@link #isolateChoices}. */
  static Config mergeChoices(Config sent) {
    return sent.hasPath(SENT)
        ? sent.getConfig(SENT).atPath("estafette").withFallback(sent.withoutPath(SENT))
        : sent;
  }
}
