package org.estafette.training.plan;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.method.ConfiguredMethods;
import org.jspecify.annotations.Nullable;

/**
 * Turns settings and facts into a plan, or refuses them. It compares what the choices need with
 * what they offer, and opens no file and no device.
 */
public final class Planner {
  private Planner() {}

  /** The plan of a run, or a {@link ConfigException} with the reasons why there is none. */
  public static RunPlan plan(RunConfig config, Facts facts) {
    RunPlan draft = draft(config, facts);
    List<PlanRefusal> refusals = refusals(draft);
    if (refusals.isEmpty()) {
      return draft;
    }
    String reasons =
        refusals.stream().map(PlanRefusal::message).collect(Collectors.joining("\n  "));
    if (facts.has(Circumstance.PROGRAM) && !config.model().external()) {
      throw new ConfigException(
          "your program cannot join this run: "
              + reasons
              + "\n  to join with the run's own model, leave out -- and the command after it");
    }
    throw new ConfigException(reasons);
  }

  /** The feed that the settings ask for, even if a run could not have all of them. */
  public static Choice feed(RunConfig config, Facts facts) {
    return draft(config, facts).feed();
  }

  /** Why there is no plan; empty if there is one. */
  public static List<PlanRefusal> refusals(RunConfig config, Facts facts) {
    return refusals(draft(config, facts));
  }

  /** The choices that the settings ask for, whether they go together or not. */
  private static RunPlan draft(RunConfig config, Facts facts) {
    Choice shared = SharedModelKind.of(config);
    List<Choice> choices = new ArrayList<>(EngineKind.asked(config, facts));
    int feed = choices.size();
    choices.addAll(List.of(Objective.of(config, facts), shared, ExchangeKind.of(config)));
    if (facts.has(Circumstance.MEASURING)) {
      // A measurement trains nothing, so neither rounds nor a protection can stand in its way.
      choices.addAll(List.of(Round.ONE_EXCHANGE, ProtectionKind.NONE));
    } else {
      choices.add(ConfiguredMethods.hasPhases(config) ? Round.PHASES : Round.ONE_EXCHANGE);
      List<Choice> measures = ofExtensions(Question.PROTECTION, config, facts);
      choices.addAll(measures.isEmpty() ? List.of(ProtectionKind.NONE) : measures);
      choices.addAll(Refinement.of(config, facts));
      choices.addAll(ofExtensions(null, config, facts));
    }
    choices.add(feed, feedAmong(new RunPlan(config, facts, choices)));
    return new RunPlan(config, facts, choices);
  }

  /** The answers of the extensions to a question, or their refinements if it is null. */
  static List<Choice> ofExtensions(@Nullable Question question, RunConfig config, Facts facts) {
    return Extensions.gather(PlanExtension.class, extension -> extension.asked(config, facts))
        .filter(choice -> choice.terms().question() == question)
        .toList();
  }

  /** Epochs that are only a default give way to the other choices. */
  private static Choice feedAmong(RunPlan others) {
    RunConfig config = others.config();
    List<Choice> own = ofExtensions(Question.FEED, config, others.facts());
    if (!own.isEmpty()) {
      return own.getFirst();
    }
    boolean insists =
        others.facts().has(Circumstance.PROGRAM)
            || (!config.epochs().automatic() && !others.facts().has(Circumstance.OPEN_LENGTH));
    if (!config.epochs().off() && (insists || others.refusalOf(FeedKind.EPOCHS).isEmpty())) {
      return FeedKind.EPOCHS;
    }
    return config.model().external() ? FeedKind.PROGRAMS_OWN : FeedKind.SHARDS;
  }

  /**
   * One refusal for each pair of settings that does not go together, and for each limit that is
   * broken.
   */
  static List<PlanRefusal> refusals(RunPlan draft) {
    List<PlanRefusal> refusals = new ArrayList<>();
    Set<Set<String>> pairs = new HashSet<>();
    for (Choice choice : draft.choices()) {
      for (Capability need : choice.terms().needs().keySet()) {
        for (Choice other : draft.choices()) {
          if (other != choice
              && denies(other, need)
              && pairs.add(new HashSet<>(List.of(setting(draft, choice), setting(draft, other))))) {
            refusals.add(PlanRefusal.unmet(draft.config(), choice, need, other));
          }
        }
      }
    }
    for (Choice choice : draft.choices()) {
      // Its values do not matter while the choice itself is refused.
      if (refusals.stream().noneMatch(refusal -> refusal.concerns(choice))) {
        choice.terms().limits().stream()
            .flatMap(limit -> limit.broken(draft).stream())
            .forEach(reason -> refusals.add(PlanRefusal.beyond(choice, reason)));
      }
    }
    return refusals;
  }

  /**
   * A choice denies all that is asked of it and that it does not offer, with or without a reason.
   */
  static boolean denies(Choice choice, Capability need) {
    return choice.terms().question() == need.question() && !choice.terms().offers().contains(need);
  }

  private static String setting(RunPlan draft, Choice choice) {
    return choice.terms().setting().apply(draft.config());
  }
}
