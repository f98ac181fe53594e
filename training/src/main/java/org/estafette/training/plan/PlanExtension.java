package org.estafette.training.plan;

import java.util.List;
import java.util.Optional;
import org.estafette.training.config.RunConfig;

/** The choices that an extension adds to the planner's. It is found as a service. */
public interface PlanExtension {
  /**
   * Those that the settings ask for, whether they go together or not. An answer to a {@link
   * Question} takes the place of the core's usual one.
   */
  default List<Choice> asked(RunConfig config, Facts facts) {
    return List.of();
  }

  /** What a run needs for certain keys to have an effect. */
  default List<UnusedKeys.Rule> conditions() {
    return List.of();
  }

  /** Whether each node decides how much of the model its workers train. */
  default boolean trainsParts(RunConfig config) {
    return false;
  }

  /** Refuses an option that needs a single model, if the run has several. */
  default void requireSingleModel(RunConfig config, String option) {}

  /** The options without which {@code checkpoint export} writes no model of such a run. */
  default List<String> exportOptions(RunConfig config) {
    return List.of();
  }

  /** What the user of a node can do if no worker fits into its memory, as an order. */
  default Optional<String> wayToNeedLess(RunConfig config) {
    return Optional.empty();
  }

  /** The name of a budget that the run spends beside its tokens, and that may end it earlier. */
  default Optional<String> budget(RunConfig config) {
    return Optional.empty();
  }

  /** What messages call the settings that ask for its answers to {@link Question#PROTECTION}. */
  default Optional<String> protectingSettings() {
    return Optional.empty();
  }
}
