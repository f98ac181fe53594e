package org.estafette.training.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.training.config.reference.ChosenMethods;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.reference.UnknownKeyCheck;
import org.estafette.training.config.rule.AllReduceNames;
import org.estafette.training.config.rule.AllRules;
import org.estafette.training.config.rule.Conflicts;
import org.estafette.training.config.rule.Tuning;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Secrets;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.migration.AbsentExtensions;
import org.estafette.training.migration.RemovedKeys;

/**
 * Makes the settings of a run from a {@link Request}. What was found in files overrides the command
 * line, which overrides the user's file, which overrides the begun run. Rules fill what is left
 * open, and defaults the rest.
 */
final class Resolver {
  private Resolver() {}

  static RunConfig resolve(Request request) {
    Settings all = Tuning.recognise(Reference.withDefaults(chosen(request)));
    List<String> notes = new ArrayList<>();

    if (request.isNew()) {
      SchedulerNote.of(request, all, Resolver::chosen).ifPresent(notes::add);
    }
    AllReduceNames.note(all).ifPresent(notes::add);
    ChangedRun.keptDespiteFile(request, all).ifPresent(notes::add);
    ChangedRun.keptRecipe(request).ifPresent(notes::add);
    RunConfig config = RunConfig.read(all, List.copyOf(notes));
    if (request.isNew()) {
      Conflicts.check(all);
    }
    return config;
  }

  /** The settings before the defaults are added and the values are checked. */
  private static Settings chosen(Request request) {
    return AllRules.apply(request.situation(), given(request));
  }

  /** Replaces some values of a configuration, and chooses nothing anew. */
  static RunConfig amend(RunConfig config, Settings changes) {
    Settings all = checked(changes).over(config.settings());
    return RunConfig.read(Reference.withDefaults(AllRules.settleRounds(all)), config.notes());
  }

  private static Settings given(Request request) {
    Settings own = request.found().over(request.givenOverFile());
    refuseInvitations(own);
    Settings begun = request.begun();
    Settings all = begun == null ? checked(own) : ChangedRun.of(begun, checked(own));
    return ChosenMethods.underOwnNames(all, all.tree());
  }

  /** Settings are printed, saved in the run's folder and sent to nodes. */
  private static void refuseInvitations(Settings typed) {
    for (Map.Entry<String, ConfigValue> e : typed.tree().entrySet()) {
      if (!e.getKey().equals(Settings.ROOT + "cluster.join")
          && Secrets.hasInvitation(e.getValue().render(ConfigRenderOptions.concise()))) {
        throw new ConfigException(
            e.getKey()
                + " holds an invitation (expected no secret there); give it to `estafette node"
                + " --join`");
      }
    }
  }

  /** Refuses unknown keys, and resolves references to other keys and to the defaults. */
  static Settings checked(Settings given) {
    RemovedKeys.refuse(given.tree());
    Settings own = AbsentExtensions.withoutTheirKeys(given);
    UnknownKeyCheck.check(own.tree());
    if (own.tree().isResolved()) {
      return own;
    }
    Config all;
    try {
      all = own.tree().withFallback(Reference.CONFIG).resolve();
    } catch (com.typesafe.config.ConfigException e) {
      throw new ConfigException("the configuration is not valid HOCON: " + e.getMessage());
    }
    for (Map.Entry<String, ConfigValue> e : Reference.CONFIG.entrySet()) {
      ConfigValue value = all.hasPath(e.getKey()) ? all.getValue(e.getKey()) : null;
      if (value != null
          && value.equals(e.getValue())
          && value.origin().equals(e.getValue().origin())) {
        all = all.withoutPath(e.getKey());
      }
    }
    return own.withValues(all);
  }
}
