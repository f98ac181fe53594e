package org.estafette.training.migration;

import com.typesafe.config.Config;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.format.Reading;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.HoconFile;

/**
 * Lets a sweep that a release up to 0.8.0 began go on with its methods. Its file, or a key such as
 * {@code inner.rate}, then selected other methods than today. Its trials' settings tell which.
 */
public final class EarlierTrials {
  /** The keys of methods, each with what the recipe adaptive chooses whatever else is set. */
  private static final List<Map.Entry<String, String>> METHODS =
      List.of(
          Map.entry("inner.optimizer", "muon"),
          Map.entry("local-steps.schedule", "by-cost"),
          Map.entry("outer.rule", "sgd"),
          Map.entry("outer.weight", "by-agreement"));

  private EarlierTrials() {}

  /**
   * The options that further trials need; none if all trials have today's format.
   *
   * @param trials the {@code config.conf} of each, which a refused trial lacks
   * @param drawn the keys that the sweep varies
   * @throws ConfigException if further trials would be validated on other text
   */
  public static List<String> options(List<Path> trials, List<String> drawn) {
    List<Config> earlier = new ArrayList<>();
    for (Path file : trials) {
      if (Files.exists(file)) {
        Config written = HoconFile.parse(file, "configuration", "");
        if (FolderFormat.isEarlier(written, file)) {
          earlier.add(comparable(EarlierSettings.upgrade(written).getConfig("estafette"), file));
        }
      }
    }
    List<String> recipe = shared(Map.entry("tuning", "on"), earlier, drawn);
    return recipe.isEmpty()
        ? METHODS.stream().flatMap(method -> shared(method, earlier, drawn).stream()).toList()
        : recipe;
  }

  private static Config comparable(Config trial, Path file) {
    if (!trial.getBoolean("data.chats")
        && Reading.parse(trial.getString(DataSection.READING)).contains(Reading.WHOLE_DOCUMENTS)) {
      throw new ConfigException(
          file
              + ": this trial held out other text than a new trial would (expected the same, so"
              + " that their losses compare); begin a new sweep, and see report.html for the"
              + " results of this one");
    }
    return trial;
  }

  /** The option for a value that all trials have, unless it is the usual one. */
  private static List<String> shared(
      Map.Entry<String, String> usual, List<Config> trials, List<String> drawn) {
    String key = usual.getKey();
    List<String> values = trials.stream().map(trial -> trial.getString(key)).distinct().toList();
    return values.size() != 1 || values.contains(usual.getValue()) || drawn.contains(key)
        ? List.of()
        : List.of("--set=" + key + "=" + values.getFirst());
  }
}
