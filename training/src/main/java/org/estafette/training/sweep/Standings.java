package org.estafette.training.sweep;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.search.Tunability;
import org.estafette.notice.Texts;
import org.estafette.training.plan.Measure;
import org.estafette.training.record.NumberFormats;
import org.jspecify.annotations.Nullable;

/** The trials of a sweep so far, ranked. */
public record Standings(Design design, Measure goal, List<Trial> trials) {
  /**
   * The {@link Tunability}, in the unit of the score.
   *
   * @param expectedBest of 1, 2, … trials
   */
  public record Figures(double early, double late, double peak, List<Double> expectedBest) {
    /** The three sums in a line. */
    public String describe() {
      return "early " + number(early) + ", late " + number(late) + ", peak " + number(peak);
    }
  }

  public Standings {
    trials = List.copyOf(trials);
  }

  /** The best first. Of equal ones the earlier comes first, so the best is never a repetition. */
  List<Trial> ranked() {
    return trials.stream().sorted(Comparator.comparingDouble(this::error)).toList();
  }

  /** Empty while no trial has a result. */
  public Optional<Trial> best() {
    return ranked().stream().findFirst().filter(trial -> trial.result(goal) != null);
  }

  /** The best trial of each variant of an experiment, or else the best of all. */
  public List<Trial> bestOfEach() {
    Set<String> seen = new HashSet<>();
    return ranked().stream()
        .filter(trial ->
            trial.result(goal) != null && seen.add(trial.values().getOrDefault("variant", "")))
        .toList();
  }

  /** Empty while no trial has a result. */
  public Optional<Figures> tunability() {
    if (best().isEmpty()) {
      return Optional.empty();
    }
    Tunability search = new Tunability(trials.stream().mapToDouble(this::error).toArray());
    return Optional.of(
        new Figures(
            goal.signed(search.early()),
            goal.signed(search.late()),
            goal.signed(search.peak()),
            IntStream.rangeClosed(1, trials.size())
                .mapToObj(k -> goal.signed(search.expectedBest(k)))
                .toList()));
  }

  private double error(Trial trial) {
    Double score = trial.result(goal);
    return score == null ? Double.POSITIVE_INFINITY : goal.signed(score);
  }

  /** The heads, and a row for each trial, the best first. */
  public List<List<String>> table() {
    List<Measure> measures =
        Stream.of(Measure.values())
            .filter(m -> m == goal || trials.stream().anyMatch(trial -> trial.result(m) != null))
            .toList();
    List<String> heads = heads(design);
    measures.forEach(measure -> heads.add(measure.toString()));
    heads.add("time");
    List<List<String>> rows = new ArrayList<>(List.of(heads));
    for (Trial trial : ranked()) {
      List<String> row = start(design, trial);
      measures.forEach(measure -> row.add(number(trial.result(measure))));
      row.add(trial.seconds() == null ? "–" : NumberFormats.duration(trial.seconds()));
      rows.add(row);
    }
    return rows;
  }

  /** The heads of {@link #start}. */
  static List<String> heads(Design design) {
    List<String> heads = new ArrayList<>(List.of("trial", "state"));
    heads.addAll(design.columns());
    return heads;
  }

  /** A trial's number, state and values. */
  static List<String> start(Design design, Trial trial) {
    List<String> row = new ArrayList<>();
    row.add(String.valueOf(trial.number()));
    row.add(trial.state().toString());
    design.columns().forEach(key -> row.add(trial.values().getOrDefault(key, "")));
    return row;
  }

  /** A score, with enough digits to tell good trials apart. */
  public static String number(@Nullable Double score) {
    return score == null ? "–" : Texts.format("%.5g", score);
  }
}
