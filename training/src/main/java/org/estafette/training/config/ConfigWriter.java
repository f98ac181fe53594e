package org.estafette.training.config;

import static org.estafette.training.config.setting.Settings.ROOT;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.training.config.reference.FormerDefaults;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.rule.Tuning;
import org.estafette.training.config.setting.Reason;
import org.estafette.training.config.setting.RenamedKeys;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;

/** Writes a configuration as HOCON, for the run's folder and for nodes. */
public final class ConfigWriter {
  /** Begins the comment that says why a run has a value. */
  private static final String WHY = "Why: ";

  /** The keys and sections added since release 0.4.0, whose standby refuses a folder with them. */
  private static final List<String> RECENT =
      List.of(ROOT + "rewards", ROOT + "data.problems", ROOT + "evaluation.answer-tokens");

  /** The same for release 0.6.0. */
  private static final List<String> NEWEST = List.of(ROOT + "simulation.fixed-share");

  /** No release before 0.7.0 knows these either, but only a simulation sets them. */
  private static final List<String> LINES = List.of(ROOT + "simulation.lines");

  /** The same for the keys that only pre-training sets. */
  private static final List<String> PRETRAINING =
      Stream.of(
              "data.stream", "data.weights", "schedule.cooldown", "schedule.from", "schedule.first")
          .map(key -> ROOT + key)
          .toList();

  /** The same for the keys that only jobs need. */
  private static final List<String> JOBS =
      List.of(ROOT + "compute.gpu-share", ROOT + "cluster.takeover-after");

  /** No release before 0.8.0 knows this one, which only the runs of scripts set. */
  private static final List<String> SCRIPTS = List.of(ROOT + "shards.queue");

  /** The same for the one that only a streamed run with a changed mixture sets. */
  private static final List<String> POSITION = List.of(ROOT + StreamSection.POSITION);

  /** No release before 0.8.0 knows this one, which most runs leave at its default. */
  private static final List<String> CHECKPOINTS = List.of(ROOT + "checkpoint.older");

  /** The same for the one that only a simulation of a larger model sets. */
  private static final List<String> MINIATURE = List.of(ROOT + "simulation.parameters");

  /** The same for the one that only a run with paired members sets. */
  private static final List<String> PAIRED = List.of(ROOT + "gateway.machines-direct");

  private ConfigWriter() {}

  /**
   * Every key, with the reasons for the values that were chosen or given. The recent keys are left
   * out if all of them have their defaults.
   */
  public static String render(RunConfig config) {
    Settings settings = lasting(config);
    Config all = settings.tree();
    for (Setting setting : settings.all().toList()) {
      if (setting.source() != Source.BEGUN_RUN) {
        all = all.withValue(ROOT + setting.key(), withReason(setting));
      }
    }
    for (List<String> keys :
        List.of(
            RECENT, CHECKPOINTS, LINES, PRETRAINING, JOBS, SCRIPTS, POSITION, MINIATURE, PAIRED)) {
      all = withoutUnused(keys, all);
    }
    // An earlier standby must refuse epochs and fine-tunes, whose parts of batches it would
    // miscount.
    boolean parts =
        config.server().outer().byAgreement()
            && !(config.epochs().off() && config.hasDefault("model.fine-tuning"));
    return render(parts ? all : withoutUnused(NEWEST, all));
  }

  /** A resume loses nothing by this: the defaults must also suit the folders of those releases. */
  private static Config withoutUnused(List<String> paths, Config all) {
    Config rest = all;
    for (String path : paths) {
      if (!all.hasPath(path) || !all.getValue(path).equals(Reference.CONFIG.getValue(path))) {
        return all;
      }
      rest = rest.withoutPath(path);
    }
    return rest;
  }

  private static ConfigValue withReason(Setting setting) {
    ConfigOrigin origin = setting.value().origin();
    // The user's file may be an edited copy of another run's.
    List<String> comments = new ArrayList<>(origin.comments());
    comments.removeIf(line -> line.strip().startsWith(WHY));
    Reason reason = setting.reason();
    if (setting.source() == Source.RULE && reason != null) {
      comments.add(WHY + reason.text());
    } else if (setting.source() == Source.OPTION) {
      comments.add(WHY + "given with " + origin.description());
    } else if (setting.source().isUser()) {
      comments.add(
          WHY + (setting.source() == Source.FILE ? "given in the file" : "set by the user"));
    }
    return setting.value().withOrigin(origin.withComments(comments));
  }

  /** The reason that a run's folder has for a value; earlier releases wrote none. */
  static Optional<String> recordedReason(Setting setting) {
    return setting.value().origin().comments().stream()
        .map(String::strip)
        .filter(line -> line.startsWith(WHY))
        .map(line -> line.substring(WHY.length()))
        .findFirst();
  }

  /** With what the temporary values have replaced. */
  private static Settings lasting(RunConfig config) {
    Settings all = config.settings();
    for (Setting now : all.all().filter(s -> s.is(Reason.Kind.TEMPORARY)).toList()) {
      Setting usual =
          new Setting(
              now.key(), Reference.CONFIG.getValue(ROOT + now.key()), Source.DEFAULT, null, null);
      all =
          all.with(
              now.history().filter(s -> !s.is(Reason.Kind.TEMPORARY)).findFirst().orElse(usual));
    }
    return all;
  }

  /** What a file says, as HOCON that needs no other file and no environment variable. */
  public static String standalone(Settings file) {
    return render(file.tree());
  }

  /**
   * Renders the keys that differ from the defaults, for a node that joins. All releases have the
   * same defaults, so that an older node meets an unknown key only where its value matters.
   */
  public static String renderForNodes(RunConfig config) {
    Config all = lasting(config).tree();
    Config defaults = Reference.allDefaults(all);
    Config sent = ConfigFactory.empty();
    for (Map.Entry<String, ConfigValue> e : all.withOnlyPath("estafette").entrySet()) {
      // An older release may not have the default of the chosen method, but the common one.
      if (!isValue(defaults, e)
          || !isValue(Reference.CONFIG, e)
          || FormerDefaults.mustBeSent(e.getKey(), all)) {
        sent = sent.withValue(e.getKey(), e.getValue());
      }
    }
    sent = NodeSettings.withoutMachine(Settings.of(sent, Source.COORDINATOR)).tree();

    if (config.network().gateway().machines()) {
      // Nodes plan by whether others can join, and earlier releases know only this key for it.
      sent = sent.withValue(ROOT + "gateway.enabled", ConfigValueFactory.fromAnyRef(true));
    }
    return render(RenamedKeys.ALL.forOlderReleases(Tuning.isolateChoices(sent)));
  }

  private static boolean isValue(Config in, Map.Entry<String, ConfigValue> e) {
    return in.hasPath(e.getKey()) && in.getValue(e.getKey()).equals(e.getValue());
  }

  private static String render(Config source) {
    Config own = source.withOnlyPath("estafette");
    // A resumed run keeps the Akka settings of its file.
    return (source.hasPath("akka") ? own.withFallback(source.withOnlyPath("akka")) : own)
        .root()
        .render(ConfigRenderOptions.defaults().setOriginComments(false).setJson(false));
  }
}
