package org.estafette.training.record;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.algorithm.reward.RewardFigures;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.estafette.training.config.StrategyWords;
import org.estafette.training.record.summary.FindingKind;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.MachineInfo;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.record.summary.WorkerDoubt;
import org.jspecify.annotations.Nullable;

/**
 * The report on one run, or a comparison of several: a single HTML file that works offline. A
 * single run is shown in full; for several runs, the page overlays the curves and lists the results
 * and the configuration keys that differ.
 */
public final class Report {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{([a-z.]+)}}");

  private static final int MAX_EVENTS = 200;

  private final List<FolderContents> runs;
  private final PreviousRun previous;
  private final @Nullable String folder;
  private final Html page = new Html();

  private Report(List<FolderContents> runs, PreviousRun previous, @Nullable String folder) {
    this.runs = runs;
    this.previous = previous;
    this.folder = folder;
  }

  /** Writes a run's report, with links to its files and the previous run's curve as a baseline. */
  public static void write(Path file, RunFolder folder) throws IOException {
    Path from = file.toAbsolutePath().normalize().getParent();
    Path to = folder.path().toAbsolutePath().normalize();
    // No relative path leads to another drive.
    String link =
        from == null || !Objects.equals(from.getRoot(), to.getRoot())
            ? to.toUri().getRawPath()
            : Html.address(from.relativize(to).toString());
    RunFolder.replace(
        file,
        new Report(List.of(FolderContents.load(folder)), PreviousRun.of(folder), link).html());
  }

  /** Writes a report on one or several runs. */
  public static void write(Path file, List<FolderContents> runs) throws IOException {
    RunFolder.replace(file, html(runs));
  }

  /** The HTML of a report. No run at all is an {@link IllegalArgumentException}. */
  static String html(List<FolderContents> runs) {
    Require.argument(!runs.isEmpty(), "runs=0 (expected at least one)");
    return new Report(distinctNames(runs), PreviousRun.NONE, null).html();
  }

  private String html() {
    return page(title(), "report.js", ReportData.of(runs, previous).toJson(), body());
  }

  /**
   * A whole page with its style and uPlot.
   *
   * @param script the resource that draws the charts
   * @param data JSON for that script
   */
  static String page(String title, String script, String data, String body) {
    Map<String, String> parts = new LinkedHashMap<>();
    parts.put("title", Html.escape(title) + " · Estafette");
    parts.put("css", resource("report.css"));
    parts.put("js", resource(script));
    parts.put("uplot.css", resource("uplot/uPlot.min.css"));
    parts.put("uplot.js", resource("uplot/uPlot.iife.min.js"));
    parts.put("uplot.licence", resource("uplot/LICENSE"));
    parts.put("data", data);
    parts.put("body", body);
    return PLACEHOLDER
        .matcher(resource("report.html"))
        .replaceAll(match -> Matcher.quoteReplacement(parts.getOrDefault(match.group(1), "")));
  }

  private String title() {
    return runs.size() == 1 ? runs.getFirst().name() : runs.size() + " runs compared";
  }

  private String body() {
    page.raw("<header><div class=brand>").raw(resource("logo.svg")).raw("Estafette</div><h1>");
    page.text(title());
    boolean ended = runs.stream().allMatch(Report::isFinished);
    page.raw(ended ? "" : " <span class='badge open'>unfinished</span>").raw("</h1>");
    FolderContents first = runs.getFirst();
    boolean one = runs.size() == 1;
    if (one) {
      page.raw("<div class=sub>").raw(subtitle(first.summary())).raw("</div>");
    }
    page.raw("</header><main>");
    page.raw("<noscript>The charts on this page need JavaScript; the tables do not.</noscript>");
    if (one) {
      new ReportTiles(first).write(page);
    }
    page.raw("<div class=grid>");
    if (one) {
      verdict(first);
      doubts(first);
      ReportFineTune.write(page, first);
      results();
      ReportSamples.write(page, first);
      ReportAnswers.write(page, first);
      curves();
      details(first);
      files(first.summary());
    } else {
      comparison();
      results();
      curves();
    }
    new ReportSettings(runs).write(page);
    page.raw("</div></main><footer>Written by Estafette. Charts by uPlot (MIT). ");
    page.raw("Losses are in nats per token. Drag on a chart to zoom, double-click to go back.");
    return page.raw("</footer>").toString();
  }

  private static boolean isFinished(FolderContents run) {
    Summary summary = run.summary();
    Verdict verdict = summary == null ? null : summary.verdict();
    return summary != null
        && (verdict == null || verdict.findings().stream().noneMatch(FindingKind.STOPPED::is));
  }

  private static String subtitle(@Nullable Summary summary) {
    if (summary == null) {
      return "The run is in progress or was interrupted: there is no summary yet.";
    }
    MachineInfo machine = summary.machine();
    return Texts.format(
        "<b>%s</b> · %d %s · seed %d · %d processors, %s, %s · %s",
        Html.escape(StrategyWords.of(summary.strategy())),
        summary.workers(),
        summary.workers() == 1 ? "worker" : "workers",
        summary.seed(),
        machine.processors(),
        NumberFormats.gibibytes(machine.memoryBytes()),
        Html.escape(machine.os() + " " + machine.architecture()),
        Html.escape(summary.jdk()));
  }

  private void verdict(FolderContents run) {
    Summary summary = run.summary();
    Verdict verdict = summary == null ? null : summary.verdict();
    // The verdict is optional, and a fine-tune's result has warnings too.
    FineTuneResult fineTune = summary == null ? null : summary.fineTune();
    List<String> warnings =
        verdict != null ? verdict.warnings() : fineTune != null ? fineTune.warnings() : List.of();
    if (warnings.isEmpty()) {
      return;
    }
    page.raw("<section class='card wide'><h2>Verdict</h2>");
    warnings.forEach(text -> page.raw("<p role=alert><strong>").text(text).raw("</strong></p>"));
    if (verdict != null && verdict.recommended() == Verdict.Recommended.BEST) {
      page.raw("<p>Commands take the best checkpoint as <code>")
          .text(run.name())
          .raw("/best</code>.</p>");
    }
    page.raw("</section>");
  }

  private void doubts(FolderContents run) {
    Summary summary = run.summary();
    if (summary == null || summary.doubts().isEmpty()) {
      return;
    }
    page.raw("<section class='card wide'><h2>Doubts</h2>");
    for (WorkerDoubt doubt : summary.doubts()) {
      page.raw("<p role=alert><strong>")
          .text(doubt.finding())
          .raw(".</strong> ")
          .text(doubt.advice(run.name()))
          .raw("</p>");
    }
    page.raw("</section>");
  }

  private void results() {
    if (hasRewards()) {
      chart(
          "reward-answers",
          "Reward by answers",
          "Sampled answers in training, and the likeliest ones to held-out problems.");
      chart("reward-seconds", "Reward by time", "Progress over time.");
    }
    if (points().anyMatch(p -> p.rewards() == null)) {
      String baseline =
          previous.progress().isEmpty() ? "" : " Dashed: the last run, " + previous.name() + ".";
      chart("loss-tokens", "Loss by tokens", "Data efficiency." + baseline);
      chart("loss-seconds", "Loss by time", "Progress over time.");
    }
  }

  private void curves() {
    boolean one = runs.size() == 1;
    FolderContents first = runs.getFirst();
    boolean pushed = one && first.pushes().findAny().isPresent();
    page.raw("<div class='curves wide'>");
    if (points().findAny().isPresent()) {
      String unit = hasRewards() ? "Answers per second of a run with rewards" : "Tokens per second";
      chart("rate", "Throughput", unit + ", all workers.");
    }
    telemetry();
    if (one && new ReportTiles(first).exchanges() != null) {
      chart(
          "consensus",
          "Consensus distance",
          "Distance of the workers' models from their mean: √ mean ‖x̄ − xᵢ‖².");
    } else if (pushed) {
      chart(
          "staleness",
          "Staleness",
          "Updates of the model between a worker's pull and its applied push.");
    }
    page.raw("</div>");
    if (pushed) {
      chart("timeline", "Rounds and pushes", timelineText(first));
    }
  }

  private Stream<Metric.ProgressPoint> points() {
    return runs.stream().flatMap(FolderContents::progress);
  }

  private boolean hasRewards() {
    return points().anyMatch(p -> p.rewards() != null);
  }

  private void telemetry() {
    telemetryChart(
        "learning-rate", "Learning rate", "Mean over the workers.", Telemetry::learningRate);
    telemetryChart(
        "gradient-norm",
        "Gradient norm",
        "Before clipping, in the last step of a round.",
        Telemetry::gradientNorm);
    for (String name : ReportData.figureNames(points())) {
      if (!hasRewards()) {
        chart("figure:" + name, name, "Mean over the workers.");
      } else if (!name.equals(RewardFigures.REWARD)) {
        RewardText.Figure figure = RewardText.figure(name, Double.NaN);
        chart("figure:" + name, figure.title(), "The " + figure.meaning() + ".");
      }
    }
    telemetryChart(
        "memory", "Memory", "GiB of main memory, all processes.", Telemetry::memoryBytes);
    telemetryChart(
        "processors", "Processors", "Cores in use, all processes.", Telemetry::processors);
    telemetryChart(
        "gpu-memory",
        "GPU memory",
        "GiB in use on the run's GPUs, by any program.",
        Telemetry::gpuMemoryBytes);
    telemetryChart("gpu-busy", "GPU load", "Mean utilization in percent.", Telemetry::gpuBusy);
  }

  private void telemetryChart(
      String kind, String title, String text, Function<Telemetry, @Nullable Number> value) {
    if (points().anyMatch(p -> p.telemetry() != null && value.apply(p.telemetry()) != null)) {
      chart(kind, title, text);
    }
  }

  private void chart(String kind, String title, String text) {
    String size = kind.equals("timeline") ? "wide" : "";
    page.raw("<section class='card " + size + "'><div class=head><div><h2>")
        .text(title)
        .raw("</h2><p>");
    page.text(text).raw("</p></div>");
    if (kind.startsWith("loss-")) {
      page.raw("<button type=button data-log=" + kind + " aria-pressed=false>log</button>");
    }
    page.raw("</div><div class=chart data-chart=" + kind + "></div>");
    if (kind.equals("timeline")) {
      page.raw(
          "<div class=key><span><i class=ramp></i>staleness, fresh to stale</span>"
              + "<span><i style='background:var(--refused)'></i>refused</span>"
              + "<span><i style='background:var(--s5);width:4px'></i>merged with others</span>"
              + "<span>▲ joined, restarted, released</span>"
              + "<span>▼ left, lost, quarantined, outlier</span><span>┆ fault</span></div>");
    }
    page.raw("</section>");
  }

  private static String timelineText(FolderContents run) {
    String text = "One lane per worker, one bar per round; each bar ends with a push.";
    long pushes = run.pushes().mapToLong(Metric.PushRecord::count).sum();
    List<Metric.PushRecord> newest = ReportData.newestPushes(run);
    long shown = newest.stream().mapToLong(Metric.PushRecord::count).sum();
    if (pushes > shown) {
      text += Texts.format(" The last %,d of %,d pushes.", shown, pushes);
    }
    if (shown > newest.size()) {
      text += " In a run this long, a bar may stand for several rounds.";
    }
    int workers = ReportData.workers(run).size();
    if (workers > ReportData.MAX_LANES) {
      text += Texts.format(" %d of %,d workers.", ReportData.MAX_LANES, workers);
    }
    return text;
  }

  private void details(FolderContents run) {
    ReportWorkers.shares(page, run);
    String unit = ReportWorkers.unit(run);
    Map<String, ReportWorkers> statistics = ReportWorkers.of(run);
    if (!statistics.isEmpty()) {
      page.raw("<section class='card wide nowrap'><h2>Workers</h2>");
      page.raw("<p>Staleness is mean / max; " + unit + "/s counts training time only.</p>");
      page.table(ReportWorkers.heads(unit), ReportWorkers.rows(statistics)).raw("</section>");
    }
    ReportWorkers.machines(page, run);
    Pushes pushes = new ReportTiles(run).pushes();
    page.raw("<section class=card><h2>Pushes</h2><p>Each push is applied at most once; ");
    page.raw("refused pushes are counted by reason.</p>");
    List<List<String>> rows = new ArrayList<>();
    rows.add(outcome("accepted", "", pushes.accepted(), pushes.total()));
    rows.add(outcome("merged", "", pushes.merged(), pushes.total()));
    pushes.refused().forEach((r, n) -> rows.add(outcome("refused", r, n, pushes.total())));
    page.table(List.of("outcome", "reason", "#pushes", "#share"), rows).raw("</section>");
    ReportFaults.write(page, run);
    List<List<String>> events = run.metrics().stream().flatMap(Report::event).toList();
    int omitted = Math.max(0, events.size() - MAX_EVENTS);
    page.raw(
        "<section class='card tall'><h2>Events</h2><p>What happened to workers and to the run.");
    if (omitted + run.omittedEvents() > 0) {
      // The last events are the most useful ones: why a run ended, or which worker is missing.
      page.text(
          Texts.format(
              " The last %,d; %,d earlier ones are omitted.",
              MAX_EVENTS, omitted + run.omittedEvents()));
    }
    page.raw("</p>");
    if (events.isEmpty()) {
      page.raw("<span class=none>none recorded</span></section>");
    } else {
      List<String> heads = List.of("#time", "worker", "event", "reason");
      page.textTable(heads, events.subList(omitted, events.size())).raw("</section>");
    }
  }

  private void files(@Nullable Summary summary) {
    if (folder == null) {
      return;
    }
    page.raw("<section class=card><h2>Files</h2><p>In the run folder.</p>");
    List<List<String>> rows = new ArrayList<>();
    if (summary != null && summary.checkpoint() != null) {
      rows.add(List.of("model", Html.link(folder, summary.checkpoint())));
    }
    rows.add(List.of("log", Html.link(folder, "logs/estafette.log")));
    rows.add(List.of("metrics", Html.link(folder, "metrics.jsonl")));
    rows.add(List.of("configuration", Html.link(folder, "config.conf")));
    page.table(List.of("what", "where"), rows).raw("</section>");
  }

  /** One row; none for a successful checkpoint. */
  private static Stream<List<String>> event(Metric metric) {
    return switch (metric) {
      case Metric.WorkerEvent e ->
          Stream.of(
              List.of(
                  NumberFormats.duration(e.seconds()), e.worker(), e.kind().json(), e.reason()));
      case Metric.RunEvent e when e.kind() != Metric.RunKind.CHECKPOINT ->
          Stream.of(
              List.of(NumberFormats.duration(e.seconds()), "the run", e.kind().json(), e.text()));
      default -> Stream.empty();
    };
  }

  private static List<String> outcome(String outcome, String reason, long count, long total) {
    String share = total == 0 ? "–" : Texts.format("%.1f %%", 100.0 * count / total);
    return List.of(outcome, Html.escape(reason), NumberFormats.count(count), share);
  }

  private void comparison() {
    List<String> heads = List.copyOf(new ReportTiles(runs.getFirst()).comparisonRow(0).keySet());
    List<List<String>> rows = new ArrayList<>();
    for (int i = 0; i < runs.size(); i++) {
      rows.add(List.copyOf(new ReportTiles(runs.get(i)).comparisonRow(i).values()));
    }
    page.raw("<section class='card wide nowrap'><h2>Results</h2><p>A row for each run.</p>");
    page.table(heads, rows).raw("</section>");
  }

  /** Runs with the same name, from different folders, are numbered. */
  private static List<FolderContents> distinctNames(List<FolderContents> runs) {
    Map<String, Integer> seen = new LinkedHashMap<>();
    List<FolderContents> named = new ArrayList<>();
    for (FolderContents run : runs) {
      int times = seen.merge(run.name(), 1, Integer::sum);
      String name = times == 1 ? run.name() : run.name() + " (" + times + ")";
      named.add(
          new FolderContents(
              name, run.config(), run.summary(), run.metrics(), run.omittedEvents()));
    }
    return named;
  }

  static String resource(String name) {
    try (InputStream in = Report.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("the resource " + name + " is missing from the class path");
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      throw new IllegalStateException("the resource " + name + " cannot be read", e);
    }
  }
}
