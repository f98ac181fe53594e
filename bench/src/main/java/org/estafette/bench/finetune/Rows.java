package org.estafette.bench.finetune;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Measures the rows of a benchmark, one after the other. */
public final class Rows {
  private Rows() {}

  /** Scores the adapters that the rows have trained. */
  public interface Judge {
    void judge(Results results) throws IOException, InterruptedException;
  }

  /**
   * Measures those that {@code --rows} selects, and saves them in {@code --out}.
   *
   * @param tables prints the results
   * @throws IOException at the end, if a row has failed
   */
  public static void measure(
      String benchmark,
      Map<String, String> options,
      Workspace workspace,
      Map<String, Row> rows,
      Judge adapters,
      Consumer<Results> tables)
      throws IOException, InterruptedException {
    String wanted = Objects.requireNonNull(options.get("--rows"));
    List<String> selected = select(wanted, List.copyOf(rows.keySet()));
    Path out = Path.of(Objects.requireNonNull(options.get("--out")));
    Results results = new Results(benchmark, out, workspace.settings(), !wanted.isEmpty());

    if (!selected.isEmpty()) {
      workspace.prepare();
    }
    List<String> failed = new ArrayList<>();
    Map<String, List<ObjectNode>> measured = new HashMap<>();
    // All rows in turn, so that a machine that slows down for a while affects them alike.
    for (int repeat = 1; repeat <= workspace.repeats(); repeat++) {
      workspace.begin(repeat);
      for (String name : selected.stream().filter(row -> !failed.contains(row)).toList()) {
        try {
          List<ObjectNode> own = measured.computeIfAbsent(name, _ -> new ArrayList<>());
          own.add(Objects.requireNonNull(rows.get(name)).measure(name));
          results.put(name, Results.median(own));
        } catch (IOException e) {
          System.out.println(name + " failed: " + e.getMessage());
          results.remove(name);
          failed.add(name);
        }
      }
    }
    try {
      adapters.judge(results);
    } finally {
      tables.accept(results);
      System.out.println("written: " + out);
    }
    if (!failed.isEmpty()) {
      throw new IOException("these rows failed, for the reasons above: " + failed);
    }
  }

  /** The rows with the wanted names, where "x*" stands for all that begin with x. */
  private static List<String> select(String wanted, List<String> all) {
    if (wanted.isEmpty() || wanted.equals("none")) {
      return wanted.isEmpty() ? all : List.of();
    }
    List<String> selected = new ArrayList<>();
    for (String name : wanted.split(",", -1)) {
      String start = name.replaceAll("\\*$", "");
      List<String> found =
          all.stream()
              .filter(r -> name.endsWith("*") ? r.startsWith(start) : r.equals(name))
              .toList();
      if (found.isEmpty()) {
        throw new IllegalArgumentException(
            "--rows " + name + " (expected none, or some of " + all + ")");
      }
      selected.addAll(found);
    }
    return selected.stream().distinct().toList();
  }
}
