package org.estafette.training.sweep;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.estafette.training.plan.Measure;
import org.estafette.training.sweep.ExperimentDesign.Cell;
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
      Cell cell,
      @Nullable Double mean,
      @Nullable Double difference,
      @Nullable Double margin,
      @Nullable Double seconds,
      String verdict,
      @JsonIgnore List<Trial> trials) {}

  /** Compares the trials that have ended, which must be in the order of their numbers. */
  public static Comparison of(ExperimentDesign design, Measure goal, List<Trial> trials) {
    int cells = design.cells().size();
    Map<Integer, List<Trial>> bySeed = new TreeMap<>();
    trials.forEach(
        t -> bySeed.computeIfAbsent((t.number() - 1) / cells, _ -> new ArrayList<>()).add(t));
    bySeed.values().removeIf(seed -> seed.size() < cells);
    int seeds = bySeed.size();
    List<List<Trial>> byCell = new ArrayList<>();
    for (int i : IntStream.range(0, seeds == 0 ? 0 : cells).toArray()) {
      byCell.add(bySeed.values().stream().map(seed -> seed.get(i)).toList());
    }
    // A cell that lacks a result has the mean NaN, which comes last.
    byCell.sort(Comparator.comparingDouble(cell -> goal.signed(mean(cell, t -> t.result(goal)))));
    double tail = LEVEL / Math.max(2, cells * (cells - 1));
    double t = new TDistribution(Math.max(1, seeds - 1)).inverseCumulativeProbability(1 - tail);
    boolean alone = design.cells().getFirst().variant().equals(design.cells().getLast().variant());
    Set<String> seen = new HashSet<>();
    List<Row> rows = new ArrayList<>();
    int leaders = 0;
    for (List<Trial> own : byCell) {
      Cell cell = design.cell(own.getFirst().number());
      boolean leads = alone || seen.add(cell.variant());
      Row row = row(leads && seeds > 1 ? leaders + 1 : null, cell, own, byCell.getFirst(), goal, t);
      rows.add(leads ? leaders++ : rows.size(), row);
    }
    return new Comparison(design, goal, seeds, List.copyOf(rows));
  }

  private static Row row(
      @Nullable Integer rank,
      Cell cell,
      List<Trial> own,
      List<Trial> best,
      Measure goal,
      double t) {
    int n = own.size();
    List<Trial.State> lost =
        own.stream().filter(trial -> trial.result(goal) == null).map(Trial::state).toList();
    if (!lost.isEmpty()) {
      String verdict = "no result of " + lost.size() + " in " + n + " " + new TreeSet<>(lost);
      return new Row(null, cell, null, null, null, null, verdict, own);
    }
    double mean = mean(own, trial -> trial.result(goal));
    double seconds = mean(own, Trial::seconds);
    if (n == 1 || own.equals(best)) {
      String verdict = n == 1 ? "one seed ranks nothing" : "best mean";
      return new Row(rank, cell, mean, null, null, seconds, verdict, own);
    }
    double difference = mean - mean(best, trial -> trial.result(goal));
    double squares = 0;
    for (int i = 0; i < n; i++) {
      double paired = orNaN(own.get(i).result(goal)) - orNaN(best.get(i).result(goal));
      squares += (paired - difference) * (paired - difference);
    }
    double margin = t * Math.sqrt(squares / (n - 1) / n);
    String verdict = Math.abs(difference) > margin ? "worse" : "within chance";
    return new Row(rank, cell, mean, difference, margin, seconds, verdict, own);
  }

  private static double mean(List<Trial> trials, Function<Trial, @Nullable Double> figure) {
    return trials.stream().mapToDouble(t -> orNaN(figure.apply(t))).sum() / trials.size();
  }

  private static double orNaN(@Nullable Double figure) {
    return figure == null ? Double.NaN : figure;
  }

  /** The cells that stand for their variants; all cells if there is only one variant. */
  List<Row> leaders() {
    long variants = rows.stream().map(row -> row.cell().variant()).distinct().count();
    return variants == 1 ? rows : rows.subList(0, (int) variants);
  }

  /** The heads and the rows. With {@code exact} they have all digits, for programs. */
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
      @Nullable Double[] figures = {row.mean(), row.difference(), row.margin(), row.seconds()};
      for (int i = 0; i < figures.length; i++) {
        String form = exact ? "%s" : forms.get(i);
        cells.add(figures[i] == null ? "" : String.format(Locale.ROOT, form, figures[i]));
      }
      table.add(cells);
    }
    return table;
  }

  /** How to read the table. */
  public String describe() {
    return seeds == 1
        ? "Results of one seed."
        : "Means over " + seeds + " seeds. The margins are paired, and hold for all pairs at 95 %.";
  }
}
