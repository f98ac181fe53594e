package org.estafette.training.sweep;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.format.chat.VisibleText;
import org.estafette.training.record.Chart;
import org.estafette.training.record.ChartImage;
import org.estafette.training.record.RunFolder;
import org.estafette.training.text.Json;

/** The files that show a sweep's results. They are written anew as trials end. */
public record SweepReport(SweepFolder folder, SweepPlan plan, Standings standings) {
  /** The tables and charts. */
  public Path page() {
    return folder.path().resolve("report.html");
  }

  /** A row for each trial, in their order. */
  public Path table() {
    return folder.path().resolve("trials.csv");
  }

  /** The whole configuration of the best trial. */
  public Path best() {
    return folder.path().resolve("best.conf");
  }

  /** The ranking of an experiment; empty for a random search. */
  public Optional<Comparison> comparison() {
    return Optional.ofNullable(plan.experiment())
        .map(design -> Comparison.of(design, plan.metric(), standings.trials()));
  }

  /** The trial that {@link #best} repeats. In an experiment, it is the best cell's first seed. */
  public Optional<Trial> winner() {
    return comparison()
        .map(c ->
            c.rows().stream()
                .filter(row -> row.rank() != null)
                .map(row -> row.trials().getFirst())
                .findFirst())
        .orElseGet(standings::best);
  }

  public void write() throws IOException {
    Optional<Trial> best = winner();
    // An earlier release's sweep has no copy of a trial whose folder the user has deleted.
    if (best.isEmpty()) {
      Files.deleteIfExists(best());
    } else if (Files.exists(folder.points(best.get().number()).config())) {
      RunFolder.replace(best(), configuration(best.get()));
    }
    Curves curves = new Curves(folder);
    RunFolder.replace(table(), csv());
    write("curves.csv", curves.csv(standings.design(), standings.trials()));
    write("results.json", json() + "\n");
    Comparison comparison = comparison().orElse(null);
    if (comparison == null) {
      RunFolder.replace(page(), SweepPage.html(folder.path(), plan, standings));
      return;
    }
    Stream<String> rows = comparison.table(true).stream().map(SweepReport::line);
    write("table.csv", rows.collect(Collectors.joining()));
    Chart chart = curves.chart(comparison, comparison.design().against());
    write("figure.svg", ChartImage.svg(SweepPage.caption(comparison), chart));
    RunFolder.replace(page(), SweepPage.html(this, comparison));
  }

  private void write(String name, String content) throws IOException {
    RunFolder.replace(folder.path().resolve(name), content);
  }

  /** The rows of an experiment, or else the ranges, the best trial and the tunability. */
  public String json() throws IOException {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("metric", plan.metric());
    all.put("trials", standings.trials().size());
    Comparison comparison = comparison().orElse(null);
    if (comparison != null) {
      all.put("seeds", comparison.seeds());
      all.put("rows", comparison.rows());
    } else {
      Map<String, String> ranges = new LinkedHashMap<>();
      plan.space().ranges().forEach(range -> ranges.put(range.key(), range.describe()));
      all.put("ranges", ranges);
      standings.best().ifPresent(best -> all.put("best", best));
      standings.tunability().ifPresent(figures -> all.put("tunability", figures));
    }
    return Json.LINES.writerWithDefaultPrettyPrinter().writeValueAsString(all);
  }

  private String configuration(Trial best) throws IOException {
    return "# Trial "
        + best.number()
        + " of a sweep, with a "
        + plan.metric().label()
        + " of "
        + Standings.number(best.result(plan.metric()))
        + ". `estafette train` takes this file.\n"
        + best.values().entrySet().stream()
            .flatMap(value -> (value.getKey() + " = " + value.getValue()).lines())
            .map(line -> "#   " + line + "\n")
            .collect(Collectors.joining())
        + Files.readString(folder.points(best.number()).config());
  }

  private String csv() {
    List<String> heads = Standings.heads(standings.design());
    heads.addAll(
        List.of("validation_loss", "validation_accuracy", "seconds", "real_seconds", "note"));
    boolean scored = standings.trials().stream().anyMatch(trial -> trial.score() != null);
    if (scored) {
      heads.add("score");
    }
    StringBuilder csv = new StringBuilder(line(heads));
    for (Trial trial : standings.trials()) {
      List<String> row = Standings.start(standings.design(), trial);
      Stream.of(
              trial.validationLoss(),
              trial.validationAccuracy(),
              trial.seconds(),
              trial.realSeconds())
          .forEach(number -> row.add(Objects.toString(number, "")));
      row.add(trial.note());
      if (scored) {
        row.add(Objects.toString(trial.score(), ""));
      }
      csv.append(line(row));
    }
    return csv.toString();
  }

  static String line(List<String> cells) {
    return cells.stream()
        .map(c -> VisibleText.inSpreadsheet(c, text -> text.matches("[-+][\\d.]+([eE][-+]?\\d+)?")))
        // A spreadsheet may split at another separator than ours, and find a formula behind it.
        .map(c -> c.matches("[^\",;|\t\r\n]*") ? c : '"' + c.replace("\"", "\"\"") + '"')
        .collect(Collectors.joining(",", "", "\n"));
  }
}
