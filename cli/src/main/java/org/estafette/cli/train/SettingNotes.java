package org.estafette.cli.train;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.Explanation;
import org.estafette.training.config.RunConfig;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.plan.UnusedKeys;

/** Tells users what their settings do, where that is not what they would expect. */
final class SettingNotes {
  private static final String OPTIMIZER = "inner.optimizer";

  /** These optimizers take AdamW's rate, or find their own. */
  private static final List<String> NEED_NO_OTHER_RATE =
      List.of("adamw", "nadam", "delta-sgd", "newton");

  private SettingNotes() {}

  /** One line for each such key. */
  static List<Notice> of(TrainingOptions options, RunConfig config) {
    List<Notice> notes = new ArrayList<>();
    if (options.resume) {
      return notes;
    }
    boolean ownRate = config.isSet(HyperparameterOptions.RATE);

    if (config.isSet(OPTIMIZER) && !ownRate && keepsAdamWsRate(options, config)) {
      notes.add(
          Notice.note(
              "inner.optimizer = "
                  + config.inner().optimizer().name()
                  + " gets the learning rate that was chosen for AdamW; --lr sets another"));
    }
    String architecture = BaseSettings.architecture(config);
    int positions =
        architecture.isEmpty()
            ? Integer.MAX_VALUE
            : ModelArchitecture.parse(architecture).positions();
    if (config.model().context() > positions) {
      notes.add(
          Notice.note(
              Texts.format(
                  "a context of %s tokens is longer than the %s that the model was made for",
                  config.model().context(), positions)));
    }
    return notes;
  }

  /** The answer to {@code --explain}: a paragraph for each key, with what else affects it. */
  static String explain(RunConfig config, List<String> names) {
    List<String> paragraphs = new ArrayList<>();
    for (String name : names) {
      List<String> keys = Explanation.keys(config, name);
      if (keys.isEmpty()) {
        paragraphs.add(name + " has no value in this run");
      }
      for (String key : keys) {
        List<String> lines = new ArrayList<>(Explanation.of(config, key));
        effect(config, key).ifPresent(text -> lines.add(Notice.note(text).indented()));
        paragraphs.add(String.join("\n", lines));
      }
    }
    return String.join("\n\n", paragraphs);
  }

  private static Optional<String> effect(RunConfig config, String key) {
    if (key.equals("model.digest")
        && config.model().digest().isEmpty()
        && !config.model().init().isEmpty()) {
      return Optional.of("the run computes it from the model's files when it starts");
    }
    Optional<String> needs = UnusedKeys.needs(key, config);
    if (needs.isEmpty()
        && key.equals(HyperparameterOptions.RATE)
        && config.number("schedule.scaling") > 1) {
      return Optional.of(
          "this is the rate of one worker alone; as others join, it grows towards "
              + config.source().getString("estafette.schedule.scaling")
              + " times as much (schedule.scaling)");
    }
    return needs.map(what -> "no effect in this run (needs " + what + ")");
  }

  /** Untuned runs are left out: nothing is chosen for them, so nobody expects a suitable rate. */
  private static boolean keepsAdamWsRate(TrainingOptions options, RunConfig config) {
    return (config.tuned() || options.model != null)
        && !NEED_NO_OTHER_RATE.contains(config.inner().optimizer().name())
        && !config.settings().get(HyperparameterOptions.RATE).isTuned();
  }
}
