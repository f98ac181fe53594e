package org.estafette.lab.reproduce;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.training.record.ChartImage;

/**
 * Writes the results of an experiment into a folder: a CSV file for each table, {@code tables.md},
 * {@code verdict.md}, {@code verdict.json}, {@code figures.html} and, if both axes have the same
 * scale, the first figure as {@code figure.svg}.
 */
public final class ResultFolder {
  private ResultFolder() {}

  /**
   * Writes all files and replaces those of an earlier run of the same experiment.
   *
   * @param how how the experiment was run, with the command in backticks
   */
  public static void write(
      Path folder, Experiment experiment, ExperimentResult findings, String how)
      throws IOException {
    Files.createDirectories(folder);
    for (ExperimentResult.Table table : findings.tables()) {
      Files.writeString(folder.resolve(table.name() + ".csv"), csv(table));
    }
    String head = experiment.name() + "\n\n" + experiment.about() + "\n\n" + how + "\n";
    Files.writeString(folder.resolve("tables.md"), "# " + head + tables(findings));
    Files.writeString(
        folder.resolve("verdict.md"), "# Verdict: " + head + "\n" + verdict(findings));
    ObjectMapper json = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);
    Map<String, Object> root = new LinkedHashMap<>();
    root.put("experiment", experiment.name());
    root.put("about", experiment.about());
    root.put("how", how);
    root.put("holds", findings.hold());
    root.put("claims", findings.claims());
    Files.writeString(folder.resolve("verdict.json"), json.writeValueAsString(root) + "\n");
    Files.writeString(folder.resolve("figures.html"), FiguresPage.html(experiment, findings, how));
    Path image = folder.resolve("figure.svg");
    Files.deleteIfExists(image);
    ExperimentResult.Figure first = findings.figures().stream().findFirst().orElse(null);
    if (first != null && first.logX() == first.logY()) {
      Files.writeString(
          image, ChartImage.svg(first.title() + ": " + first.y(), FiguresPage.chart(first)));
    }
  }

  private static String csv(ExperimentResult.Table table) {
    return Stream.concat(Stream.of(table.columns()), table.rows().stream())
        .map(row -> row.stream().map(TableCells::csv).collect(Collectors.joining(",", "", "\n")))
        .collect(Collectors.joining());
  }

  /** All tables in Markdown, each below its title. */
  public static String tables(ExperimentResult findings) {
    StringBuilder text = new StringBuilder();
    for (ExperimentResult.Table table : findings.tables()) {
      text.append("\n## ").append(table.title()).append("\n\n");
      text.append(line(table.columns()));
      text.append("|").append("---|".repeat(table.columns().size())).append("\n");
      table.rows().forEach(row -> text.append(line(row)));
    }
    return text.toString();
  }

  private static String verdict(ExperimentResult findings) {
    if (findings.claims().isEmpty()) {
      return "This experiment tests no claim. See its [measurements](tables.md).\n";
    }
    StringBuilder text = new StringBuilder();
    text.append(findings.hold() ? "All claims hold.\n\n" : "**Not all claims hold.**\n\n");
    text.append("| | claim | measured |\n|---|---|---|\n");
    for (ExperimentResult.Claim claim : findings.claims()) {
      String verdict = claim.holds() ? claim.verdict() : "**" + claim.verdict() + "**";
      text.append(line(List.of(verdict, claim.text(), claim.measured())));
    }
    return text.toString();
  }

  private static String line(List<?> cells) {
    return cells.stream().map(TableCells::text).collect(Collectors.joining(" | ", "| ", " |\n"));
  }
}
