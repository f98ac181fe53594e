package org.estafette.lab.reproduce;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes the manual's tables of speedups from the recorded results, so that they cannot drift from
 * them: {@code dev/docs}.
 */
public final class SpeedupTables {

  static final List<String> PAGES =
      List.of(
          "docs/will-it-help.md", "docs/results-research.md", "docs/guides/train-with-a-friend.md");

  private static final Pattern MARKED =
      Pattern.compile(
          "(<!-- dev/docs writes the table (\\S+) from the recorded results\\. -->\n\n"
              + ")(?:\\|.*\n"
              + ")+");
  private static final Pattern NUMBER = Pattern.compile("\\d+(\\.\\d+)?");

  /** Chance alone moves a speedup by about a tenth. */
  private static final double LEAST_GAIN = 1.15;

  private static final String DEFAULT = "the default";
  private static final String RENTED = "a rented coordinator";
  private static final String SHORT = "the default, against the same command alone";
  private static final String HOME = "20 and 100";

  /** A mean, and the lowest and highest of its seeds. */
  private record Speedup(double mean, double least, double most) {

    static Speedup of(double mean, List<Double> seeds) {
      return new Speedup(mean, Collections.min(seeds), Collections.max(seeds));
    }

    /** Bold if it is no gain to speak of. */
    String judged() {
      return mean < LEAST_GAIN ? "**" + this + "**" : toString();
    }

    @Override
    public String toString() {
      return least == most
          ? String.format(Locale.ROOT, "%.2f", mean)
          : String.format(Locale.ROOT, "%.2f (%.2f to %.2f)", mean, least, most);
    }
  }

  private final Path root;

  SpeedupTables(Path root) {
    this.root = root;
  }

  /** The argument is the project's root. */
  public static void main(String[] args) throws IOException {
    SpeedupTables tables = new SpeedupTables(Path.of(args[0]));
    for (String page : PAGES) {
      Files.writeString(tables.root.resolve(page), tables.page(page));
    }
  }

  /** That page with its marked tables written anew. */
  String page(String name) {
    return MARKED
        .matcher(read(name))
        .replaceAll(mark -> Matcher.quoteReplacement(mark.group(1) + table(mark.group(2))));
  }

  private String table(String name) {
    List<List<String>> rows =
        switch (name) {
          case "pre-training" -> preTraining();
          case "other-jobs" -> otherJobs();
          case "methods" -> methods();
          case "homes" -> homes();
          case "short-runs" -> shortRuns();
          default ->
              throw new IllegalArgumentException(
                  "table " + name + " (expected one that SpeedupTables knows)");
        };
    List<String> lines =
        new ArrayList<>(rows.stream().map(row -> "| " + String.join(" | ", row) + " |\n").toList());
    lines.add(1, "|---".repeat(rows.getFirst().size()) + "|\n");
    return String.join("", lines);
  }

  /** The machines, their lines and their steps in each case of the experiment on lines. */
  private List<List<String>> cases(String method) {
    return rows("docs/results/links/tables.md").stream()
        .filter(row -> row.get(4).equals(method))
        .map(row -> List.of(row.get(0), row.get(1), row.get(3)))
        .distinct()
        .sorted(Comparator.comparing(List::getFirst))
        .toList();
  }

  private Optional<Speedup> onLines(List<String> of, String others, String method) {
    List<String> key = List.of(of.get(0), of.get(1), others, of.get(2), method);
    return rows("docs/results/links/tables.md").stream()
        .filter(row -> row.subList(0, key.size()).equals(key))
        .map(row -> Speedup.of(Double.parseDouble(row.get(5)), numbers(row.get(6))))
        .findFirst();
  }

  private static List<String> row(List<String> of, Stream<String> cells) {
    String steps = String.format(Locale.ROOT, "%,d", Integer.parseInt(of.get(2)));
    String line =
        of.get(1).equals(HOME)
            ? "20 up and 100 down, as in a home"
            : of.get(1).replace("1000", "1,000");
    return Stream.concat(Stream.of(of.getFirst(), line, steps), cells).toList();
  }

  private Stream<String> byRoute(List<String> of) {
    return Stream.of(
            onLines(of, "members", DEFAULT),
            onLines(of, "guests", DEFAULT),
            onLines(of, "guests", RENTED))
        .map(speedup -> speedup.map(Speedup::judged).orElse(""));
  }

  private List<List<String>> preTraining() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "machines",
            "Mbit/s",
            "steps of the fastest",
            "as members",
            "as guests",
            "with a rented coordinator"));
    cases(DEFAULT).forEach(of -> rows.add(row(of, byRoute(of))));
    return rows;
  }

  private List<List<String>> homes() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("steps of the fastest", "a mesh VPN", "a tunnel", "a rented coordinator"));
    for (List<String> of : cases(DEFAULT)) {
      if (of.subList(0, 2).equals(List.of("four", HOME))) {
        rows.add(row(of, byRoute(of)).subList(2, 6));
      }
    }
    return rows;
  }

  /** The cases in which a rival has run. */
  private List<List<String>> methods() {
    List<String> methods =
        List.of(DEFAULT, PublishedMethod.STREAMING_DILOCO.title, PublishedMethod.DILOCO.title);
    List<List<String>> rows = new ArrayList<>();
    rows.add(Stream.concat(Stream.of("machines", "Mbit/s", "steps"), methods.stream()).toList());
    for (List<String> of : cases(DEFAULT)) {
      if (methods.stream().skip(1).anyMatch(rival -> !ofMembers(of, rival).isEmpty())) {
        rows.add(row(of, methods.stream().map(method -> ofMembers(of, method))));
      }
    }
    return rows;
  }

  private List<List<String>> shortRuns() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("machines", "steps", "1,000 Mbit/s", "100 Mbit/s", "20 up and 100 down"));
    for (List<String> of : cases(SHORT)) {
      if (of.get(1).equals(HOME)) {
        List<String> row = new ArrayList<>(List.of(of.get(0), of.get(2)));
        for (String line : List.of("1000", "100", HOME)) {
          row.add(ofMembers(List.of(of.get(0), line, of.get(2)), SHORT));
        }
        rows.add(row);
      }
    }
    return rows;
  }

  private String ofMembers(List<String> of, String method) {
    return onLines(of, "members", method).map(Speedup::toString).orElse("");
  }

  private List<List<String>> otherJobs() {
    String fineTune = "[a LoRA fine-tune](results.md#speedup-by-machines)";
    String rewards = "[rewards](results.md#rewards-on-several-machines)";
    String script = "[a PyTorch script](results-research.md#a-script-beside-torchft)";
    String four = "speeds 1, 0.77, 0.38 and 0.17";
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("job", "machines", "speedup"));
    List<String> fineTuned =
        List.of(
            "two equal",
            "eight equal",
            "speeds 1, 0.5 and 0.25",
            "speeds 1 and 0.05",
            "two equal, 1 Mbit/s");
    for (List<String> row : rows("docs/results/machines/tables.md")) {
      if (fineTuned.contains(row.getFirst())) {
        Speedup speedup =
            Speedup.of(Double.parseDouble(row.get(4)), numbers(row.get(5) + " " + row.get(6)));
        String job = (rows.size() == 1 ? fineTune : "the same") + ", " + row.get(2) + " steps";
        rows.add(List.of(job, row.getFirst(), speedup.judged()));
      }
    }
    List<String> rewarded =
        List.of("four equal", "speeds 1, 0.5 and 0.25", "speed 1, and four of 0.15");
    for (String machines : rewarded) {
      List<String> row =
          rows("docs/results/rewards-short/tables.md").stream()
              .filter(one -> one.getFirst().equals(machines))
              .findFirst()
              .orElseThrow();
      Speedup speedup =
          Speedup.of(Double.parseDouble(row.get(2)), numbers(row.get(4) + " " + row.get(5)));
      rows.add(
          List.of(
              machines.equals(rewarded.getFirst()) ? rewards + ", about 10 steps" : "the same",
              machines,
              speedup.judged()));
    }
    rows.add(
        List.of(
            script + " that divides its batches", four + ", on loopback", race("race").judged()));
    rows.add(List.of("the same", "the same, 100 Mbit/s", race("race-30").judged()));
    return rows;
  }

  private Speedup race(String name) {
    List<Double> seeds =
        json("bench/results/" + name + ".json")
            .path("seeds")
            .valueStream()
            .map(seed -> seed.required("estafette").required("speedup").asDouble())
            .toList();
    return Speedup.of(seeds.stream().mapToDouble(s -> s).average().orElseThrow(), seeds);
  }

  /** Those of all tables in a page, with their headers. */
  private List<List<String>> rows(String page) {
    return read(page)
        .lines()
        .filter(line -> line.startsWith("| "))
        .map(line -> Stream.of(line.substring(1).split("\\|", 0)).map(String::strip).toList())
        .toList();
  }

  private static List<Double> numbers(String text) {
    return NUMBER.matcher(text).results().map(number -> Double.valueOf(number.group())).toList();
  }

  private JsonNode json(String file) {
    try {
      return new ObjectMapper().readTree(read(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String read(String file) {
    try {
      return Files.readString(root.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
