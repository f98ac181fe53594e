package org.estafette.training.plan;

import static org.estafette.training.plan.Capability.GIVEN_TARGETS;
import static org.estafette.training.plan.Capability.PAIRS;
import static org.estafette.training.plan.Capability.SAMPLING;
import static org.estafette.training.plan.Capability.SINGLE_MODEL;
import static org.estafette.training.plan.Capability.WHOLE_PASSES;
import static org.estafette.training.plan.Question.OBJECTIVE;

import org.estafette.algorithm.loss.CrossEntropy;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;

/** What is minimised. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum Objective implements Choice {
  /** The model's own loss. */
  CROSS_ENTROPY(loss("cross-entropy")),

  /** A loss that compares a chosen with a rejected answer. */
  PREFERENCES(
      loss("preferences")
          .asked(config -> "the loss " + config.loss().kind(true).name(), "chats or text as data")
          .needs(PAIRS, "the loss of preferences compares whole answers")),

  /** GRPO's loss on answers that the model writes itself. */
  REWARDS(
      Terms.of(OBJECTIVE, "rewards")
          .asked(_ -> "--reward", "no --reward")
          .lacks("with rewards, the model writes new answers in every step", GIVEN_TARGETS)
          .needs(SAMPLING, "a worker learns from rewards for its own answers")
          .needs(SINGLE_MODEL, "one model answers all problems")
          .limited(Limits::ofRewards)),

  /** Any other loss. */
  OTHER(
      loss("other losses")
          .askedByKey("loss.kind", "no --loss")
          .needs(WHOLE_PASSES, "another loss takes the place of the model's own"));

  private final Terms terms;

  Objective(Terms terms) {
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }

  private static Terms loss(String name) {
    return Terms.of(OBJECTIVE, name).offers(GIVEN_TARGETS).limited(Limits::formOfData);
  }

  static Objective of(RunConfig config, Facts facts) {
    if (config.rewards().enabled()) {
      return REWARDS;
    }
    MethodChoice loss = facts.loss(config);
    if (loss.name().equals(CrossEntropy.NAME)) {
      return CROSS_ENTROPY;
    }
    return MethodKind.LOSS.provider(loss).comparesPairs() ? PREFERENCES : OTHER;
  }

  /** What ranks the models of a run, which is known before its data is read. */
  public static Measure measure(RunConfig config) {
    // GRPO's loss is near 0 for any model, and problems need not have expected answers.
    return config.rewards().enabled() ? Measure.SCORE : Measure.LOSS;
  }
}
