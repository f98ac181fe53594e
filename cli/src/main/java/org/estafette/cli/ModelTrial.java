package org.estafette.cli;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.Scorer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.cli.train.DryRun;
import org.estafette.device.DeviceUse;
import org.estafette.kernel.KernelCheck.Finding;
import org.estafette.kernel.KernelCheck.Verdict;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.notice.Topic;
import org.estafette.training.engine.Engine;
import org.estafette.training.machine.SamplingSpeed;
import org.estafette.training.memory.MemoryNeed;
import org.estafette.training.process.ProcessFailure;
import org.estafette.training.run.RunParts;

/**
 * Plans a run as {@code train} does, and takes some steps of its first worker. Each finding is
 * reported at once, because a driver or the system may end the process.
 *
 * <p>Sampling is timed on 16 answers at once. The peak memory is that of Java and Python, sampled
 * ten times a second, without the server's part of the plan. The peak on a GPU is what PyTorch has
 * reserved, without the driver's own memory. The cost of q4_0 is the number of tokens in a pass at
 * which it doubles the time of a product with a matrix of 2,048 × 2,048.
 */
final class ModelTrial {
  /** Rounds double until one takes so long or has so many steps. The last one gives the speed. */
  private static final double ROUND_SECONDS = 8;

  private static final int ROUND_STEPS = 64;

  private static final List<String> FACTS =
      List.of("model", "base", "adapters", "engine", "device", "compute", "step");

  private final Consumer<Finding> rows;
  private boolean tookSlowPath;

  ModelTrial(Consumer<Finding> rows) {
    this.rows = rows;
  }

  /** Takes the arguments of {@code train}. */
  void run(List<String> arguments) throws IOException {
    try (PeakMemory peak = new PeakMemory();
        RunParts parts = DryRun.open(arguments, this::note)) {
      Map<String, String> facts = parts.overview().facts();
      facts.forEach((what, fact) -> {
        if (FACTS.contains(what)) {
          ok(what, fact);
        }
      });
      ok("planned memory", parts.memory().orElseThrow().describe());
      try {
        train(parts);
      } finally {
        measure(parts, peak.bytes());
      }
      if (!tookSlowPath) {
        ok("slow paths", "the engine has reported none");
      }
    }
  }

  private void train(RunParts parts) {
    long began = System.nanoTime();
    parts.engine().prepare();
    Float32Vector start = parts.model().initialParameters();
    try (LocalTrainer trainer = parts.engine().newTrainer(0, null);
        Scorer scorer = parts.engine().newScorer()) {
      trainer.load(start);
      ok("loading", Texts.format("%.1f s", secondsSince(began)));
      steps(trainer);
      // The plan has room for a validation too.
      scorer.load(start);
      double loss = scorer.score(1).loss();
      judge("validation", loss, Texts.format("the base has a loss of %.3f on one batch", loss));
      TextGenerator writer = scorer.generator();
      if (writer != null) {
        ok(
            "sampling",
            SamplingSpeed.of(
                parts.config().model().context(), prompts -> writer.complete(prompts, Set.of())));
      }
    }
  }

  private void steps(LocalTrainer trainer) {
    for (int steps = 1; ; steps *= 2) {
      int before = steps - 1;
      long began = System.nanoTime();
      TrainedRound round = trainer.train(new TrainOrder(steps, 0, before, before, 1), () -> false);
      double seconds = secondsSince(began);
      boolean first = before == 0; // It also loads and compiles kernels.
      boolean last =
          round.diverged() || (!first && (seconds >= ROUND_SECONDS || steps >= ROUND_STEPS));
      if (first || last) {
        String which = first ? "" : " in steps " + steps + " to " + (before + steps);
        judge(
            first ? "first step" : "speed",
            round.meanLoss(),
            Texts.format(
                "%,.0f tokens/s%s, %.3f s a step, loss %.3f",
                round.tokens() / seconds, which, seconds / steps, round.meanLoss()));
      }
      if (last) {
        return;
      }
    }
  }

  private void measure(RunParts parts, long host) {
    MemoryNeed planned = parts.memory().orElseThrow().need();
    compare("peak memory", host, planned.host());
    try {
      parts.engine().diagnose().ifPresent(found -> describe(found, planned));
    } catch (ProcessFailure e) { // It must not hide why the training has failed.
      rows.accept(new Finding(Verdict.BAD, "engine", String.valueOf(e.getMessage())));
    }
    for (DeviceUse gpu : parts.usage().now().gpus()) {
      ok(
          "GPU memory",
          MemoryNeed.gigabytes(gpu.memoryBytes()) + " at the end, with other programs");
    }
  }

  private void describe(Engine.Diagnosis found, MemoryNeed planned) {
    if (planned.gpu() > 0) {
      compare("peak on GPU", found.peakBytes(), planned.gpu());
    }
    ok("precision", found.settings());
    if (!Double.isNaN(found.expansionTokens())) {
      ok(
          "cost of q4_0",
          Texts.format(
              "expanding a matrix takes as long as multiplying it by %,.0f tokens",
              found.expansionTokens()));
    }
  }

  private void compare(String what, long measured, long planned) {
    String share =
        Texts.format(
            "%s, which is %.2f of the plan",
            MemoryNeed.gigabytes(measured), (double) measured / planned);
    rows.accept(new Finding(measured > planned ? Verdict.ABSENT : Verdict.OK, what, share));
  }

  private void note(Notice notice) {
    boolean slow = notice.topic() == Topic.SLOW_PATH;
    tookSlowPath |= slow;
    String what = slow ? "slow path" : notice.label() == Label.MEMORY ? "memory" : "training";
    rows.accept(new Finding(Verdict.ABSENT, what, notice.text()));
  }

  private void judge(String what, double loss, String found) {
    rows.accept(
        Double.isFinite(loss)
            ? new Finding(Verdict.OK, what, found)
            : new Finding(Verdict.BAD, what, found + " (expected a finite loss)"));
  }

  private void ok(String what, String found) {
    rows.accept(new Finding(Verdict.OK, what, found));
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
