package org.estafette.training.record;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.estafette.notice.Texts;
import org.estafette.training.record.summary.AnswerShares;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.record.summary.WorkerLink;
import org.estafette.training.text.NaturalOrder;

/** The report's table of worker statistics. */
final class ReportWorkers {
  private long accepted;
  private long merged;
  private long refused;
  private long steps;

  /** Tokens or, with rewards, answers. */
  private long work;

  private double trainingSeconds;
  private long stalenessSum;
  private long stalenessMax;

  private ReportWorkers() {}

  static Map<String, ReportWorkers> of(FolderContents run) {
    Map<String, ReportWorkers> byWorker = new TreeMap<>(NaturalOrder.INSTANCE);
    run.events().forEach(e -> byWorker.computeIfAbsent(e.worker(), w -> new ReportWorkers()));
    long answersPerStep = answersPerStep(run);
    run.pushes()
        .forEach(p ->
            byWorker.computeIfAbsent(p.worker(), w -> new ReportWorkers()).add(p, answersPerStep));
    return byWorker;
  }

  /** For pushes that do not count their answers; 0 without rewards. */
  private static long answersPerStep(FolderContents run) {
    return run.progress()
        .mapToLong(
            p -> p.rewards() == null ? 0 : p.rewards().answers() / Math.max(1, p.localSteps()))
        .max()
        .orElse(0);
  }

  static String unit(FolderContents run) {
    return answersPerStep(run) > 0 ? "answers" : "tokens";
  }

  static List<String> heads(String unit) {
    return List.of(
        "worker",
        "#accepted",
        "#merged",
        "#refused",
        "#local steps",
        "#" + unit,
        "#share",
        "#steps per round",
        "#round",
        "#staleness",
        "#" + unit + "/s");
  }

  static List<List<String>> rows(Map<String, ReportWorkers> byWorker) {
    // Subservers push their workers' tokens again, so each kind has shares of its own.
    Map<String, Long> all = new HashMap<>();
    byWorker.forEach((worker, its) -> all.merge(kind(worker), its.work, Long::sum));
    List<List<String>> rows = new ArrayList<>();
    byWorker.forEach((worker, statistics) ->
        rows.add(statistics.row(worker, all.getOrDefault(kind(worker), 0L))));
    return rows;
  }

  /** The word before a name's number, so that a stored run needs no extension to tell its kinds. */
  private static String kind(String worker) {
    return worker.substring(0, worker.indexOf('-') + 1);
  }

  /** Writes each machine's share of the answers, if a run with rewards has ended. */
  static void shares(Html page, FolderContents run) {
    AnswerShares shares =
        Optional.ofNullable(run.summary())
            .map(Summary::fineTune)
            .map(FineTuneResult::rewards)
            .map(FineTuneResult.Rewards::shares)
            .orElse(null);
    if (shares == null) {
      return;
    }
    page.raw("<section class='card wide'><h2>Answers by machine</h2>");
    page.raw("<p>Since the run was last started.");
    ShareText.together(shares).ifPresent(rate -> page.text(" Together " + rate + "."));
    page.raw("</p>")
        .table(
            List.of("machine", "role", "#answers", "#share", "#staleness", "dropped answers"),
            shares.machines().stream().map(ReportWorkers::shareRow).toList())
        .raw("</section>");
  }

  private static List<String> shareRow(AnswerShares.Machine m) {
    return List.of(
        Html.escape(m.name()),
        Html.escape(ShareText.role(m)),
        NumberFormats.count(m.answers()),
        NumberFormats.percent(m.share()),
        m.answers() == 0
            ? "–"
            : Texts.format("%.2f / %d", m.staleness().mean(), m.staleness().max()),
        m.dropped().isEmpty() ? "none" : Html.escape(ShareText.dropped(m)));
  }

  /** Writes the table of the workers' machines, if the run has recorded any. */
  static void machines(Html page, FolderContents run) {
    Map<String, WorkerMachine> machines = new TreeMap<>(NaturalOrder.INSTANCE);
    for (Metric.WorkerEvent e : run.events().toList()) {
      if (e.machine() != null) {
        machines.put(e.worker(), e.machine());
      }
    }
    if (machines.isEmpty()) {
      return;
    }
    Summary summary = run.summary();
    Map<String, WorkerLink> links =
        summary == null || summary.links() == null ? Map.of() : summary.links();
    List<List<String>> rows = new ArrayList<>();
    machines.forEach(
        (worker, machine) -> rows.add(MachineColumns.row(worker, machine, links.get(worker))));
    List<String> heads = new ArrayList<>(MachineColumns.HEADS);
    heads.subList(MachineColumns.TEXTS, heads.size()).replaceAll(head -> "#" + head);
    page.raw(
        "<section class='card wide nowrap'><h2>Machines</h2><p>As the workers describe them. ");
    page.raw("Bytes are those of tensors, since the run was last started.</p>");
    page.textTable(heads, rows).raw("</section>");
  }

  private void add(Metric.PushRecord push, long answersPerStep) {
    switch (push.outcome()) {
      case ACCEPTED -> accepted += push.count();
      case MERGED -> merged += push.count();
      case REFUSED -> refused += push.count();
    }
    if (push.outcome() != Metric.PushStatus.REFUSED) {
      stalenessSum += push.stalenessSum();
      stalenessMax = Math.max(stalenessMax, push.staleness());
    }
    steps += push.steps();
    Long answers = push.answers();
    work +=
        answersPerStep == 0
            ? push.tokens()
            : answers != null ? answers : answersPerStep * push.steps();
    trainingSeconds += push.roundSeconds();
  }

  private List<String> row(String worker, long allWork) {
    long rounds = accepted + merged + refused;
    long applied = accepted + merged;
    return List.of(
        Html.escape(worker),
        NumberFormats.count(accepted),
        NumberFormats.count(merged),
        NumberFormats.count(refused),
        NumberFormats.count(steps),
        NumberFormats.count(work),
        ratio(100.0 * work, allWork, "%.1f %%"),
        ratio((double) steps, rounds, "%.1f"),
        rounds == 0 ? "–" : NumberFormats.duration(trainingSeconds / rounds),
        ratio((double) stalenessSum, applied, "%.2f") + (applied == 0 ? "" : " / " + stalenessMax),
        trainingSeconds > 0 ? NumberFormats.count(work / trainingSeconds) : "–");
  }

  private static String ratio(double a, long b, String format) {
    return b == 0 ? "–" : String.format(Locale.ROOT, format, a / b);
  }
}
