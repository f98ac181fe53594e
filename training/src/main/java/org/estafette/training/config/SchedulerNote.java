package org.estafette.training.config;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.estafette.training.config.reference.DeclaredKeys;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;

/** Tells users if a method that they have named costs a new run the scheduler. */
final class SchedulerNote {
  private static final String WEIGHT = "outer.weight";

  /** The core's sections with keys that the scheduler would decide, or that it cannot serve. */
  private static final Set<String> SECTIONS =
      Set.of(
          "mailbox",
          "outer",
          "staleness",
          "grace",
          "local-steps",
          "schedule",
          "topology",
          "gossip",
          "relay");

  private SchedulerNote() {}

  /**
   * @param all the settings that the request has got
   * @param rules give the settings of any request
   */
  static Optional<String> of(Request request, Settings all, Function<Request, Settings> rules) {
    Settings own = request.ofUser();
    List<Setting> named = own.all().filter(SchedulerNote::mayDecide).toList();
    Settings others = own.filter(setting -> !mayDecide(setting));
    Request alike = request.withFile(Settings.NONE);
    if (named.isEmpty() || isScheduled(all) || !isScheduled(alike.withGiven(others), rules)) {
      return Optional.empty();
    }
    List<Setting> alone =
        named.stream()
            .filter(setting -> !isScheduled(alike.withGiven(others.with(setting)), rules))
            .toList();
    return Optional.of(
        "with "
            + (alone.isEmpty() ? named : alone)
                .stream().map(Setting::toString).collect(Collectors.joining(", "))
            + ", the run does without the scheduler, so slow workers take whole batches; see"
            + " docs/tuning.md");
  }

  private static boolean mayDecide(Setting setting) {
    String section = setting.key().split("\\.", 2)[0];
    return setting.source() == Source.USER
        && (SECTIONS.contains(section) || DeclaredKeys.isOfExtension(section));
  }

  private static boolean isScheduled(Request request, Function<Request, Settings> rules) {
    try {
      return isScheduled(rules.apply(request));
    } catch (ConfigException e) {
      return false; // Some keys are refused without those that go with them.
    }
  }

  private static boolean isScheduled(Settings settings) {
    return settings.has(WEIGHT) && "by-agreement".equals(settings.get(WEIGHT).value().unwrapped());
  }
}
