package org.estafette.training.record;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.estafette.algorithm.train.Figures;
import org.estafette.training.text.Json;
import org.estafette.training.text.NaturalOrder;
import org.jspecify.annotations.Nullable;

/**
 * The data for the report's charts, in columns, downsampled to keep the page small.
 *
 * @param workers names of the timeline's lanes
 * @param pushes bars of the timeline: lane, begin, end, staleness, outcome (0 accepted, 1 merged, 2
 *     refused), round, steps, loss, reason
 * @param events marks on the timeline: lane (−1 for a fault, which is drawn across all), time,
 *     kind, reason
 * @param staleness histogram of the applied pushes
 * @param previous the previous run, drawn as a baseline for a single run; null if there is none
 */
record ReportData(
    List<Curves> runs,
    List<String> workers,
    List<List<@Nullable Object>> pushes,
    List<List<Object>> events,
    List<Bin> staleness,
    @Nullable Curves previous) {
  /** Maximum number of points in a curve: more than a screen can show. */
  private static final int MAX_POINTS = 1500;

  /** Maximum number of bars in the timeline. */
  static final int MAX_BARS = KeptLines.PUSHES;

  /** Maximum number of lanes in the timeline. */
  static final int MAX_LANES = 64;

  private static final int MAX_BINS = 40;

  /** The share of the pushes whose staleness decides the scale of the histogram. */
  private static final double USUAL = 0.97;

  /**
   * The curves of a run. The columns have equal length; missing values are null.
   *
   * @param tokens x
   * @param seconds x
   * @param train training loss
   * @param rate tokens or answers per second
   * @param consensus Ξ as last measured, in runs without a server
   * @param learningRate mean over the workers
   * @param gradientNorm before clipping, mean over the workers
   * @param memory in GiB, of all processes
   * @param processors cores in use by all processes
   * @param gpuMemory in GiB, in use on all GPUs
   * @param gpuBusy GPU utilization in percent
   * @param figures a column for each named figure
   * @param answers x of a run with rewards; empty for others
   * @param validations which have places of their own
   */
  record Curves(
      String name,
      List<Long> tokens,
      List<Double> seconds,
      List<@Nullable Double> train,
      List<@Nullable Double> rate,
      List<@Nullable Double> consensus,
      List<@Nullable Double> learningRate,
      List<@Nullable Double> gradientNorm,
      List<@Nullable Double> memory,
      List<@Nullable Double> processors,
      List<@Nullable Double> gpuMemory,
      List<@Nullable Double> gpuBusy,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, List<@Nullable Double>> figures,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Long> answers,
      Validations validations) {}

  /**
   * The validations of a run, in columns.
   *
   * @param tokens of the validated model
   * @param answers the same in a run with rewards
   * @param seconds when the result was known
   * @param value the loss, or the score of a run with rewards
   */
  record Validations(
      List<Long> tokens, List<Long> answers, List<Double> seconds, List<@Nullable Double> value) {}

  /**
   * Number of pushes with a staleness of {@code from} to {@code to}.
   *
   * @param rest whether it is a last, wider bin for the few that are far staler than the others
   */
  record Bin(long from, long to, long count, boolean rest) {}

  /** One run with its timeline and the previous run as a baseline, or the curves of several. */
  static ReportData of(List<FolderContents> runs, PreviousRun previous) {
    List<Curves> curves =
        runs.stream().map(run -> curves(run.name(), run.progress().toList())).toList();
    if (runs.size() != 1) {
      return new ReportData(curves, List.of(), List.of(), List.of(), List.of(), null);
    }
    FolderContents run = runs.getFirst();
    Map<String, Integer> lanes = lanes(run);
    return new ReportData(
        curves,
        List.copyOf(lanes.keySet()),
        bars(run, lanes),
        events(run, lanes),
        staleness(run),
        previous.progress().isEmpty() ? null : curves(previous.name(), previous.progress()));
  }

  /** JSON that is safe inside a script element. */
  String toJson() {
    // "</" would end the element, "<!--" would begin a comment.
    return Json.line(this).replace("<", "\\u003c");
  }

  /** The workers' names in natural order: w2 before w10. */
  static List<String> workers(FolderContents run) {
    return Stream.concat(
            run.pushes().map(Metric.PushRecord::worker),
            run.events().map(Metric.WorkerEvent::worker))
        .distinct()
        .sorted(NaturalOrder.INSTANCE)
        .toList();
  }

  private static Map<String, Integer> lanes(FolderContents run) {
    Map<String, Integer> lanes = new LinkedHashMap<>();
    workers(run).stream().limit(MAX_LANES).forEach(worker -> lanes.put(worker, lanes.size()));
    return lanes;
  }

  private static Curves curves(String name, List<Metric.ProgressPoint> all) {
    List<Metric.ProgressPoint> thinned = CurveThinning.of(all, MAX_POINTS);
    List<Metric.ProgressPoint> points = withoutLostSteps(thinned);
    Map<String, List<@Nullable Double>> figures = new TreeMap<>();
    for (String figure : figureNames(all.stream())) {
      figures.put(figure, telemetry(points, t -> t.figures().get(figure), 1));
    }
    return new Curves(
        name,
        points.stream().map(Metric.ProgressPoint::reportedTokens).toList(),
        seconds(points),
        column(points, Metric.ProgressPoint::trainLoss),
        column(points, p -> p.reportedTokens() == 0 ? null : (Double) p.throughput()),
        column(points, p -> p.exchanges() == null ? null : p.exchanges().consensus()),
        telemetry(points, Telemetry::learningRate, 1),
        telemetry(points, Telemetry::gradientNorm, 1),
        telemetry(points, Telemetry::memoryBytes, 1.0 / (1L << 30)),
        telemetry(points, Telemetry::processors, 1),
        telemetry(points, Telemetry::gpuMemoryBytes, 1.0 / (1L << 30)),
        telemetry(points, Telemetry::gpuBusy, 100),
        figures,
        answers(points, Metric.ProgressPoint::tokens),
        validations(thinned.stream().filter(Metric.ProgressPoint::hasValidation).toList()));
  }

  /** A point counts the steps of unfinished rounds, so a later one has fewer if these were lost. */
  private static List<Metric.ProgressPoint> withoutLostSteps(List<Metric.ProgressPoint> points) {
    List<Metric.ProgressPoint> kept = new ArrayList<>();
    for (Metric.ProgressPoint point : points) {
      while (!kept.isEmpty() && kept.getLast().reportedTokens() > point.reportedTokens()) {
        kept.removeLast();
      }
      kept.add(point);
    }
    return kept;
  }

  private static Validations validations(List<Metric.ProgressPoint> points) {
    return new Validations(
        points.stream().map(Metric.ProgressPoint::tokensOfValidation).toList(),
        answers(points, Metric.ProgressPoint::tokensOfValidation),
        seconds(points),
        column(
            points, p -> p.heldOut() == null ? p.validationLoss() : (Double) p.heldOut().value()));
  }

  /** The answers up to those tokens of each point; empty without rewards. */
  private static List<Long> answers(
      List<Metric.ProgressPoint> points, ToLongFunction<Metric.ProgressPoint> tokens) {
    List<Long> answers = new ArrayList<>();
    for (Metric.ProgressPoint p : points) {
      if (p.rewards() != null) {
        answers.add(
            Math.round(
                (double) p.rewards().answers() * tokens.applyAsLong(p) / Math.max(1, p.tokens())));
      }
    }
    return answers;
  }

  private static List<Double> seconds(List<Metric.ProgressPoint> points) {
    return points.stream().map(ReportData::time).toList();
  }

  private static double time(Metric line) {
    return Math.round(line.seconds() * 1e3) / 1e3;
  }

  /** The names of the figures that these points have; a resumed run may have had more than fit. */
  static List<String> figureNames(Stream<Metric.ProgressPoint> points) {
    return points
        .map(Metric.ProgressPoint::telemetry)
        .filter(Objects::nonNull)
        .flatMap(t -> t.figures().keySet().stream())
        .distinct()
        .limit(Figures.MOST)
        .sorted()
        .toList();
  }

  private static List<@Nullable Double> column(
      List<Metric.ProgressPoint> points, Function<Metric.ProgressPoint, @Nullable Double> value) {
    List<@Nullable Double> column = new ArrayList<>();
    for (Metric.ProgressPoint point : points) {
      Double known = value.apply(point);
      column.add(known == null ? null : number(known));
    }
    return column;
  }

  private static List<@Nullable Double> telemetry(
      List<Metric.ProgressPoint> points,
      Function<Telemetry, @Nullable Number> value,
      double factor) {
    return column(
        points,
        p -> {
          Number known = p.telemetry() == null ? null : value.apply(p.telemetry());
          return known == null ? null : (Double) (factor * known.doubleValue());
        });
  }

  /** The lines that the timeline has room for. */
  static List<Metric.PushRecord> newestPushes(FolderContents run) {
    List<Metric.PushRecord> all = run.pushes().toList();
    return all.subList(Math.max(0, all.size() - MAX_BARS), all.size());
  }

  private static List<List<@Nullable Object>> bars(FolderContents run, Map<String, Integer> lanes) {
    List<List<@Nullable Object>> bars = new ArrayList<>();
    for (Metric.PushRecord push :
        newestPushes(run).stream().filter(push -> lanes.containsKey(push.worker())).toList()) {
      List<@Nullable Object> bar = new ArrayList<>();
      bar.add(lanes.get(push.worker()));
      bar.add(number(push.seconds() - push.roundSeconds()));
      bar.add(number(push.seconds()));
      bar.add(push.staleness());
      bar.add(code(push.outcome()));
      bar.add(push.round());
      bar.add(push.steps());
      bar.add(number(push.loss()));
      if (push.reason() != null) {
        bar.add(push.reason());
      }
      bars.add(bar);
    }
    return bars;
  }

  private static int code(Metric.PushStatus outcome) {
    return switch (outcome) {
      case ACCEPTED -> 0;
      case MERGED -> 1;
      case REFUSED -> 2;
    };
  }

  private static List<List<Object>> events(FolderContents run, Map<String, Integer> lanes) {
    List<List<Object>> marks = new ArrayList<>();
    for (Metric.WorkerEvent e : run.events().toList()) {
      marks.add(List.of(lanes.getOrDefault(e.worker(), -1), time(e), e.kind().json(), e.reason()));
    }
    for (Metric.FaultRecord f : run.faults().filter(f -> f.phase().equals("began")).toList()) {
      int lane = f.worker() == null ? -1 : lanes.getOrDefault(f.worker(), -1);
      marks.add(List.of(lane, time(f), "fault", f.reason()));
    }
    return marks;
  }

  private static List<Bin> staleness(FolderContents run) {
    TreeMap<Long, Long> values = new TreeMap<>();
    run.pushes()
        .filter(push -> push.outcome() != Metric.PushStatus.REFUSED)
        .forEach(push -> push.byStaleness().forEach((v, n) -> values.merge(v, n, Long::sum)));
    if (values.isEmpty()) {
      return List.of();
    }
    long max = values.lastKey();
    // A push that comes very late would press all others into one bin, so it gets the last one.
    long shown = Objects.requireNonNullElse(values.floorKey(2 * usual(values) + 8), 0L);
    long width = shown / MAX_BINS + 1;
    int regular = (int) (shown / width) + 1;
    long[] counts = new long[regular + 1];
    values.forEach((value, n) -> counts[(int) Math.min(regular, Math.max(0, value) / width)] += n);
    List<Bin> bins = new ArrayList<>();
    for (int i = 0; i < regular; i++) {
      bins.add(new Bin(i * width, (i + 1) * width - 1, counts[i], false));
    }
    if (counts[regular] > 0) {
      bins.add(new Bin(regular * width, max, counts[regular], true));
    }
    return bins;
  }

  /** The staleness that the {@link #USUAL} share of the pushes does not exceed. */
  private static long usual(TreeMap<Long, Long> counts) {
    long all = counts.values().stream().mapToLong(n -> n).sum();
    long below = (long) (USUAL * (double) (all - 1));
    for (Map.Entry<Long, Long> each : counts.entrySet()) {
      below -= each.getValue();
      if (below < 0) {
        return each.getKey();
      }
    }
    return counts.lastKey();
  }

  /** Rounds to six digits, which is enough for a chart. NaN and infinity become null. */
  private static @Nullable Double number(double value) {
    return Double.isFinite(value)
        ? (Double) new BigDecimal(value, new MathContext(6)).doubleValue()
        : null;
  }
}
