package org.estafette.bench.engine;

import static org.estafette.bench.finetune.Goal.atLeast;
import static org.estafette.bench.finetune.Goal.atMost;
import static org.estafette.bench.finetune.Results.OWN_LOSS;
import static org.estafette.bench.finetune.Results.PEAK;
import static org.estafette.bench.finetune.Results.SECONDS;

import java.util.List;
import java.util.stream.IntStream;
import org.estafette.bench.finetune.Goal;
import org.estafette.bench.finetune.Results;

/**
 * What the rows should show. TRL is compared in its fastest mode, with that mode's memory.
 *
 * @param steps whose losses are compared
 */
record EngineGoals(Results results, int steps) {
  List<Goal> all() {
    String trl = results.fastest("trl");
    return List.of(
        atMost(
            "one-torch: largest difference from Java's loss in " + steps + " steps",
            largestDifference(),
            0.001),
        atMost(
            "one-torch: final loss, relative difference from Java's",
            difference("one-torch", "one-java"),
            0.01),
        atMost(
            "two-mixed: final loss, relative difference from two Java workers",
            difference("two-mixed", "two-java"),
            0.03),
        atMost("chats: time against " + trl, results.ratio(SECONDS, "chats", trl), 0.8),
        atMost("chats: memory against " + trl, results.ratio(PEAK, "chats", trl), 0.75),
        atMost(
            "busy: time of a step against idle cores", results.get("busy", BusyRow.SLOWDOWN), 2.5),
        atLeast("stand-in: share of the time that it computes", busy("stand-in", ""), 0.95),
        atLeast("stand-in-node: the same", busy("stand-in-node", ""), 0.92),
        atLeast("stand-in-pair: the same for the coordinator's", busy("stand-in-pair", ""), 0.9),
        atLeast(
            "stand-in-pair: the same for the node's",
            busy("stand-in-pair", StandInRows.OF_NODE),
            0.9),
        atLeast("stand-in-java: the same", busy("stand-in-java", ""), 0.95),
        atMost(
            "stand-in-killed: seconds of steps that a kill can cost",
            results.get("stand-in-killed", KilledRun.AT_RISK) * StandInRows.STEP_SECONDS,
            StandInRows.CHECKPOINT_SECONDS + 3));
  }

  private double largestDifference() {
    double[] java = results.series("one-java", LossRows.LOSSES);
    double[] torch = results.series("one-torch", LossRows.LOSSES);
    return Math.min(java.length, torch.length) < steps
        ? Double.NaN
        : IntStream.range(0, steps)
            .mapToDouble(i -> Math.abs(torch[i] - java[i]))
            .max()
            .orElseThrow();
  }

  private double difference(String row, String other) {
    return Math.abs(results.ratio(OWN_LOSS, row, other) - 1);
  }

  private double busy(String row, String prefix) {
    return (results.get(row, prefix + StandInRows.STEPPING)
            + results.get(row, prefix + StandInRows.VALIDATING))
        / results.get(row, prefix + StandInRows.TRAINING);
  }
}
