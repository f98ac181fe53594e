package org.estafette.actor.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.model.BaseSettings;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.notice.Notice;

/** Says where a setting of a new run does not do what users take it to do. */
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
    boolean ownRate = options.userSets(HyperparameterOptions.RATE);
    if (options.model != null && !options.adapters() && config.model().lora().isPresent()) {
      String kept =
          Stream.of(HyperparameterOptions.RATE, "model.lora.alpha", "model.lora.targets")
              .filter(key -> key.startsWith("inner.") || config.model().loraConfig().isEmpty())
              .filter(key -> !options.userSets(key))
              .collect(Collectors.joining(", "));
      if (!kept.isEmpty()) {
        notes.add(
            Notice.note(
                "model.lora.rank without --lora lacks its defaults for "
                    + kept
                    + "; --rank "
                    + config.model().lora().orElseThrow().rank()
                    + " has them"));
      }
    }
    if (options.userSets(OPTIMIZER) && !ownRate && keepsAdamWsRate(options, config)) {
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
              "a context of "
                  + config.model().context()
                  + " tokens is longer than the "
                  + positions
                  + " that the model was made for"));
    }
    return notes;
  }

  /** Untuned runs are left out: nothing is chosen for them, so nobody expects a suitable rate. */
  private static boolean keepsAdamWsRate(TrainingOptions options, RunConfig config) {
    return (config.tuned() || options.model != null)
        && !NEED_NO_OTHER_RATE.contains(config.inner().optimizer().name())
        && !ConfigReader.chosenKeys(config).contains(HyperparameterOptions.RATE);
  }
}
