package org.estafette.lab.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.cli.Main;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.model.TinyFolders;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code reproduce machines} with a tiny model. */
class ReproduceMachinesTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String CHAT =
      "{'messages': [{'role': 'user', 'content': 'Tom has %d'}, {'role': 'assistant', 'content':"
          + " 'Lily has %<d'}]}";

  @TempDir Path dir;

  @BeforeEach
  void writeModelAndChats() throws IOException {
    TinyFolders.model(dir.resolve("base"), "'max_position_embeddings': 64");
    Files.write(
        dir.resolve("chats.jsonl"),
        IntStream.range(100, 140).mapToObj(i -> CHAT.formatted(i).replace('\'', '"')).toList());
  }

  private int reproduce(String options) {
    List<String> all = new ArrayList<>(List.of("reproduce", "machines", "--seeds=1"));
    all.add("--model=" + dir.resolve("base"));
    all.add("--data=" + dir.resolve("chats.jsonl"));
    all.addAll(List.of("--set-all=model.batch=1", "--set-all=inner.rate=0.015"));
    all.add("--out=" + dir.resolve("out"));
    all.addAll(List.of(options.split(" ", -1)));
    return Main.commandLine().execute(all.toArray(String[]::new));
  }

  private List<Path> kept(String kind) throws IOException {
    try (Stream<Path> files = Files.list(dir.resolve("out/runs").resolve(kind))) {
      return files.sorted().toList();
    }
  }

  private static boolean isBound(JsonNode run) {
    return run.at("/settings/model.accumulate").asText().equals("2");
  }

  /** The first row of the table, by its columns. */
  private Map<String, Double> row() throws IOException {
    List<String> lines = Files.readAllLines(dir.resolve("out/machines.csv"));
    String[] columns = lines.getFirst().split(",", -1);
    String[] cells = lines.get(1).split(",", -1);
    Map<String, Double> row = new HashMap<>();
    for (int i = 0; i < cells.length; i++) {
      if (cells[i].matches("[0-9.]+")) {
        row.put(columns[i], Double.valueOf(cells[i]));
      }
    }
    return row;
  }

  @Test
  @Tag("nightly")
  void theSpeedupShouldFollowFromTheRunsWhichAreKept() throws IOException {
    reproduce("--rows=two --steps=32");
    assertThat(row().get("share of the others")).isBetween(0.1, 0.5);
    assertThat(row().get("time")).isLessThan(row().get("time alone"));

    // With these losses, two machines in 16 s reach what one does in 32 / ⁴√2 steps, and the best
    // of the bound's runs what one does in 32.
    double best = Double.POSITIVE_INFINITY;
    for (Path file : kept("alone")) {
      JsonNode run = JSON.readTree(file.toFile());
      best = isBound(run) ? Math.min(best, run.at("/outcome/loss").asDouble()) : best;
    }
    List<Path> several = kept("several");
    List<Path> alone = kept("alone");
    double tokens = JSON.readTree(several.getFirst().toFile()).at("/outcome/tokens").asDouble();
    for (Path file : Stream.concat(several.stream(), alone.stream()).toList()) {
      JsonNode run = JSON.readTree(file.toFile());
      ObjectNode outcome = (ObjectNode) run.get("outcome");
      if (several.contains(file)) {
        outcome.put("loss", 9 + Math.log(2) / 4).put("seconds", 16);
      } else if (isBound(run)) {
        outcome.put("loss", 9 + (outcome.get("loss").asDouble() - best));
      } else {
        outcome.put("loss", 9 - Math.log(outcome.get("tokens").asDouble() / tokens));
      }
      JSON.writeValue(file.toFile(), run);
    }
    int status = reproduce("--rows=two --steps=32");

    // An exchange takes 1 % of a step. Validation takes 6 % more, and 4 % of all steps at the end.
    double stepAlone = 1.01 * 1.06 + 0.04;
    double together = 16 * 1.06 + 32 * 0.04;
    assertThat(row().get("time")).isEqualTo(together, within(0.005));
    assertThat(row().get("time alone")).isEqualTo(32 * stepAlone, within(0.02));
    assertThat(row().get("speedup"))
        .isEqualTo(32 / Math.pow(2, 0.25) * stepAlone / together, within(0.01));
    assertThat(row().get("bound")).isEqualTo(32 * stepAlone / together, within(0.01));
    assertThat(dir.resolve("out/verdict.md"))
        .content()
        .as("1.64 is less than the goal")
        .contains("missed");
    assertThat(status).as("no published claim has failed").isZero();
    assertThat(kept("alone")).isEqualTo(alone);
    assertThat(dir.resolve("out/figure.svg")).content().contains(">bound, 32 steps<");

    reproduce("--rows=two --steps=32 --no-bounds --set=exchange.codec=none");
    assertThat(kept("several")).hasSize(2);
    assertThat(row().get("loss alone")).as("is not run again").isEqualTo(9);
  }

  @Test
  void whatIsMissingOrMisplacedShouldBeAUsageError() {
    int usage = ExitStatus.USAGE.code();
    assertThat(Main.commandLine().execute("reproduce", "machines")).isEqualTo(usage);
    assertThat(Main.commandLine().execute("reproduce", "relay-loss", "--steps=3")).isEqualTo(usage);
    assertThat(reproduce("--rows=three")).isEqualTo(usage);
    assertThat(reproduce("--steps=0")).isEqualTo(usage);
    assertThat(reproduce("--set-all=tokens=5")).isEqualTo(usage);
    assertThat(reproduce("--rows=two --steps=2 --set=outer.rat=1")).isEqualTo(usage);
  }
}
