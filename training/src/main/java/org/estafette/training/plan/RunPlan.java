package org.estafette.training.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodChoice;

/**
 * What kind of run this is: one choice for each {@link Question}, and all of them go together. Only
 * the {@link Planner} makes plans, and the parts of a run are built from them.
 */
public final class RunPlan {
  private final RunConfig config;
  private final Facts facts;
  private final List<Choice> choices;

  RunPlan(RunConfig config, Facts facts, List<Choice> choices) {
    this.config = config;
    this.facts = facts;
    this.choices = List.copyOf(choices);
  }

  /** The settings, which have the values of the choices. */
  public RunConfig config() {
    return config;
  }

  /** What else it was planned for. */
  public Facts facts() {
    return facts;
  }

  /** Who computes a step on this machine. */
  public Choice engine() {
    return answer(Question.ENGINE);
  }

  /** Which batches a step gets. */
  public Choice feed() {
    return answer(Question.FEED);
  }

  /** What is minimised. */
  public Objective objective() {
    return (Objective) answer(Question.OBJECTIVE);
  }

  /** The loss of the {@link #objective}, with its options. */
  public MethodChoice loss() {
    return facts.loss(config);
  }

  /** What a push changes. */
  public Choice sharedModel() {
    return answer(Question.SHARED_MODEL);
  }

  /** How updates meet. */
  public Choice exchange() {
    return answer(Question.EXCHANGE);
  }

  /** Whether the plan has made that choice. */
  public boolean has(Choice choice) {
    return choices.contains(choice);
  }

  /** Whether the server may only see the pushes of a round together. */
  public boolean hidesPushes() {
    return protectionLacks(Capability.VISIBLE_PUSHES);
  }

  /** Whether pushes are masked, so that the server keeps each until it has them all. */
  public boolean masksPushes() {
    return protectionLacks(Capability.PLAIN_PUSHES);
  }

  private boolean protectionLacks(Capability capability) {
    return choices.stream()
        .anyMatch(c -> c.terms().question() == Question.PROTECTION && !c.offers(capability));
  }

  /** The plan as a machine without PyTorch has it, which is each machine's own choice. */
  public RunPlan withoutTorch() {
    return new RunPlan(
        config,
        facts,
        choices.stream().map(c -> c == EngineKind.TORCH ? EngineKind.JAVA : c).toList());
  }

  /** Why the run could not make that choice too; empty if it could. */
  public Optional<PlanRefusal> refusalOf(Choice further) {
    List<Choice> all = new ArrayList<>(choices);
    if (!has(further)) {
      all.add(further);
    }
    return Planner.refusals(new RunPlan(config, facts, all)).stream()
        .filter(refusal -> refusal.concerns(further))
        .findFirst();
  }

  /** Whether the run has a gateway for invited nodes. */
  public boolean invites() {
    return config.network().gateway().open() || facts.has(Circumstance.INVITATION);
  }

  /** Whether the run listens for other machines. */
  public boolean othersCanJoin() {
    return invites() || config.listensForNodes();
  }

  /** All choices, in the order of the questions, and then the refinements. */
  public List<Choice> choices() {
    return choices;
  }

  private Choice answer(Question question) {
    return choices.stream().filter(c -> c.terms().question() == question).findFirst().orElseThrow();
  }

  @Override
  public String toString() {
    return choices.stream().map(choice -> choice.terms().name()).collect(Collectors.joining(", "));
  }

  /** Whether the loss may ask a worker for the model that the run began with. */
  public boolean needsReference() {
    return switch (objective()) {
      case CROSS_ENTROPY -> false;
      case REWARDS -> config.rewards().method().beta() > 0;
      case PREFERENCES, OTHER -> true;
    };
  }
}
