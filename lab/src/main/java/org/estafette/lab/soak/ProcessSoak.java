package org.estafette.lab.soak;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.notice.Texts;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Runs real processes under random faults for some minutes. The run passes if it ends properly, its
 * history keeps Estafette's guarantees, it leaves nothing behind on the machine, and its validation
 * loss is close to that of the same run without faults.
 */
public final class ProcessSoak {
  static final int WORKERS = 3;

  /** The largest relative difference in validation loss from the run without faults. */
  private static final double TOLERANCE = 0.05;

  private static final int DEATHS = 2;
  private static final long START_SECONDS = 180;
  private static final long END_SECONDS = 300;

  private final Plan plan;
  private final Consumer<String> message;

  /**
   * @param command of this program, up to the arguments for Estafette itself
   * @param folder new folder for both runs and their output
   * @param minutes duration of the faults
   * @param meanBetween mean number of seconds between two faults
   * @param seed of the disturbances
   */
  public record Plan(
      List<String> command,
      Path config,
      Path folder,
      double minutes,
      double meanBetween,
      long seed) {
    public Plan {
      command = List.copyOf(command);
      if (!(minutes > 0 && minutes <= 10_000) || !(meanBetween > 0)) {
        throw ConfigException.formatted(
            "minutes=%s, mean seconds between faults=%s (expected 0 < minutes <= 10000, seconds"
                + " > 0)",
            minutes, meanBetween);
      }
    }
  }

  /** {@code message} receives lines about the progress. */
  public ProcessSoak(Plan plan, Consumer<String> message) {
    this.plan = plan;
    this.message = message;
  }

  public SoakVerdict run() throws IOException, InterruptedException {
    Path folder = plan.folder().toAbsolutePath();
    Files.createDirectories(folder);
    Path disturbed = folder.resolve("disturbed");
    LeftoverCheck leftovers = new LeftoverCheck(folder);
    List<String> failures = new ArrayList<>();
    DisturbanceRunner runner;
    JsonNode summary = null;
    try (ManagementProbe probe = new ManagementProbe(disturbed);
        LaunchedRun run =
            new LaunchedRun(
                plan.command(), options(null), disturbed, folder.resolve("disturbed.out"))) {
      runner = new DisturbanceRunner(run, probe, message);
      if (runner.awaitProgress(START_SECONDS)) {
        runner.apply(
            new RandomDisturbances(plan.seed(), WORKERS, plan.meanBetween())
                .plan(60 * plan.minutes(), DEATHS));
        summary = finish(run, probe, runner, failures);
      } else {
        failures.add(
            run.alive()
                ? "the run applied no push within " + START_SECONDS + " s"
                : "the run ended before it applied a push; see " + folder.resolve("disturbed.out"));
      }
    }
    failures.addAll(
        leftovers.now(runner.seen(), runner.id()).stream().map(l -> "left behind: " + l).toList());
    runner.checkDeaths(DEATHS, failures);
    if (summary != null) {
      checkHistory(disturbed, failures);
    }
    Double loss = summary == null ? null : loss(summary);
    Double baseline =
        summary == null || loss == null ? null : runBaseline(folder, summary, failures);
    if (loss != null && baseline != null && Math.abs(loss - baseline) > TOLERANCE * baseline) {
      failures.add(
          Texts.format(
              "validation loss %.4f (expected within %.0f %% of the undisturbed run's %.4f)",
              loss, 100 * TOLERANCE, baseline));
    }
    return runner.verdict(plan, summary, baseline, failures);
  }

  private List<String> options(@Nullable Long tokens) {
    List<String> options =
        new ArrayList<>(
            List.of(
                plan.config().toString(),
                "--processes",
                "--workers",
                Integer.toString(WORKERS),
                "--standby",
                "1",
                "--seed",
                Long.toString(plan.seed()),
                "--set",
                "history.record=" + (tokens == null),
                "--set",
                "faults.enabled=" + (tokens == null)));
    if (tokens != null) {
      options.addAll(List.of("--tokens", Long.toString(tokens)));
    }
    return options;
  }

  /**
   * Reduces the token budget to slightly more than what has been done, so that the run finishes by
   * itself.
   */
  private @Nullable JsonNode finish(
      LaunchedRun run, ManagementProbe probe, DisturbanceRunner runner, List<String> failures)
      throws IOException, InterruptedException {
    if (!runner.awaitRecovery(60)) {
      failures.add("no server within 60 s of the last death");
    }
    Integer status = null;
    long until = System.nanoTime() + END_SECONDS * 1_000_000_000L;
    boolean requested = false;
    while (status == null && System.nanoTime() - until < 0) {
      requested = requested || reduceBudget(probe);
      status = run.await(1);
    }
    if (status == null) {
      failures.add("the run did not end within " + END_SECONDS + " s of the request");
      return null;
    }
    if (status != 0) {
      failures.add("the run ended with status " + status + " (expected 0)");
    }
    try {
      return run.summary();
    } catch (IOException e) {
      failures.add(String.valueOf(e.getMessage()));
      return null;
    }
  }

  private boolean reduceBudget(ManagementProbe probe) throws InterruptedException {
    JsonNode now = probe.status().orElse(null);
    if (now == null) {
      return false;
    }
    long tokens = now.path("tokens").asLong();
    ManagementProbe.Answer answer =
        probe.post(
            "/estafette/run/config",
            "{\"tokens\": " + (tokens + Math.max(20_000, tokens / 50)) + "}");
    message.accept("  asking the run to finish: " + answer.text());
    return answer.done();
  }

  private void checkHistory(Path run, List<String> failures)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(plan.command());
    command.addAll(List.of("history", "check", run.toString()));
    Path output = run.resolveSibling("history.out");
    int status =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start()
            .waitFor();
    Files.readAllLines(output).forEach(line -> message.accept("  history   " + line.strip()));
    if (status != 0) {
      failures.add("its history violates an invariant; see " + output);
    }
  }

  private @Nullable Double runBaseline(Path folder, JsonNode summary, List<String> failures)
      throws IOException, InterruptedException {
    long tokens = summary.path("tokens").asLong();
    message.accept(Texts.format("  baseline without faults, %,d tokens", tokens));
    Path baseline = folder.resolve("control");
    try (LaunchedRun run =
        new LaunchedRun(plan.command(), options(tokens), baseline, folder.resolve("control.out"))) {
      Integer status = run.await((long) (60 * plan.minutes()) + END_SECONDS);
      if (status == null || status != 0) {
        failures.add(
            "the undisturbed run "
                + (status == null ? "did not end" : "ended with status " + status)
                + "; see "
                + folder.resolve("control.out"));
        return null;
      }
      return loss(run.summary());
    }
  }

  static @Nullable Double loss(JsonNode summary) {
    JsonNode loss = summary.path("validation_loss");
    return loss.isNumber() ? (Double) loss.asDouble() : null;
  }
}
