package org.estafette.bench.answers;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.bench.Benchmarks;
import org.estafette.bench.finetune.Workspace;

/**
 * Times {@code evaluate --score} against transformers' batched generate, and compares the texts.
 */
public final class AnswersBench {
  private static final int TOKENS = 64;

  private AnswersBench() {}

  /** Runs the benchmark and writes its results. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, String> options = Workspace.options("answers", 1);
    options.put("--rows", "java,torch");
    options.remove("--repeats");
    Benchmarks.parse(args, options);
    Workspace workspace = new Workspace(options);
    workspace.prepare();
    int count = Integer.parseInt(Objects.requireNonNull(options.get("--chats")));
    List<String> all = Files.readAllLines(workspace.data().resolve("test.jsonl"));
    Path chats = workspace.folder().resolve("test.jsonl");
    Files.write(chats, all.subList(0, Math.min(count, all.size())));

    Path theirs = workspace.folder().resolve("transformers.json");
    List<String> script =
        workspace.script(
            AnswersBench.class, "batched.py", workspace.model(), chats, TOKENS, theirs);
    double whole = workspace.run("transformers", script).seconds();
    JsonNode peer = workspace.read("transformers.json");
    double generating = peer.get("seconds").asDouble();
    Map<String, Object> report = Benchmarks.report("answers");
    report.put("model", workspace.model());
    report.put("answers", peer.get("answers").size());
    report.put("transformers", Map.of("seconds", whole, "seconds_in_generate", generating));
    for (String engine : Objects.requireNonNull(options.get("--rows")).split(",", -1)) {
      Path ours = workspace.folder().resolve(engine + ".jsonl");
      List<String> command = Workspace.estafette("evaluate", workspace.model(), "--data", chats);
      command.addAll(List.of("--score", "exact", "--tokens", String.valueOf(TOKENS)));
      command.addAll(List.of("--device", "cpu", "--engine", engine, "--answers", ours.toString()));
      double seconds = workspace.run(engine, command).seconds();
      int same = same(Files.readAllLines(ours), peer.get("answers"));
      report.put(
          engine, Map.of("seconds", seconds, "share_of_time", seconds / whole, "same", same));
    }
    report.put("wanted_share_of_time", 0.5);
    System.out.println(Benchmarks.json(report));
    Benchmarks.write(Path.of(Objects.requireNonNull(options.get("--out"))), report);
  }

  private static int same(List<String> ours, JsonNode theirs) throws IOException {
    int same = 0;
    for (int i = 0; i < ours.size(); i++) {
      same += Workspace.JSON.readTree(ours.get(i)).get("answer").equals(theirs.get(i)) ? 1 : 0;
    }
    return same;
  }
}
