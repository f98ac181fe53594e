package org.estafette.training.sweep;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;
import org.estafette.training.plan.Measure;
import org.estafette.training.record.Chart;
import org.estafette.training.record.FolderContents;
import org.estafette.training.record.Metric;
import org.estafette.training.record.summary.TaskScore;
import org.estafette.training.record.summary.TaskScores;
import org.jspecify.annotations.Nullable;

/** The curves of a sweep's trials, as rows and as a figure. */
record Curves(SweepFolder folder) {
  /** What a figure can have on its x axis. */
  static final List<String> AXES = List.of("time", "steps", "tokens");

  private static final String COLUMNS =
      ",seconds,steps,tokens,train_loss,validation_loss,validation_accuracy,score,validated_tokens\n";

  /** Eight colours in four patterns; more bands could not be told apart. */
  private static final int MOST_BANDS = 32;

  private List<Metric.ProgressPoint> of(Trial trial) {
    return Uncheck.get(() -> FolderContents.load(folder.points(trial.number())))
        .progress()
        .toList();
  }

  /** A row for each point of each trial that has run. */
  String csv(Design design, List<Trial> trials) {
    List<String> heads = Standings.heads(design);
    // A grid may have the key tokens, and no two columns may have the same name.
    heads.replaceAll(head -> head.equals("tokens") ? "planned_tokens" : head);
    StringBuilder csv = new StringBuilder(SweepReport.line(heads).strip() + COLUMNS);
    for (Trial trial : trials) {
      String start = SweepReport.line(Standings.start(design, trial)).strip();
      for (Metric.ProgressPoint p : of(trial)) {
        csv.append(start + "," + p.seconds() + "," + p.localSteps() + "," + p.tokens());
        csv.append(cell(p.trainLoss()));
        Stream.of(Measure.values()).forEach(measure -> csv.append(cell(result(p, measure))));
        csv.append(p.hasValidation() ? "," + p.tokensOfValidation() + "\n" : ",\n");
      }
    }
    return csv.toString();
  }

  private static String cell(@Nullable Double value) {
    return value == null || value.isNaN() ? "," : "," + value;
  }

  private static @Nullable Double result(Metric.ProgressPoint p, Measure measure) {
    return switch (measure) {
      case LOSS -> p.validationLoss();
      case ACCURACY -> p.validationAccuracy();
      case SCORE ->
          Optional.ofNullable(p.heldOut())
              .or(() -> Optional.ofNullable(p.score()).map(TaskScores::after))
              .map(TaskScore::value)
              .orElse(null);
    };
  }

  /** For each variant the mean, and a band from its lowest to its highest seed. */
  Chart chart(Comparison comparison, String axis) {
    Map<String, List<NavigableMap<Double, Double>>> bands = new LinkedHashMap<>();
    Set<Double> at = new TreeSet<>();
    // The file's order keeps each variant's colour when the ranking changes.
    Comparator<Comparison.Row> order = Comparator.comparing(r -> r.trials().getFirst().number());
    List<Comparison.Row> leaders = comparison.leaders();
    for (var row : leaders.stream().limit(MOST_BANDS).sorted(order).toList()) {
      List<NavigableMap<Double, Double>> seeds =
          row.trials().stream()
              .map(t -> validations(t, comparison.goal(), axis))
              .filter(seed -> !seed.isEmpty())
              .toList();
      seeds.stream().findFirst().ifPresent(seed -> at.addAll(seed.keySet()));
      seeds.forEach(seed -> at.addAll(List.of(seed.firstKey(), seed.lastKey())));
      String drawn =
          seeds.size() < comparison.seeds()
              ? ": curves of " + seeds.size() + " in " + comparison.seeds()
              : "";
      bands.put(row.cell().name() + (row.mean() == null ? ": " + row.verdict() : drawn), seeds);
    }
    List<Chart.Series> series = new ArrayList<>();
    bands.forEach((name, seeds) -> {
      var band =
          new Chart.Series(
              name, new ArrayList<>(), Chart.Mark.LINE, new ArrayList<>(), new ArrayList<>());
      for (double x : at) {
        // A seed without a value makes all three NaN, so a band ends with its shortest seed.
        var values = seeds.stream().mapToDouble(seed -> between(seed, x)).summaryStatistics();
        band.y().add(values.getSum() / values.getCount());
        band.low().add(values.getMin());
        band.high().add(values.getMax());
      }
      series.add(band);
    });
    String cut =
        leaders.size() > MOST_BANDS
            ? " (only the best " + MOST_BANDS + " of " + leaders.size() + " are drawn)"
            : "";
    return new Chart(
        Chart.Axis.of((axis.equals("time") ? "seconds" : axis + " of all workers") + cut, false),
        Chart.Axis.of(comparison.goal().label(), false),
        List.copyOf(at),
        series);
  }

  /** A real run goes on while it validates, so the validated model is older than its point. */
  private NavigableMap<Double, Double> validations(Trial trial, Measure goal, String axis) {
    NavigableMap<Double, Double> curve = new TreeMap<>();
    for (Metric.ProgressPoint p : of(trial)) {
      Double y = result(p, goal);
      double tokens = (double) p.tokensOfValidation();
      double steps = p.localSteps() * tokens / Math.max(1, p.tokens());
      if (y != null && Double.isFinite(y)) {
        curve.put(axis.equals("time") ? p.seconds() : axis.equals("steps") ? steps : tokens, y);
      }
    }
    return curve;
  }

  /** Interpolates linearly; NaN outside of the curve. */
  private static double between(NavigableMap<Double, Double> curve, double x) {
    Map.Entry<Double, Double> before = curve.floorEntry(x);
    Map.Entry<Double, Double> after = curve.ceilingEntry(x);
    if (before == null || after == null) {
      return Double.NaN;
    }
    double share =
        x == before.getKey() ? 0 : (x - before.getKey()) / (after.getKey() - before.getKey());
    return before.getValue() + share * (after.getValue() - before.getValue());
  }
}
