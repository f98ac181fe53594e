package org.estafette.bench.nodes;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.estafette.bench.Benchmarks;

/**
 * {@code dev/bench nodes}, on Linux. A row is a number of nodes for {@link CoordinatorLoad}, or
 * {@code mailbox} for {@link OverloadedServer}. Rows that are not run stay in the file.
 */
public final class NodesBench {
  private NodesBench() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, String> options = new LinkedHashMap<>();
    options.put("--out", "bench/results/nodes.json");
    options.put("--rows", "10,40,mailbox");
    Benchmarks.parse(args, options);
    Path out = Path.of(Objects.requireNonNull(options.get("--out")));
    for (String row : Objects.requireNonNull(options.get("--rows")).split(",", -1)) {
      Map<String, Object> figures =
          row.equals("mailbox")
              ? OverloadedServer.measure()
              : CoordinatorLoad.measure(Integer.parseInt(row));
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
}
