package org.estafette.bench.seeds;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.DoubleSupplier;
import org.estafette.algorithm.reward.RewardFigures;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.Scorer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.cli.train.DryRun;
import org.estafette.kernel.ComputeThreads;
import org.estafette.memory.Float32Vector;
import org.estafette.training.config.RunConfig;
import org.estafette.training.run.RunParts;
import org.estafette.training.score.Scoring;

/**
 * The held-out scores of one run on one core, from the untrained model's on.
 *
 * @param seconds of the steps, without the start and the scoring
 * @param answers that were judged, also those that were drawn again
 */
record Curve(
    List<Double> problems, List<Double> answers, List<Double> seconds, List<Double> scores) {
  private static final Map<Task, Double> UNTRAINED = new ConcurrentHashMap<>();

  static Curve of(Task task, List<String> options) throws IOException {
    try (var _ = ComputeThreads.use(1);
        RunParts parts = DryRun.open(options, _ -> {});
        LocalTrainer trainer = parts.engine().newTrainer(0, null);
        Scorer scorer = parts.engine().newScorer()) {
      RunConfig config = parts.config();
      Scoring scoring = Scoring.ofRun(config, parts.dataset(), parts.functions(), _ -> {});
      Float32Vector x = parts.model().initialParameters();
      Float32Vector delta = Float32Vector.allocate(x.length());
      DoubleSupplier score =
          () -> {
            scorer.load(x);
            return scoring
                .mark(scoring.answers(scorer.generator(), _ -> {}), _ -> {})
                .score(0)
                .value();
          };
      Curve curve =
          new Curve(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
      curve.add(0, 0, 0, UNTRAINED.computeIfAbsent(task, _ -> score.getAsDouble()));
      long all = parts.budget().steps();
      long done = 0;
      while (done < all) {
        int steps = (int) Math.min(all - done, Math.ceilDiv(all, task.scores()));
        trainer.load(x);
        long began = System.nanoTime();
        TrainedRound round = trainer.train(new TrainOrder(steps, 0, done, done, 1), () -> false);
        double taken = (System.nanoTime() - began) / 1e9;
        trainer.pseudoGradient(delta);
        x.axpy(-1, delta);
        done += steps;
        double groups = steps * config.model().stepBatch();
        curve.add(
            groups,
            groups
                * config.rewards().group()
                * (1 + round.figures().getOrDefault(RewardFigures.REDRAWN, 0.0)),
            taken,
            score.getAsDouble());
      }
      return curve;
    } finally {
      System.gc(); // Only this frees the run's vectors, which lie outside the heap.
    }
  }

  private void add(double moreProblems, double moreAnswers, double moreSeconds, double score) {
    extend(problems, moreProblems);
    extend(answers, moreAnswers);
    extend(seconds, moreSeconds);
    scores.add(Math.round(1000 * score) / 1000.0);
  }

  private static void extend(List<Double> sums, double more) {
    sums.add(Math.round(1000 * (more + (sums.isEmpty() ? 0 : sums.getLast()))) / 1000.0);
  }

  boolean reaches(double target) {
    return Collections.max(scores) >= target;
  }

  /** One of the sums when the score first reached the target, or else at the end. */
  double until(double target, List<Double> sums) {
    for (int i = 1; i < scores.size(); i++) {
      if (scores.get(i) >= target) {
        double share = (target - scores.get(i - 1)) / (scores.get(i) - scores.get(i - 1));
        return sums.get(i - 1) + share * (sums.get(i) - sums.get(i - 1));
      }
    }
    return sums.getLast();
  }
}
