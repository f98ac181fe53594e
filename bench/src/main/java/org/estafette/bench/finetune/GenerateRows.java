package org.estafette.bench.finetune;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Generating with weights in q8_0, with a thread for each core. */
final class GenerateRows {
  private static final int TOKENS = 512;
  private static final int THREADS = Runtime.getRuntime().availableProcessors();

  /** A model goes on counting, where it would end another text early. */
  private static final String PROMPT = "1, 2, 3, 4, 5, 6,";

  private final Workspace workspace;
  private final String peer;

  /**
   * @param peer the path of llama-bench; empty for the one that is installed with the peers
   */
  GenerateRows(Workspace workspace, String peer) {
    this.peer = peer.isEmpty() ? "" : Path.of(peer).toAbsolutePath().toString();
    this.workspace = workspace;
  }

  Map<String, Row> rows() {
    Map<String, Row> rows = new LinkedHashMap<>();
    rows.put("llama.cpp", this::peer);
    rows.put("generate", this::ours);
    return rows;
  }

  private ObjectNode peer(String row) throws IOException, InterruptedException {
    Path file = workspace.folder().resolve("q8_0.gguf");
    workspace.run(
        "export",
        Workspace.estafette("checkpoint", "export", workspace.model(), file, "--dtype", "q8_0"));
    Measured cost =
        workspace.run(
            row,
            workspace.program(
                peer.isEmpty() ? "llama-bench" : peer,
                "-m",
                file,
                "-p",
                0,
                "-n",
                TOKENS,
                "-t",
                THREADS,
                "-r",
                2,
                "-o",
                "json"));
    ObjectNode figures = figures(row, cost, "\"avg_ts\": ([\\d.]+)");
    String build = peer.isEmpty() ? "the peers' build, without AVX" : "a build of your own";
    return figures.put(Results.NOTE, figures.get(Results.NOTE).asText() + ", " + build);
  }

  private ObjectNode ours(String row) throws IOException, InterruptedException {
    Measured cost =
        workspace.run(
            row,
            Workspace.estafette(
                "generate",
                workspace.model(),
                "--base-format",
                "q8_0",
                "--device",
                "cpu",
                "--threads",
                THREADS,
                "--prompt",
                PROMPT,
                "--temperature",
                0,
                "--tokens",
                TOKENS + 1,
                "--speed"));
    return figures(row, cost, "generation ([\\d,.]+) tokens/s over " + TOKENS);
  }

  private ObjectNode figures(String row, Measured cost, String pattern) throws IOException {
    Matcher rate = Pattern.compile(pattern).matcher(Files.readString(workspace.log(row)));
    if (!rate.find()) {
      throw new IOException(workspace.log(row) + " has no rate (expected " + pattern + ")");
    }
    return cost.figures()
        .put(Results.RATE, Double.parseDouble(rate.group(1).replace(",", "")))
        .put(Results.NOTE, "q8_0, " + THREADS + " threads");
  }
}
