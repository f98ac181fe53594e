package org.estafette.cli.options;

import java.util.List;
import java.util.Map;
import org.estafette.training.config.setting.Settings;

/**
 * Options that an extension adds to built-in commands. The implementing class is a picocli mixin,
 * and is found as a service of the subtype that stands for those commands.
 */
public interface OptionProvider {
  /** Options of every command that starts a run. */
  interface OfRun extends OptionProvider {
    /** Refuses the options that do not suit a run whose workers are programs of the user. */
    default void checkWithProgram() {}
  }

  /** Options of {@code train} alone. */
  interface OfTrain extends OptionProvider {}

  /** Options for the workers of a machine that joins. */
  interface OfWorkers extends OptionProvider {}

  /** The settings that the given options stand for. */
  default Settings settings() {
    return Settings.NONE;
  }

  /** The key that each option gives its value to, so that messages can name the option. */
  default Map<String, String> keys() {
    return Map.of();
  }

  /** The heading of the options, if the command's {@code --help} has groups. */
  default String heading() {
    return "";
  }

  /** Further lines for the examples in a command's {@code --help}. */
  default List<String> examples(String command) {
    return List.of();
  }
}
