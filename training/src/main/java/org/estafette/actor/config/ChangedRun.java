package org.estafette.actor.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.Option;

/**
 * Puts new settings over the configuration of a run that has begun, when it is resumed or joined.
 * The run keeps all else, except values that only suited what was replaced.
 */
final class ChangedRun {
  private static final String ROOT = "estafette.";
  private static final String KEPT = "kept from the resumed run";

  private ChangedRun() {}

  /**
   * The run's configuration with the settings.
   *
   * @param run resolved
   * @param settings resolved
   */
  static Config of(Config run, Config settings) {
    Config all = run.withFallback(Reference.CONFIG);
    Config changes = ConfigFactory.empty();
    for (Map.Entry<String, ConfigValue> e : settings.entrySet()) {
      if (!has(all, e)) {
        changes = changes.withValue(e.getKey(), e.getValue());
      }
    }
    Config rest = Tuning.refit(all, changes).withFallback(run);
    for (MethodKind<?> kind : List.of(MethodKind.INNER, MethodKind.OUTER)) {
      rest = withoutFormerDefaults(kind, rest, all, changes);
    }
    return settings.withFallback(withMovedTokenizer(rest, changes));
  }

  /** The tokenizer in a model's folder moves with the model. */
  private static Config withMovedTokenizer(Config run, Config changes) {
    String model = ROOT + "model.init";
    String tokenizer = ROOT + "data.tokenizer";
    return changes.hasPath(model)
            && run.hasPath(model)
            && run.hasPath(tokenizer)
            && run.getValue(tokenizer).equals(run.getValue(model))
        ? run.withValue(tokenizer, changes.getValue(model))
        : run;
  }

  /** A method that replaces another gets its own defaults, not the other's. */
  private static Config withoutFormerDefaults(
      MethodKind<?> kind, Config run, Config all, Config changes) {
    if (!changes.hasPath(ROOT + kind.key())) {
      return run;
    }
    Config former = Reference.defaults(all).withFallback(Reference.CONFIG);
    List<Option<?>> options =
        kind.methods()
            .find(String.valueOf(changes.getAnyRef(ROOT + kind.key())))
            .map(MethodProvider::methodInfo)
            .map(method -> method.options())
            .orElse(List.of());
    Config rest = run;
    for (Option<?> option : options) {
      String path = ROOT + kind.section() + "." + option.name();
      if (rest.hasPath(path) && rest.getValue(path).equals(former.getValue(path))) {
        rest = rest.withoutPath(path);
      }
    }
    return rest;
  }

  /**
   * The same for a file, with which a run is resumed. What the run has beyond the file, such as the
   * options of its first command line, is marked for {@link #notes}.
   */
  static Config withFile(Config run, Config file) {
    Config all = run.withFallback(Reference.CONFIG);
    Config defaults = Reference.defaults(all).withFallback(Reference.CONFIG);
    var chosen = Tuning.chosenKeys(all);
    Config rest = run;
    for (Map.Entry<String, ConfigValue> e : run.entrySet()) {
      String path = e.getKey();
      if (!has(defaults, e)
          && !chosen.contains(path)
          && !path.equals(ROOT + "tuning")
          && !FormerDefaults.has(path)
          && !FormerDefaults.wasDefault(path, e.getValue())) {
        rest = rest.withValue(path, e.getValue().withOrigin(ConfigOriginFactory.newSimple(KEPT)));
      }
    }
    String count = ROOT + "workers.count";
    if (file.hasPath(count) && !file.getValue(count).equals(all.getValue(count))) {
      rest = rest.withoutPath(ROOT + "workers.speeds"); // They were those of other workers.
    }
    return of(rest, file.withoutPath(ROOT + "tuning"));
  }

  /** Names the settings that a run keeps although the file that resumes it lacks them. */
  static List<String> notes(Config all) {
    List<String> kept =
        all.withOnlyPath("estafette").entrySet().stream()
            .filter(e -> e.getValue().origin().description().equals(KEPT))
            .map(e -> e.getKey().substring(ROOT.length()))
            .sorted()
            .toList();
    return kept.isEmpty()
        ? List.of()
        : List.of(KEPT + ", as the file does not set them: " + String.join(", ", kept));
  }

  private static boolean has(Config config, Map.Entry<String, ConfigValue> e) {
    return config.hasPath(e.getKey()) && config.getValue(e.getKey()).equals(e.getValue());
  }
}
