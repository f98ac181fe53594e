package org.estafette.cli.options;

import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  /** Options of {@code node} alone. */
  interface OfNode extends OptionProvider {
    /**
     * What a node does in place of workers.
     *
     * @param option that asks for it
     * @param limit says in a refusal why the node takes no options for workers
     * @param leaving says when the node leaves after an interrupt
     */
    record Duty(String option, String limit, String leaving) {}

    /** Empty if the given options leave the node its workers. */
    default Optional<Duty> duty() {
      return Optional.empty();
    }

    /** Refuses the given options if they need workers, which that option has ruled out. */
    default void checkWithoutWorkers(String option) {}

    /** What the given options ask for that a paired machine cannot have, in words. */
    default Optional<String> notWhenPaired() {
      return Optional.empty();
    }

    /** The defaults of a node whose workers are programs of the user. */
    default Settings withProgram() {
      return Settings.NONE;
    }

    /** The defaults of a node that the run has not started itself. */
    default Settings whenForeign() {
      return Settings.NONE;
    }
  }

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
