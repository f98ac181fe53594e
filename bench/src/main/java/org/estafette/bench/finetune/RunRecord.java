package org.estafette.bench.finetune;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads what a run of ours has left behind.
 *
 * @param log its output
 */
public record RunRecord(Path folder, Path log) {
  private static final Pattern PARAMETERS = Pattern.compile("([\\d,]+) parameters");

  public RunRecord(Workspace workspace, String row) {
    this(workspace.folder().resolve(row), workspace.log(row));
  }

  public JsonNode summary() throws IOException {
    return Workspace.JSON.readTree(folder.resolve("summary.json").toFile());
  }

  /** Adds the estimate of its memory, its model's size, and how it chose to compute. */
  public ObjectNode figures(Measured cost) throws IOException {
    ObjectNode figures = cost.figures();
    JsonNode estimate = summary().get("estimated_memory_bytes");
    if (estimate != null) {
      figures.set(Results.ESTIMATE, estimate);
    }
    String output = Files.readString(log);
    Matcher parameters = PARAMETERS.matcher(output);
    if (parameters.find()) {
      figures.put(Results.PARAMETERS, Long.parseLong(parameters.group(1).replace(",", "")));
    }
    return figures.put(
        Results.NOTE,
        output
            .lines()
            .filter(line -> line.matches("  (device|compute) .*"))
            .map(line -> line.replaceAll("^ +\\w+ +|[:;(].*", "").strip())
            .collect(Collectors.joining(", ")));
  }

  public Map<String, List<JsonNode>> pushes() throws IOException {
    Map<String, List<JsonNode>> pushes = new TreeMap<>();
    Path metrics = folder.resolve("metrics.jsonl");
    String text = Files.exists(metrics) ? Files.readString(metrics) : "";
    // The last line of a run that goes on may be incomplete.
    for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
      JsonNode metric = Workspace.JSON.readTree(line);
      if (metric.path("outcome").asText().matches("accepted|merged")) {
        pushes.computeIfAbsent(metric.get("worker").asText(), w -> new ArrayList<>()).add(metric);
      }
    }
    return pushes;
  }
}
