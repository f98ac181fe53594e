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
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.setting.Reason;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;
import org.estafette.training.migration.FolderFormat;

/** Writes a configuration as HOCON, for the run's folder and for nodes. */
public final class ConfigWriter {
  /** Begins the comment that says why a run has a value. */
  private static final String WHY = "Why: ";

  private ConfigWriter() {}

  /** A run's config.conf: every key, with the reasons for the values that were chosen or given. */
  public static String render(RunConfig config) {
    Settings settings = lasting(config);
    Config all = settings.tree();
    for (Setting setting : settings.all().toList()) {
      if (setting.source() != Source.BEGUN_RUN) {
        all = all.withValue(ROOT + setting.key(), withReason(setting));
      }
    }
    return FolderFormat.HEAD + render(all);
  }

  private static ConfigValue withReason(Setting setting) {
    ConfigOrigin origin = setting.value().origin();
    // The user's file may be an edited copy of another run's.
    List<String> comments = new ArrayList<>(origin.comments());
    comments.removeIf(line -> line.strip().startsWith(WHY));
    Reason reason = setting.reason();
    if (setting.source() == Source.RULE && reason != null) {
      comments.add(WHY + reason.text());
    } else if (setting.source() == Source.USER) {
      comments.add(
          WHY
              + (origin.description().matches("--[a-z-]+")
                  ? "given with " + origin.description()
                  : "set by the user"));
    }
    return setting.value().withOrigin(origin.withComments(comments));
  }

  /** The reason that a run's folder has for a value, if any. */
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
    boolean ofRun = file.all().anyMatch(setting -> setting.source() == Source.BEGUN_RUN);
    return (ofRun ? FolderFormat.HEAD : "") + render(file.tree());
  }

  /** Renders the keys that differ from the defaults, for a node that joins. */
  public static String renderForNodes(RunConfig config) {
    Config all = lasting(config).tree();
    Config defaults = Reference.allDefaults(all);
    Config sent = ConfigFactory.empty();
    for (Map.Entry<String, ConfigValue> e : all.withOnlyPath("estafette").entrySet()) {
      // The node may replace the chosen method, and must then know which values were not defaults.
      if (!isValue(defaults, e) || !isValue(Reference.CONFIG, e)) {
        sent = sent.withValue(e.getKey(), e.getValue());
      }
    }
    sent = NodeSettings.withoutMachine(Settings.of(sent, Source.COORDINATOR)).tree();

    if (config.network().gateway().machines()) {
      // Nodes plan by whether others can join, and gateway.machines is not sent.
      sent = sent.withValue(ROOT + "gateway.enabled", ConfigValueFactory.fromAnyRef(true));
    }
    return render(sent);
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
