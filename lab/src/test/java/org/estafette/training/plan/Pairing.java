package org.estafette.training.plan;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;

/**
 * What the planner says to a run with two choices.
 *
 * @param why it is refused; empty otherwise
 */
record Pairing(Verdict verdict, String why) {
  enum Verdict {
    /** They are two values of one key. */
    ALTERNATIVES,
    TOGETHER,
    /** The run takes place, but one choice gives way. */
    WEAKENED,
    REFUSED
  }

  static Pairing of(ChoiceExample one, ChoiceExample other) {
    Map<String, String> asked = parse(one.settings());
    for (Map.Entry<String, String> e : parse(other.settings()).entrySet()) {
      if (!asked.computeIfAbsent(e.getKey(), _ -> e.getValue()).equals(e.getValue())) {
        return new Pairing(Verdict.ALTERNATIVES, "");
      }
    }
    Map<String, String> settings = parse("tuning=off " + one.base() + " " + other.base());
    settings.putAll(asked);
    Facts facts = one.facts().data() == null ? other.facts() : one.facts();
    for (ChoiceExample example : List.of(one, other)) {
      for (Circumstance circumstance : example.facts().circumstances()) {
        facts = facts.with(circumstance, true);
      }
    }
    try {
      return of(ConfigReader.read(null, settings), facts, List.of(one.choice(), other.choice()));
    } catch (ConfigException e) {
      // Methods say themselves with which strategies and gradients they work.
      String message = String.valueOf(e.getMessage());
      if (message.contains("inner.gradient.source")) {
        return new Pairing(Verdict.REFUSED, "the optimizer chooses its gradients itself");
      }
      if (message.contains("strategy")) {
        return new Pairing(
            Verdict.REFUSED, "these methods work only with other values of `strategy`");
      }
      throw e;
    }
  }

  private static Pairing of(RunConfig config, Facts facts, List<Choice> both) {
    List<PlanRefusal> refusals = new ArrayList<>(Planner.refusals(config, facts));
    RunPlan plan = refusals.isEmpty() ? Planner.plan(config, facts) : null;
    if (plan != null && both.contains(SharedModelKind.PARTIAL)) {
      plan.refusalOf(SharedModelKind.PARTIAL).ifPresent(refusals::add);
    }
    if (plan == null || !refusals.isEmpty()) {
      PlanRefusal closest =
          refusals.stream()
              .filter(r -> both.stream().allMatch(r::concerns))
              .findFirst()
              .orElse(refusals.getFirst());
      if (closest.other() == null && closest.of() == Refinement.DIRECT_ROUTE) {
        return new Pairing(Verdict.REFUSED, closest.why().replaceAll("^.*?: | \\(expected .*", ""));
      }
      return closest.other() == null && closest.of() instanceof Objective
          ? new Pairing(
              Verdict.REFUSED,
              closest.of() == Objective.REWARDS
                  ? "rewards have a loss of their own"
                  : "only a loss that compares answers can learn from preferences")
          : new Pairing(Verdict.REFUSED, closest.why());
    }
    boolean weakened = both.contains(FeedKind.EPOCHS) && plan.feed() != FeedKind.EPOCHS;
    return new Pairing(weakened ? Verdict.WEAKENED : Verdict.TOGETHER, "");
  }

  private static Map<String, String> parse(String settings) {
    Map<String, String> all = new LinkedHashMap<>();
    Stream.of(settings.split(" "))
        .filter(setting -> !setting.isEmpty())
        .map(setting -> setting.split("=", 2))
        .forEach(pair -> all.put(pair[0], pair[1]));
    return all;
  }
}
