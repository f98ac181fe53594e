package org.estafette.training.config;

import com.typesafe.config.Config;
import java.util.function.Consumer;
import org.estafette.algorithm.method.Scope;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.DataFiles;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionProvider;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.reference.ChosenMethods;
import org.estafette.training.config.reference.DeclaredKeys;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.reference.ShortForms;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;

/**
 * Applies the {@linkplain Scope scopes} of the keys on a node that joins a run. A setting that the
 * node may not make is left out with a caution, and not refused, so that all machines can share one
 * command line.
 */
public final class NodeSettings {
  private static final String ROOT = "estafette.";
  private static final String BATCH = "model.batch";
  private static final String ACCUMULATE = "model.accumulate";
  private static final String DATA = ROOT + "data.path";
  private static final String VALIDATION = ROOT + "data.validation";

  private static final String OF_RUN = "only the coordinator sets it";
  private static final String OF_DATA = "a node sets it only for data of its own";

  private NodeSettings() {}

  /**
   * The configuration of a node that joins.
   *
   * @param sent by the coordinator
   * @param cautions called for each of the node's settings that is not used as it was given
   * @throws ConfigException if the node differs from the run in a key on which they must agree
   */
  public static RunConfig resolve(Settings sent, Settings given, Consumer<Notice> cautions) {
    Settings own = Resolver.checked(given);
    Config methods = own.over(sent).tree();
    Settings run = withoutMachine(ChosenMethods.underOwnNames(sent, methods));
    return Request.of(
            allowed(withDefaults(run), ChosenMethods.underOwnNames(own, methods), cautions))
        .withBegun(run)
        .resolve();
  }

  private static Settings allowed(Config run, Settings given, Consumer<Notice> cautions) {
    Settings own = given.withValues(ShortForms.expand(given.tree(), "s"));
    boolean ownData =
        own.tree().hasPath(DATA) || ChosenMethods.namesClass(own.tree().withFallback(run));
    for (Setting setting : own.all().filter(s -> s.value().unwrapped() != null).toList()) {
      Scope scope = scope(ROOT + setting.key(), own.tree(), run);
      if (scope == Scope.RUN || (scope == Scope.OWN_DATA && !ownData)) {
        own = own.without(setting.key());
        report(setting, run, scope == Scope.RUN ? OF_RUN : OF_DATA, cautions);
      }
    }
    SectionReader v = DeclaredKeys.reader(run);
    int step = Math.multiplyExact(v.get(ModelSection.BATCH), v.get(ModelSection.ACCUMULATE));
    return withRunsStep(step, own, cautions);
  }

  /** For a node whose data has turned out to be the run's: it must be read as the run reads it. */
  public static RunConfig withRunsData(RunConfig node, Settings sent, Consumer<Notice> cautions) {
    Config run = withDefaults(sent);
    Settings all = node.settings();
    for (Setting setting : all.all().filter(s -> s.source() != Source.COORDINATOR).toList()) {
      String path = ROOT + setting.key();
      if (scope(path, node.source(), run) != Scope.OWN_DATA) {
        continue;
      }
      if (path.equals(VALIDATION) && !isShare(run)) {
        // The run's value is a path on the coordinator's disk, and its file was not fetched.
        throw new ConfigException(
            "this node sets data.validation = "
                + setting.value().unwrapped()
                + " for the run's data (expected the run's validation file); leave that out");
      }
      all =
          all.without(setting.key()).over(Settings.of(run.withOnlyPath(path), Source.COORDINATOR));
      if (node.isSet(setting.key())) {
        report(setting, run, OF_DATA + ", and this is the run's", cautions);
      }
    }
    return RunConfig.read(all, node.notes());
  }

  /** The run is not read as a whole, as the node's settings may replace a method that it lacks. */
  private static Config withDefaults(Settings run) {
    return run.tree().withFallback(Reference.allDefaults(run.tree()));
  }

  /** Whether a key concerns one machine alone. */
  public static boolean isOfMachine(String key) {
    return Reference.scope(key) == Scope.MACHINE;
  }

  /** Without the keys that concern one machine alone. */
  static Settings withoutMachine(Settings all) {
    return all.filter(setting -> !isOfMachine(setting.key()));
  }

  private static Scope scope(String path) {
    return Reference.scope(path.substring(ROOT.length()));
  }

  /** The scope of a setting, where that depends on the values. */
  private static Scope scope(String path, Config own, Config run) {
    if (path.equals(VALIDATION) && (isShare(own) || isShare(run))) {
      return Scope.OWN_DATA; // What is held out is not trained on.
    }
    for (MethodKind<?> kind : DeclaredKeys.KINDS) {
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
    return ChosenMethods.options(kind, config).stream()
        .anyMatch(option -> option.scope().orElse(null) == Scope.RUN);
  }

  private static boolean isShare(Config config) {
    return DataFiles.isShare(String.valueOf(config.getAnyRef(VALIDATION)));
  }

  private static void report(Setting given, Config run, String why, Consumer<Notice> cautions) {
    String key = given.key();
    String path = ROOT + key;
    String theirs = run.hasPath(path) ? String.valueOf(run.getAnyRef(path)) : "none";
    String own = String.valueOf(given.value().unwrapped());
    if (own.equals(theirs)) {
      return;
    }
    String shown = theirs.isEmpty() ? "none" : VisibleText.of(theirs);
    if (Extensions.any(SectionProvider.class, one -> one.mustAgree(key))) {
      // To go on would send what its owner may believe to be protected.
      throw ConfigException.formatted(
          "this node sets %s = %s (expected %s, as in the run): %s, so leave it out or have the"
              + " run started with it",
          key, own, shown, why);
    }
    cautions.accept(
        Notice.caution(key + " = " + own + " is not used: " + why + "; the run has " + shown));
  }

  /** Batch and accumulation may change only so that a step keeps its samples. */
  private static Settings withRunsStep(int step, Settings own, Consumer<Notice> cautions) {
    if (!own.has(BATCH) && !own.has(ACCUMULATE)) {
      return own;
    }
    SectionReader v = DeclaredKeys.reader(own.tree().withFallback(Reference.CONFIG));
    int accumulate = v.get(ModelSection.ACCUMULATE);
    int wanted = own.has(BATCH) ? v.get(ModelSection.BATCH) : step / accumulate;
    int batch = Math.clamp(wanted, 1, step);
    while (step % batch != 0) {
      batch--;
    }
    if (batch != wanted || (own.has(ACCUMULATE) && accumulate != step / batch)) {
      cautions.accept(
          Notice.caution(
              Texts.format(
                  "a step of this run has %s samples on every node, so this one uses model.batch ="
                      + " %s and model.accumulate = %s",
                  step, batch, step / batch)));
    }
    String why = "a step has the same samples on every node";
    return own.withDerived(BATCH, batch, why).withDerived(ACCUMULATE, step / batch, why);
  }
}
