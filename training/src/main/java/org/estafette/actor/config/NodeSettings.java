package org.estafette.actor.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Scope;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.DataFiles;
import org.estafette.notice.Notice;

/**
 * Applies the {@linkplain Scope scopes} of the keys on a node that joins a run. A setting that the
 * node may not make is left out with a caution, and not refused: earlier releases took any, and
 * many did no harm.
 */
final class NodeSettings {
  private static final String ROOT = "estafette.";
  private static final String BATCH = ROOT + "model.batch";
  private static final String ACCUMULATE = ROOT + "model.accumulate";
  private static final String DATA = ROOT + "data.path";
  private static final String VALIDATION = ROOT + "data.validation";

  private static final String OF_RUN = "only the coordinator sets it";
  private static final String OF_DATA = "a node sets it only for data of its own";

  private NodeSettings() {}

  /** A configuration without the keys that concern its own machine alone. */
  static Config withoutMachine(Config config) {
    Config rest = config;
    for (String path : values(config).keySet()) {
      if (scope(path) == Scope.MACHINE) {
        rest = rest.withoutPath(path);
      }
    }
    return rest;
  }

  /**
   * A built-in method also takes its options from the section for users' classes, as in {@code
   * data.options.cache}. This moves those that have a scope of their own to their keys, so that the
   * other spelling cannot evade it.
   *
   * @param methods says which methods are chosen
   */
  static Config underOwnNames(Config config, Config methods) {
    Config all = config;
    for (MethodKind<?> kind : MethodKind.ALL) {
      for (Option<?> option : optionsOfChosen(kind, methods)) {
        if (option.scope().isPresent()) {
          String last = option.name().substring(option.name().lastIndexOf('.') + 1);
          all = moved(all, kind.ownSection() + "." + last, kind.section() + "." + option.name());
        }
      }
    }
    return namesClass(methods) ? all : moved(all, "data.options.path", "data.path");
  }

  private static Config moved(Config config, String from, String to) {
    return config.hasPath(ROOT + from)
        ? config.withValue(ROOT + to, config.getValue(ROOT + from)).withoutPath(ROOT + from)
        : config;
  }

  private static String chosen(MethodKind<?> kind, Config config) {
    String path = ROOT + kind.key();
    Config from = config.hasPath(path) ? config : Reference.CONFIG;
    return kind.registeredName(String.valueOf(from.getAnyRef(path)));
  }

  private static List<Option<?>> optionsOfChosen(MethodKind<?> kind, Config config) {
    return kind.methods()
        .find(chosen(kind, config))
        .map(method -> method.methodInfo().options())
        .orElse(List.of());
  }

  /** Whether a class of the user's reads the data, which may be each node's own. */
  private static boolean namesClass(Config config) {
    return MethodKind.DATA.methods().find(chosen(MethodKind.DATA, config)).isEmpty();
  }

  /**
   * What a node may use of its settings.
   *
   * @throws ConfigException if it asks for other privacy than the run has
   */
  static Config allowed(Config run, Config settings, Consumer<Notice> cautions) {
    Config theirs = withDefaults(run);
    Config own = ShortForms.expand(settings, "s");
    boolean ownData = own.hasPath(DATA) || namesClass(own.withFallback(theirs));
    for (Map.Entry<String, ConfigValue> e : values(own).entrySet()) {
      String path = e.getKey();
      Scope scope = scope(path, own, theirs);
      if (scope == Scope.RUN || (scope == Scope.OWN_DATA && !ownData)) {
        own = own.withoutPath(path);
        report(path, e.getValue(), theirs, scope == Scope.RUN ? OF_RUN : OF_DATA, cautions);
      }
    }
    SectionReader v = new SectionReader(theirs.getConfig("estafette"));
    int step = Math.multiplyExact(v.get(ModelSection.BATCH), v.get(ModelSection.ACCUMULATE));
    return withRunsStep(step, own, cautions);
  }

  /** A node's complete configuration with the run's values for reading the data. */
  static Config forRunsData(
      Config run, Config node, Set<String> implied, Consumer<Notice> cautions) {
    Config theirs = withDefaults(run);
    Config all = node;
    for (Map.Entry<String, ConfigValue> e : values(node).entrySet()) {
      String path = e.getKey();
      if (ConfigReader.isTyped(e.getValue()) && scope(path, node, theirs) == Scope.OWN_DATA) {
        if (path.equals(VALIDATION) && !isShare(theirs)) {
          // The run's value is a path on the coordinator's disk, and its file was not fetched.
          throw new ConfigException(
              "this node sets data.validation = "
                  + e.getValue().unwrapped()
                  + " for the run's data (expected the run's validation file); leave that out");
        }
        all =
            theirs.hasPath(path)
                ? all.withValue(path, theirs.getValue(path))
                : all.withoutPath(path);
        Consumer<Notice> shown =
            implied.contains(path.substring(ROOT.length())) ? _ -> {} : cautions;
        report(path, e.getValue(), theirs, OF_DATA + ", and this is the run's", shown);
      }
    }
    return all;
  }

  /** It is not read as a whole, as the node's settings may replace a method that it lacks. */
  private static Config withDefaults(Config run) {
    Config defaults = Reference.defaults(run.withFallback(Reference.CONFIG));
    return run.withFallback(defaults).withFallback(Reference.CONFIG);
  }

  private static Scope scope(String path) {
    return Reference.scope(path.substring(ROOT.length()));
  }

  /** The scope of a setting, where that depends on the values. */
  private static Scope scope(String path, Config own, Config run) {
    if (path.equals(VALIDATION) && (isShare(own) || isShare(run))) {
      return Scope.OWN_DATA; // What is held out is not trained on.
    }
    for (MethodKind<?> kind : MethodKind.ALL) {
      if (scope(path) == Scope.ADJUSTABLE
          && (path.equals(ROOT + kind.key()) || path.startsWith(ROOT + kind.ownSection() + "."))
          && (choosesSamples(kind, run) || choosesSamples(kind, own.withFallback(run)))) {
        return Scope.RUN;
      }
    }
    return scope(path);
  }

  /** A method shows that by an option that is the run's, such as the batches of one step. */
  private static boolean choosesSamples(MethodKind<?> kind, Config config) {
    return optionsOfChosen(kind, config).stream()
        .anyMatch(option -> option.scope().orElse(null) == Scope.RUN);
  }

  private static boolean isShare(Config config) {
    return DataFiles.isShare(String.valueOf(config.getAnyRef(VALIDATION)));
  }

  private static void report(
      String path, ConfigValue given, Config run, String why, Consumer<Notice> cautions) {
    String key = path.substring(ROOT.length());
    String theirs = run.hasPath(path) ? String.valueOf(run.getAnyRef(path)) : "none";
    String own = String.valueOf(given.unwrapped());
    if (own.equals(theirs)) {
      return;
    }
    String shown = theirs.isEmpty() ? "none" : VisibleText.of(theirs);
    if (key.startsWith("privacy.")) {
      // To go on would send what its owner may believe to be protected.
      throw new ConfigException(
          "this node sets "
              + key
              + " = "
              + own
              + " (expected "
              + shown
              + ", as in the run): "
              + why
              + ", so leave it out or have the run started with it");
    }
    cautions.accept(
        Notice.caution(key + " = " + own + " is not used: " + why + "; the run has " + shown));
  }

  /** Batch and accumulation may change only so that a step keeps its samples. */
  private static Config withRunsStep(int step, Config own, Consumer<Notice> cautions) {
    if (!own.hasPath(BATCH) && !own.hasPath(ACCUMULATE)) {
      return own;
    }
    SectionReader v = new SectionReader(own.withFallback(Reference.CONFIG).getConfig("estafette"));
    int accumulate = v.get(ModelSection.ACCUMULATE);
    int wanted = own.hasPath(BATCH) ? v.get(ModelSection.BATCH) : step / accumulate;
    int batch = Math.clamp(wanted, 1, step);
    while (step % batch != 0) {
      batch--;
    }
    if (batch != wanted || (own.hasPath(ACCUMULATE) && accumulate != step / batch)) {
      cautions.accept(
          Notice.caution(
              "a step of this run has "
                  + step
                  + " samples on every node, so this one uses"
                  + " model.batch = "
                  + batch
                  + " and model.accumulate = "
                  + step / batch));
    }
    String origin = own.getValue(own.hasPath(BATCH) ? BATCH : ACCUMULATE).origin().description();
    return own.withValue(BATCH, ConfigValueFactory.fromAnyRef(batch, origin))
        .withValue(ACCUMULATE, ConfigValueFactory.fromAnyRef(step / batch, origin));
  }

  /** The values in the section {@code estafette}, by their sorted paths. */
  private static Map<String, ConfigValue> values(Config config) {
    Map<String, ConfigValue> values = new TreeMap<>();
    config.withOnlyPath("estafette").entrySet().forEach(e -> values.put(e.getKey(), e.getValue()));
    return values;
  }
}
