package org.estafette.training.config;

import static org.estafette.training.config.Rule.choose;
import static org.estafette.training.config.Rule.compute;
import static org.estafette.training.config.Rule.replace;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What follows from the machine that starts a run. These rules come first, because many others
 * depend on the number of workers.
 */
final class MachineRules {
  private static final String WORKERS = "workers.count";
  private static final String CODEC = "exchange.codec";
  private static final String OVERLAP = "exchange.overlap";
  private static final String SHARE = "local-steps.share";
  private static final String SHARE_ALONE = "local-steps.share-alone";

  /** The share of its time that a lone worker spends on exchanges. */
  private static final double SELDOM = 0.03;

  private static final String ALONE =
      "a lone worker learns the same in long rounds, which need no compression or overlap";
  private static final String UNTIL_JOINED =
      "the only worker has long rounds until another machine joins";
  private static final String REOPENED =
      "the run began with a lone worker, and now others may join";

  private static final List<Rule> NEW_RUN =
      List.of(
          compute(
              WORKERS,
              TableRules::hasSites,
              run -> run.machine().layout() == Known.Layout.OTHER_NODES ? TableRules.sites(run) : 1,
              "a site counts in the mean once for each of its workers"),
          compute(
                  WORKERS,
                  run -> !run.machine().reason().isEmpty(),
                  run -> run.machine().workers(),
                  "%s")
              .naming(run -> run.machine().reason()),
          compute(
              "workers.await-nodes",
              TableRules::hasSites,
              run -> TableRules.sites(run) + localNodes(run),
              "the run waits for a node of each site"),
          choose(
              SHARE_ALONE,
              SELDOM,
              run -> run.machine().sharing() == Known.Sharing.ALONE_UNTIL_JOINED,
              UNTIL_JOINED),
          // A file may have the values that tuning chose for another run.
          replace(CODEC, MachineRules::isAlone, _ -> "none", ALONE),
          replace(OVERLAP, MachineRules::isAlone, _ -> false, ALONE),
          choose(SHARE, SELDOM, MachineRules::isAlone, ALONE));

  private static final List<Rule> REOPENING =
      List.of(
          replace(CODEC, MachineRules::reopens, _ -> "auto", REOPENED),
          replace(OVERLAP, MachineRules::reopens, _ -> "auto", REOPENED),
          replace(SHARE, MachineRules::reopens, _ -> 0.3, REOPENED),
          replace(SHARE_ALONE, MachineRules::reopens, _ -> SELDOM, UNTIL_JOINED));

  static final List<Rule> ALL =
      Rule.when(
          Draft::hasMachine,
          Stream.concat(Rule.when(Draft::isNew, NEW_RUN).stream(), REOPENING.stream()).toList());

  private MachineRules() {}

  private static int localNodes(Draft run) {
    return switch (run.machine().layout()) {
      case THREADS -> 1;
      case PROCESSES -> run.workers();
      case OTHER_NODES -> 0;
    };
  }

  private static boolean isAlone(Draft run) {
    return run.machine().sharing() == Known.Sharing.ALONE && !RepeatableRules.applies(run);
  }

  /** Folders of earlier releases do not say who chose a value, so the three values must tell. */
  private static boolean reopens(Draft run) {
    Settings begun = run.request().begun();
    return begun != null
        && GatewaySection.read(run.values()).open()
        && Map.<String, Object>of(CODEC, "none", OVERLAP, false, SHARE, SELDOM).entrySet().stream()
            .allMatch(alone ->
                !run.source(alone.getKey()).isUser()
                    && begun.has(alone.getKey())
                    && begun.get(alone.getKey()).value().unwrapped().equals(alone.getValue()));
  }
}
