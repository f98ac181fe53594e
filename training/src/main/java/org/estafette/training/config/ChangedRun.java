package org.estafette.training.config;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.rule.Tuning;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;

/**
 * Puts new settings over those of a run that has begun, when it is resumed or joined. The run keeps
 * all else, except values that only suited what was replaced.
 */
final class ChangedRun {
  private ChangedRun() {}

  static Settings of(Settings begun, Settings given) {
    // A recipe holds only defaults, and the run has a value for every key.
    Settings own = given.without("recipe").without("tuning");
    Config stored = withReference(begun).tree();
    Settings changes = own.filter(s -> !has(stored, s));
    Settings run = changes.has("workers.count") ? begun.without("workers.speeds") : begun;
    Settings all = withReference(run);
    Settings rest = Tuning.refit(all, changes).over(run);
    for (MethodKind<?> kind : List.of(MethodKind.INNER, MethodKind.OUTER)) {
      rest = withoutReplacedDefaults(kind, rest, all.tree(), changes);
    }
    return own.over(withMovedTokenizer(rest, changes));
  }

  /** Says so if the user names another recipe than the one that the run began with. */
  static Optional<String> keptRecipe(Request request) {
    Settings begun = request.begun();
    if (begun == null) {
      return Optional.empty();
    }
    Settings own = request.ofUser();
    Config run = withReference(begun).tree();
    return Stream.concat(own.in("recipe"), own.in("tuning"))
        .filter(s -> !has(run, s) && !"auto".equals(s.value().unwrapped()))
        .findFirst()
        .map(s -> s + " chooses the defaults of a new run; a resumed one keeps its settings");
  }

  private static Settings withReference(Settings run) {
    return run.over(Settings.of(Reference.CONFIG, Source.DEFAULT));
  }

  /** The tokenizer in a model's folder moves with the model. */
  private static Settings withMovedTokenizer(Settings run, Settings changes) {
    String model = "model.init";
    String tokenizer = "data.tokenizer";
    return changes.has(model)
            && run.has(model)
            && run.has(tokenizer)
            && run.get(tokenizer).value().equals(run.get(model).value())
        ? run.with(changes.get(model).with(tokenizer, changes.get(model).value()))
        : run;
  }

  /** A method that replaces another gets its own defaults, not the other's. */
  private static Settings withoutReplacedDefaults(
      MethodKind<?> kind, Settings run, Config all, Settings changes) {
    if (!changes.has(kind.key())) {
      return run;
    }
    Config former = Reference.allDefaults(all);
    List<String> options =
        kind.optionsOf(String.valueOf(changes.get(kind.key()).value().unwrapped())).stream()
            .map(option -> kind.section() + "." + option.name())
            .toList();
    return run.filter(s -> !options.contains(s.key()) || !has(former, s));
  }

  /**
   * Names the settings that a run keeps although the file that resumes it lacks them, such as the
   * options of its first command line.
   */
  static Optional<String> keptDespiteFile(Request request, Settings now) {
    Settings begun = request.begun();
    if (begun == null || request.file() == null) {
      return Optional.empty();
    }
    Config defaults = Reference.allDefaults(begun.tree());
    String kept =
        Tuning.recognise(withReference(begun))
            .all()
            .filter(s -> !s.isTuned() && !has(defaults, s) && !s.key().matches("recipe|tuning"))
            .filter(s -> !s.key().equals(DataSection.READING))
            .map(Setting::key)
            .filter(key -> now.has(key) && now.get(key).source() == Source.BEGUN_RUN)
            .collect(Collectors.joining(", "));
    return kept.isEmpty()
        ? Optional.empty()
        : Optional.of("kept from the resumed run, as the file does not set them: " + kept);
  }

  private static boolean has(Config config, Setting setting) {
    return setting.value().equals(Settings.find(config, setting.key()));
  }
}
