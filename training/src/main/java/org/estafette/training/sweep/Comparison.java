package org.estafette.training.sweep;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.training.plan.Measure;
import org.hipparchus.distribution.continuous.TDistribution;
import org.jspecify.annotations.Nullable;

/**
 * The cells of an experiment, ranked by their means over the seeds that all of them have run.
 *
 * <p>Each is compared with the best by Student's interval of the paired differences. Any cell could
 * have come out best, so the intervals hold together at 95 % for all pairs of cells (Bonferroni).
 *
 * @param seeds how many count
 * @param rows the best cell of each variant, and then the others
 */
public record Comparison(ExperimentDesign design, Measure goal, int seeds, List<Row> rows) {
  private static final double LEVEL = 0.05;

  /**
   * The result of a cell. It has no figures if a seed has none, because the others would flatter
   * it.
   *
   * @param rank null for a variant's other cells, and if nothing can be ranked
   * @param difference its mean less that of the best cell
   * @param margin half the width of the difference's interval
   * @param seconds the mean, on the runs' own clocks
   * @param trials one for each seed that counts
   */
  public record Row(
      @Nullable Integer rank,
      ExperimentDesign.Cell cell,
      @Nullable Double mean,
      @Nullable Double difference,
      @Nullable Double margin,
      @Nullable Double seconds,
      String verdict,
      @JsonIgnore List<Trial> trials) {}

  /** Compares the trials that have ended. */
  public static Comparison of(ExperimentDesign design, Measure goal, List<Trial> trials) {
    int cells = design.cells().size();
    List<List<Trial>> bySeed =
        trials.stream()
            .sorted(Comparator.comparingInt(Trial::number))
            .collect(
                Collectors.groupingBy(
                    t -> (t.number() - 1) / cells, TreeMap::new, Collectors.toList()))
            .values()
            .stream()
            .filter(seed -> seed.size() == cells)
            .toList();
    int seeds = bySeed.size();
    List<List<Trial>> byCell = new ArrayList<>();
    IntStream.range(0, seeds == 0 ? 0 : cells)
        .forEach(i -> byCell.add(bySeed.stream().map(seed -> seed.get(i)).toList()));
    if (seeds > 1) {
      byCell.sort(
          Comparator.<List<Trial>>comparingInt(cell -> lost(cell, goal).size())
              .thenComparingDouble(cell -> goal.signed(mean(results(cell, goal)))));
    }
    double pairs = Math.max(1, cells * (cells - 1) / 2.0);
    double t =
        new TDistribution(Math.max(1, seeds - 1))
            .inverseCumulativeProbability(1 - LEVEL / 2 / pairs);
    boolean alone =
        design.cells().stream().map(ExperimentDesign.Cell::variant).distinct().count() == 1;
    Set<String> seen = new HashSet<>();
    List<Row> leaders = new ArrayList<>();
    List<Row> others = new ArrayList<>();
    for (List<Trial> own : byCell) {
      ExperimentDesign.Cell cell = design.cell(own.getFirst().number());
      boolean leads = alone || seen.add(cell.variant());
      (leads ? leaders : others)
          .add(row(leads ? leaders.size() + 1 : null, cell, own, byCell.getFirst(), goal, t));
    }
    leaders.addAll(others);
    return new Comparison(design, goal, seeds, List.copyOf(leaders));
  }

  private static Row row(
      @Nullable Integer rank,
      ExperimentDesign.Cell cell,
      List<Trial> own,
      List<Trial> best,
      Measure goal,
      double t) {
    List<Trial> lost = lost(own, goal);
    int n = own.size();
    if (!lost.isEmpty()) {
      String how =
          lost.stream()
              .map(trial -> trial.state().toString())
              .distinct()
              .collect(Collectors.joining(", "));
      return new Row(
          null,
          cell,
          null,
          null,
          null,
          null,
          "no result of " + lost.size() + " in " + n + " (" + how + ")",
          own);
    }
    double[] results = results(own, goal);
    double mean = mean(results);
    double seconds =
        mean(own.stream().mapToDouble(trial -> Objects.requireNonNull(trial.seconds())).toArray());
    if (n == 1 || own.equals(best)) {
      return new Row(
          n == 1 ? null : rank,
          cell,
          mean,
          null,
          null,
          seconds,
          n == 1 ? "one seed ranks nothing" : "best mean",
          own);
    }
    double[] ofBest = results(best, goal);
    double[] differences = IntStream.range(0, n).mapToDouble(i -> results[i] - ofBest[i]).toArray();
    double difference = mean(differences);
    double squares = Arrays.stream(differences).map(d -> (d - difference) * (d - difference)).sum();
    double margin = t * Math.sqrt(squares / (n - 1) / n);
    return new Row(
        rank,
        cell,
        mean,
        difference,
        margin,
        seconds,
        Math.abs(difference) > margin ? "worse" : "within chance",
        own);
  }

  private static List<Trial> lost(List<Trial> trials, Measure goal) {
    return trials.stream().filter(trial -> trial.result(goal) == null).toList();
  }

  private static double[] results(List<Trial> trials, Measure goal) {
    return trials.stream()
        .mapToDouble(t -> Objects.requireNonNullElse(t.result(goal), Double.NaN))
        .toArray();
  }

  private static double mean(double[] values) {
    return Arrays.stream(values).sum() / values.length;
  }

  /** The cells that stand for their variants; all cells if there is only one variant. */
  List<Row> leaders() {
    long variants = rows.stream().map(row -> row.cell().variant()).distinct().count();
    return variants == 1 ? rows : rows.subList(0, (int) variants);
  }

  /**
   * The heads and the rows.
   *
   * @param exact whether for programs, with all digits
   */
  public List<List<String>> table(boolean exact) {
    List<String> heads = new ArrayList<>(List.of("rank", "variant"));
    heads.addAll(design.gridKeys());
    heads.addAll(List.of("verdict", goal.toString(), "difference", "margin", "seconds"));
    List<List<String>> table = new ArrayList<>(List.of(heads));
    for (Row row : rows) {
      List<String> cells =
          new ArrayList<>(List.of(Objects.toString(row.rank(), ""), row.cell().variant()));
      design.gridKeys().forEach(key -> cells.add(row.cell().grid().getOrDefault(key, "")));
      cells.add(row.verdict());
      List<String> forms = List.of("%.4f", "%+.4f", "±%.4f", "%,.1f");
      List<@Nullable Double> figures =
          Arrays.asList(row.mean(), row.difference(), row.margin(), row.seconds());
      for (int i = 0; i < forms.size(); i++) {
        cells.add(
            figures.get(i) == null
                ? ""
                : String.format(Locale.ROOT, exact ? "%s" : forms.get(i), figures.get(i)));
      }
      table.add(cells);
    }
    return table;
  }

  /** How to read the table. */
  public String describe() {
    return "Means over "
        + seeds
        + (seeds == 1 ? " seed." : " seeds. The margins are paired, and hold together at 95 %.")
        + (seeds > 1 && rows.size() > leaders().size()
            ? " They allow for picking the best cells."
            : "");
  }
}
