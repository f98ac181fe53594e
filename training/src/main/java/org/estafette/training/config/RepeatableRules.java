package org.estafette.training.config;

import static org.estafette.training.config.Rule.choose;
import static org.estafette.training.config.Rule.replace;
import static org.estafette.training.config.TuningRules.COUNT;
import static org.estafette.training.config.TuningRules.SCHEDULE;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Keeps the clock out of a lone worker's run with rewards. Each exchange rounds the parameters, and
 * one other bit soon draws other answers, so the rounds must always end at the same steps.
 */
final class RepeatableRules {
  private static final String CODEC = "exchange.codec";
  private static final String OVERLAP = "exchange.overlap";
  private static final Map<String, Object> FIXED =
      new TreeMap<>(Map.of(SCHEDULE, "fixed", CODEC, "none", OVERLAP, false));

  private static final String REPEATS = "a lone worker with rewards repeats and resumes exactly";
  private static final String SHARED = "the run began with a lone worker, and now may have others";

  private static final List<Rule> ALONE =
      Stream.concat(
              Stream.of(
                  choose(COUNT, 4, run -> !hasAdapters(run), "all weights take long to exchange")),
              FIXED.entrySet().stream()
                  .map(e -> choose(e.getKey(), e.getValue(), _ -> true, REPEATS)))
          .toList();

  private static final List<Rule> REOPENING =
      List.of(
          replace(SCHEDULE, _ -> true, _ -> "by-cost", SHARED),
          replace(CODEC, _ -> true, _ -> "auto", SHARED),
          replace(OVERLAP, _ -> true, _ -> "auto", SHARED));

  static final List<Rule> ALL =
      Stream.concat(
              Rule.when(RepeatableRules::applies, ALONE).stream(),
              Rule.when(RepeatableRules::reopens, REOPENING).stream())
          .toList();

  private RepeatableRules() {}

  /** Whether these rules choose the rounds of a new run, whose user may give their length. */
  static boolean applies(Draft run) {
    return run.isNew()
        && RewardRules.hasRewards(run)
        && !run.is("tuning", "off")
        && run.hasStrategy("async")
        && isAlone(run)
        && !run.is(COUNT, "auto")
        && (run.isOpen(SCHEDULE) || run.is(SCHEDULE, "fixed"))
        && Stream.of("share", "share-alone", "use-all", "dynamic", "least")
            .noneMatch(key -> run.source("local-steps." + key).isUser())
        && run.isOpen("exchange.bits");
  }

  private static boolean reopens(Draft run) {
    Settings begun = run.request().begun();
    return begun != null
        && run.hasMachine()
        && RewardRules.hasRewards(run)
        && run.hasStrategy("async")
        && !isAlone(run)
        && isAlone(new Draft(run.request(), begun))
        && FIXED.entrySet().stream()
            .allMatch(e ->
                !run.source(e.getKey()).isUser()
                    && begun.has(e.getKey())
                    && begun.get(e.getKey()).value().unwrapped().equals(e.getValue()));
  }

  private static boolean isAlone(Draft run) {
    return run.workers() == 1
        && !GatewaySection.read(run.values()).open()
        && Stream.of("cluster.host", "cluster.join")
            .allMatch(key -> run.hasDefault(key) && !run.onCommandLine(key));
  }

  private static boolean hasAdapters(Draft run) {
    return run.values().get(ModelSection.LORA_RANK) > 0;
  }
}
