package org.estafette.bench.seeds;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.notice.Texts;

/**
 * A task for learning from rewards.
 *
 * @param data a task of {@code bench/tasks/make.py}, or a folder with a slash
 * @param answerTokens 0 for the default
 * @param problems that a run gets
 * @param scores how often it is scored
 * @param target a run that never reaches this score has stalled
 */
record Task(
    String name,
    String model,
    String data,
    String reward,
    int answerTokens,
    int problems,
    int scores,
    double target) {
  private static final String TINY = "docs/data/stories260K";
  private static final String SMALL = "HuggingFaceTB/SmolLM2-135M-Instruct";
  private static final String SUBJECTS = "docs/data/subjects";
  private static final String REWARDS = "bench/tasks/rewards.py:";

  private static final int HELD_OUT = 64;

  /** The last two had no part in choosing the defaults. */
  static final List<Task> ALL =
      List.of(
          new Task("animals", TINY, "animals", REWARDS + "animals", 3, 256, 16, 0.9),
          new Task("animals-long", TINY, "animals", REWARDS + "animals", 24, 256, 8, 0.9),
          new Task("subjects", TINY, SUBJECTS, SUBJECTS + ".py:short", 16, 192, 12, 0.9),
          new Task("subjects-long", TINY, SUBJECTS, SUBJECTS + ".py:long", 64, 192, 12, 0.9),
          new Task("larger", SMALL, "larger", "exact", 0, 64, 4, 0.75),
          new Task("person", SMALL, "person", "exact", 0, 12, 3, 0.9),
          new Task("reversal", SMALL, "reversal", REWARDS + "reversal", 10, 32, 4, 0.7),
          new Task("pronouns", TINY, "pronouns", REWARDS + "pronouns", 12, 256, 16, 0.9));

  static Task named(String name) {
    return ALL.stream()
        .filter(task -> task.name.equals(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                Texts.format(
                    "--tasks %s (expected some of %s)",
                    name, ALL.stream().map(Task::name).toList())));
  }

  /** Writes the data, and returns the options of {@code train}. */
  List<String> prepare() throws IOException, InterruptedException {
    Path folder = data.contains("/") ? Path.of(data) : generated();
    double epochs = (double) problems / Files.readAllLines(folder.resolve("train.jsonl")).size();
    List<String> options =
        new ArrayList<>(
            List.of(
                "--model=" + model,
                "--lora",
                "--data=" + folder,
                "--reward=" + reward,
                "--epochs=" + epochs));
    if (answerTokens > 0) {
      options.add("--answer-tokens=" + answerTokens);
    }
    return options;
  }

  private Path generated() throws IOException, InterruptedException {
    Path folder = Path.of("target/tasks", data);
    if (new ProcessBuilder("python3", "bench/tasks/make.py", data, folder.toString())
            .inheritIO()
            .start()
            .waitFor()
        != 0) {
      throw new IOException(
          "make.py has failed for " + data + "; bench/README.md says what it needs");
    }
    Path test = folder.resolve("test.jsonl");
    Files.write(folder.resolve("validation.jsonl"), Files.readAllLines(test).subList(0, HELD_OUT));
    return folder;
  }
}
