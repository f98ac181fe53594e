package org.estafette.lab.reproduce;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.estafette.Progress;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;

/**
 * How much sooner a fine-tune reaches its held-out loss when machines join it over slow links. All
 * runs have the settings that {@code train} chooses.
 *
 * <p>One machine makes whole runs whose lengths differ by √2, until two of them enclose the loss,
 * and the time is interpolated between these. If it overfits, the shortest run that reaches the
 * loss counts. Nothing is extrapolated: the search ends when the loss stops falling, or when a run
 * is four times as long.
 *
 * <p>The bound is one optimizer that gets a batch from each machine at no cost, at the best of at
 * least three learning rates. Unequal machines give it the nearest whole number of batches.
 */
public final class MachineSpeedup implements Experiment {
  private static final int SHORT = 120;
  private static final int LONG = 500;
  private static final int SEEDS = 3;
  private static final List<MachineRow> ROWS =
      List.copyOf(EnumSet.range(MachineRow.TWO, MachineRow.LEAVES));

  @FunctionalInterface
  public interface Planner {
    /** The parts of the run with these options of {@code train}. */
    RunParts open(List<String> arguments, Consumer<Notice> notices) throws IOException;
  }

  /**
   * What to measure.
   *
   * @param arguments of {@code train}, for all runs
   * @param settingsOfSeveral {@code key=value}, for the runs with several machines
   * @param rows their names; empty for the default
   * @param steps the lengths; empty for the default
   * @param seeds their number; null for the default
   * @param runs the folder that keeps finished runs
   */
  public record Request(
      Planner planner,
      List<String> arguments,
      List<String> settingsOfSeveral,
      List<String> rows,
      List<Integer> steps,
      @Nullable Integer seeds,
      boolean bounds,
      Path runs) {}

  private final @Nullable Request request;

  /**
   * @param request null if model or data are missing, so that it can only be listed
   */
  public MachineSpeedup(@Nullable Request request) {
    this.request = request;
  }

  @Override
  public String name() {
    return "machines";
  }

  @Override
  public String about() {
    return "How much sooner a fine-tune reaches its loss when machines join it over slow links.";
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    Request asked = request;
    if (asked == null) {
      throw new ConfigException(
          "reproduce machines without a model or without chats (expected both, for example --model"
              + " HuggingFaceTB/SmolLM2-135M-Instruct --data chats.jsonl)");
    }
    List<MachineRow> rows = rows(asked, effort);
    int seeds = asked.seeds() != null ? asked.seeds() : effort.quick() ? 1 : SEEDS;
    // The trials only wait for runs, so that they can all ask for theirs at once.
    try (ExecutorService waiting = Executors.newCachedThreadPool();
        var runs = new FineTunes<>(asked, progress, FineTuneOutcome.class, FineTuneOutcome::of)) {
      CompletableFuture<Void> failure = new CompletableFuture<>();
      List<CompletableFuture<MachineTrial.Result>> all = new ArrayList<>();
      List<Supplier<MachineTable.Line>> lines = new ArrayList<>();
      for (MachineRow row : rows) {
        for (int steps : lengths(asked, row, effort)) {
          List<CompletableFuture<MachineTrial.Result>> trials =
              LongStream.range(effort.seed(), effort.seed() + seeds)
                  .mapToObj(seed -> {
                    MachineTrial trial = new MachineTrial(runs, row, steps, seed);
                    return CompletableFuture.supplyAsync(
                            () -> trial.measure(asked.bounds()), waiting)
                        .whenComplete((result, thrown) -> {
                          if (thrown != null) {
                            failure.completeExceptionally(thrown);
                          } else {
                            progress.line(describe(row, steps, seed, result));
                          }
                        });
                  })
                  .toList();
          all.addAll(trials);
          lines.add(() ->
              new MachineTable.Line(
                  row, steps, trials.stream().map(CompletableFuture::join).toList()));
        }
      }
      CompletableFuture.anyOf(
              failure, CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)))
          .join();
      return MachineTable.of(lines.stream().map(Supplier::get).toList());
    }
  }

  private static List<MachineRow> rows(Request asked, Effort effort) {
    if (!asked.rows().isEmpty()) {
      return MachineRow.named(asked.rows(), ROWS);
    }
    return effort.quick() ? List.of(MachineRow.TWO, MachineRow.SLOW) : ROWS;
  }

  private static List<Integer> lengths(Request asked, MachineRow row, Effort effort) {
    if (!asked.steps().isEmpty()) {
      return asked.steps().stream().distinct().toList();
    }
    if (effort.quick()) {
      return List.of(SHORT);
    }
    return row == MachineRow.GPUS ? List.of(MachineTable.STEPS_OF_GPUS) : List.of(SHORT, LONG);
  }

  private static String describe(MachineRow row, int steps, long seed, MachineTrial.Result result) {
    return Texts.format(
        "%s, %,d steps, seed %d: speedup %s%s; loss %.4f after %,.0f s, alone %.4f after %,.0f s",
        row.title(),
        steps,
        seed,
        MachineTable.mean(List.of(result.gain())),
        result.bound() == null ? "" : ", bound " + MachineTable.mean(List.of(result.bound())),
        result.gain().run().loss(),
        result.gain().run().seconds(),
        result.usual().loss(),
        result.usual().seconds());
  }
}
