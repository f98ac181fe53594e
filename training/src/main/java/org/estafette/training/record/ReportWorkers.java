package org.estafette.training.record;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.actor.record.Summary;
import org.estafette.actor.record.WorkerLink;
import org.estafette.algorithm.PeerId;
import org.estafette.training.text.NaturalOrder;

/** The report's table of worker statistics. */
final class ReportWorkers {
  private long accepted;
  private long merged;
  private long refused;
  private long steps;
  private long tokens;
  private double trainingSeconds;
  private long stalenessSum;
  private long stalenessMax;

  private ReportWorkers() {}

  static Map<String, ReportWorkers> of(FolderContents run) {
    Map<String, ReportWorkers> byWorker = new TreeMap<>(NaturalOrder.INSTANCE);
    run.events().forEach(e -> byWorker.computeIfAbsent(e.worker(), w -> new ReportWorkers()));
    run.pushes()
        .forEach(p -> byWorker.computeIfAbsent(p.worker(), w -> new ReportWorkers()).add(p));
    return byWorker;
  }

  static List<String> heads() {
    return List.of(
        "worker",
        "#accepted",
        "#merged",
        "#refused",
        "#local steps",
        "#tokens",
        "#share",
        "#steps per round",
        "#round",
        "#staleness",
        "#tokens/s");
  }

  static List<List<String>> rows(Map<String, ReportWorkers> byWorker) {
    // Regions push their workers' tokens again, so each kind has shares of its own.
    Map<Boolean, Long> all = new HashMap<>();
    byWorker.forEach((worker, its) -> all.merge(PeerId.isRegion(worker), its.tokens, Long::sum));
    List<List<String>> rows = new ArrayList<>();
    byWorker.forEach((worker, statistics) ->
        rows.add(statistics.row(worker, all.getOrDefault(PeerId.isRegion(worker), 0L))));
    return rows;
  }

  /** Writes the table of the workers' machines, if the run has recorded any. */
  static void machines(Html page, FolderContents run) {
    Map<String, WorkerMachine> machines = new TreeMap<>(NaturalOrder.INSTANCE);
    run.events()
        .forEach(e -> {
          if (e.machine() != null) {
            machines.put(e.worker(), e.machine());
          }
        });
    if (machines.isEmpty()) {
      return;
    }
    Summary summary = run.summary();
    Map<String, WorkerLink> links =
        summary == null || summary.links() == null ? Map.of() : summary.links();
    List<List<String>> rows = new ArrayList<>();
    machines.forEach((worker, machine) ->
        rows.add(
            MachineColumns.row(worker, machine, links.get(worker)).stream()
                .map(Html::escape)
                .toList()));
    List<String> heads = new ArrayList<>(MachineColumns.HEADS);
    heads.subList(MachineColumns.TEXTS, heads.size()).replaceAll(head -> "#" + head);
    page.raw(
        "<section class='card wide nowrap'><h2>Machines</h2><p>As the workers describe them. ");
    page.raw("Bytes are those of tensors, since the run was last started.</p>");
    page.table(heads, rows).raw("</section>");
  }

  private void add(Metric.PushRecord push) {
    switch (push.outcome()) {
      case ACCEPTED -> accepted++;
      case MERGED -> merged++;
      case REFUSED -> refused++;
    }
    if (push.outcome() != Metric.PushStatus.REFUSED) {
      stalenessSum += push.staleness();
      stalenessMax = Math.max(stalenessMax, push.staleness());
    }
    steps += push.steps();
    tokens += push.tokens();
    trainingSeconds += push.roundSeconds();
  }

  private List<String> row(String worker, long allTokens) {
    long rounds = accepted + merged + refused;
    long applied = accepted + merged;
    return List.of(
        Html.escape(worker),
        NumberFormats.count(accepted),
        NumberFormats.count(merged),
        NumberFormats.count(refused),
        NumberFormats.count(steps),
        NumberFormats.count(tokens),
        ratio(100.0 * tokens, allTokens, "%.1f %%"),
        ratio((double) steps, rounds, "%.1f"),
        rounds == 0 ? "–" : NumberFormats.duration(trainingSeconds / rounds),
        ratio((double) stalenessSum, applied, "%.2f") + (applied == 0 ? "" : " / " + stalenessMax),
        trainingSeconds > 0 ? NumberFormats.count(tokens / trainingSeconds) : "–");
  }

  private static String ratio(double a, long b, String format) {
    return b == 0 ? "–" : String.format(Locale.ROOT, format, a / b);
  }
}
