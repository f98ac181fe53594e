package org.estafette.lab.reproduce;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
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
   * @throws IOException if a file cannot be written
   */
  public static void write(
      Path folder, Experiment experiment, ExperimentResult findings, String how)
      throws IOException {
    Files.createDirectories(folder);
    for (ExperimentResult.Table table : findings.tables()) {
      Files.writeString(folder.resolve(table.name() + ".csv"), csv(table));
    }
    Files.writeString(folder.resolve("tables.md"), tables(experiment, findings, how));
    Files.writeString(folder.resolve("verdict.md"), verdict(experiment, findings, how));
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
    List<String> lines = new ArrayList<>();
    lines.add(table.columns().stream().map(TableCells::csv).collect(Collectors.joining(",")));
    for (List<Object> row : table.rows()) {
      lines.add(row.stream().map(TableCells::csv).collect(Collectors.joining(",")));
    }
    return String.join("\n", lines) + "\n";
  }

  private static String tables(Experiment experiment, ExperimentResult findings, String how) {
    StringBuilder text = new StringBuilder("# " + experiment.name() + "\n\n");
    text.append(experiment.about()).append("\n\n").append(how).append("\n");
    return text + tables(findings);
  }

  /** All tables in Markdown, each below its title. */
  public static String tables(ExperimentResult findings) {
    StringBuilder text = new StringBuilder();
    for (ExperimentResult.Table table : findings.tables()) {
      text.append("\n## ").append(table.title()).append("\n\n");
      text.append("| ").append(String.join(" | ", table.columns())).append(" |\n");
      text.append("|").append("---|".repeat(table.columns().size())).append("\n");
      for (List<Object> row : table.rows()) {
        text.append(
            row.stream().map(TableCells::text).collect(Collectors.joining(" | ", "| ", " |\n")));
      }
    }
    return text.toString();
  }

  private static String verdict(Experiment experiment, ExperimentResult findings, String how) {
    StringBuilder text = new StringBuilder("# Verdict: " + experiment.name() + "\n\n");
    text.append(experiment.about()).append("\n\n").append(how).append("\n\n");
    if (findings.claims().isEmpty()) {
      return text + "This experiment tests no claim. See its [measurements](tables.md).\n";
    }
    text.append(findings.hold() ? "All claims hold.\n\n" : "**Not all claims hold.**\n\n");
    text.append("| | claim | measured |\n|---|---|---|\n");
    for (ExperimentResult.Claim claim : findings.claims()) {
      text.append("| ")
          .append(claim.holds() ? claim.verdict() : "**" + claim.verdict() + "**")
          .append(" | ")
          .append(claim.text())
          .append(" | ")
          .append(claim.measured())
          .append(" |\n");
    }
    return text.toString();
  }
}
