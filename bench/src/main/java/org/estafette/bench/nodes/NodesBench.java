package org.estafette.bench.nodes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.estafette.bench.Benchmarks;

/**
 * {@code dev/bench nodes}, on Linux. A row is a number of nodes for {@link CoordinatorLoad}, {@code
 * mailbox} for {@link OverloadedServer}, {@code relay} for {@link LeavingPeer}, or {@link Churn} of
 * {@code all} tasks or only of {@code workers}. Rows that are not run stay in the file. {@code
 * --beside CHECKOUT} has another release run each row next.
 */
public final class NodesBench {
  private NodesBench() {}

  /** Runs the rows. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, String> options = new LinkedHashMap<>();
    options.put("--out", "bench/results/nodes.json");
    options.put("--rows", "10,100,mailbox,relay,all,workers");
    options.put("--minutes", "15");
    options.put("--beside", "");
    Benchmarks.parse(args, options);
    Path out = Path.of(Objects.requireNonNull(options.get("--out")));
    for (String row : Objects.requireNonNull(options.get("--rows")).split(",", -1)) {
      Map<String, Object> figures = measure(row, options);
      String checkout = Objects.requireNonNull(options.get("--beside"));
      if (!checkout.isEmpty()) {
        figures.put("beside", ofOtherRelease(checkout, row, options.get("--minutes")));
      }
      System.out.println(row + ": " + figures);
      Map<String, Object> rows = new TreeMap<>();
      if (Files.exists(out)) {
        new ObjectMapper()
            .readTree(out.toFile())
            .path("rows")
            .properties()
            .forEach(e -> rows.put(e.getKey(), e.getValue()));
      }
      rows.put(row, figures);
      Map<String, Object> report = Benchmarks.report("nodes");
      report.put("rows", rows);
      Benchmarks.write(out, report);
    }
  }

  private static Map<String, Object> measure(String row, Map<String, String> options)
      throws IOException, InterruptedException {
    return switch (row) {
      case "all", "workers" ->
          Churn.measure(Integer.parseInt(options.get("--minutes")), row.equals("all"));
      case "mailbox" -> OverloadedServer.measure();
      case "relay" -> LeavingPeer.measure();
      default -> CoordinatorLoad.measure(Integer.parseInt(row));
    };
  }

  private static JsonNode ofOtherRelease(String checkout, String row, String minutes)
      throws IOException, InterruptedException {
    Path out = Files.createTempDirectory("estafette-nodes-").resolve("nodes.json");
    List<String> command =
        List.of(
            checkout + "/dev/bench",
            "nodes",
            "--rows",
            row,
            "--minutes",
            minutes,
            "--out",
            "" + out);
    if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
      throw new IOException(String.join(" ", command) + " has failed");
    }
    return new ObjectMapper().readTree(out.toFile()).path("rows").path(row);
  }
}
