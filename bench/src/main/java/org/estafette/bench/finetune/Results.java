package org.estafette.bench.finetune;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.estafette.bench.Benchmarks;
import org.estafette.bench.Machine;
import org.estafette.notice.Require;

/** The figures of all rows. Each row is written to the file as soon as it is measured. */
public final class Results {
  public static final String SECONDS = "seconds";
  public static final String PEAK = "peak_bytes";
  static final String ESTIMATE = "estimated_bytes";
  static final String RATE = "tokens_per_second";
  static final String PARAMETERS = "parameters";
  static final String VALIDATING = "validating_seconds";

  /** As the run has measured it, on the base that it trained on. */
  public static final String OWN_LOSS = "own_loss";

  /** As transformers measures it, in float32. */
  public static final String LOSS = "loss";

  public static final String NOTE = "note";

  /** The speed of each repeat, or else its time. */
  static final String REPEATS = "repeats";

  private final Path file;
  private final Map<String, Object> report;
  private final ObjectNode rows = Workspace.JSON.createObjectNode();
  private final String commit;

  /**
   * @param keep whether to keep the file's rows, if they have the same machine and settings
   */
  public Results(String benchmark, Path file, Map<String, Object> settings, boolean keep)
      throws IOException, InterruptedException {
    this.file = file;
    this.report = Benchmarks.report(benchmark);
    this.commit = Machine.commit();
    report.put("settings", settings);
    JsonNode now = Workspace.JSON.valueToTree(report);
    report.put("rows", rows);
    if (keep && Files.exists(file)) {
      JsonNode old = Workspace.JSON.readTree(file.toFile());
      Require.argument(
          old.path("settings").equals(now.get("settings"))
              && old.path("machine").equals(now.get("machine")),
          "%s has rows of another machine or other settings (expected %s): measure all rows, or"
              + " name another file with --out",
          file,
          settings);
      rows.setAll((ObjectNode) old.get("rows"));
    }
  }

  public void put(String row, ObjectNode figures) throws IOException {
    System.out.println(row + ": " + figures);
    rows.set(row, figures.put("commit", commit));
    save();
  }

  /** The figures of the middle one of a row's repeats, with the {@link #REPEATS} of all. */
  static ObjectNode median(List<ObjectNode> repeats) {
    ToDoubleFunction<ObjectNode> figure =
        one -> one.path(one.has(RATE) ? RATE : SECONDS).asDouble();
    ObjectNode middle =
        repeats.stream()
            .sorted(Comparator.comparingDouble(figure))
            .toList()
            .get(repeats.size() / 2)
            .deepCopy();
    if (repeats.size() > 1) {
      repeats.stream().mapToDouble(figure).forEach(middle.putArray(REPEATS)::add);
    }
    return middle;
  }

  public void add(String row, ObjectNode figures) throws IOException {
    rows.withObjectProperty(row).setAll(figures);
    save();
  }

  void remove(String row) throws IOException {
    rows.remove(row);
    save();
  }

  private void save() throws IOException {
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.writeString(file, Benchmarks.json(report));
  }

  /** NaN if it was not measured. */
  public double get(String row, String figure) {
    return rows.path(row).path(figure).asDouble(Double.NaN);
  }

  /** Empty if they were not measured. */
  public double[] series(String row, String figure) {
    return rows.path(row).path(figure).valueStream().mapToDouble(JsonNode::asDouble).toArray();
  }

  public String note(String row) {
    return rows.path(row).path(NOTE).asText();
  }

  public List<String> with(String figure) {
    return rows.properties().stream()
        .filter(r -> r.getValue().has(figure))
        .map(Map.Entry::getKey)
        .toList();
  }
}
