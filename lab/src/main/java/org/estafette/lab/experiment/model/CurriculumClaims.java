package org.estafette.lab.experiment.model;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Curriculum;
import org.estafette.algorithm.data.Pacing;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowDataset;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;

/**
 * A curriculum against its reverse: 10 clients, 40 rounds of 20 steps, the global model's losses,
 * and linear pacing within each round from 30 % of the data to all of it after 60 % of the steps.
 * Shuffled data is measured too, but a curriculum is not claimed to beat it.
 */
final class CurriculumClaims implements ModelClaims {
  private static final int ROWS = 2000;
  private static final int CLIENTS = 10;

  private record Accuracies(double curriculum, double reverse, double shuffled) {}

  @Override
  public List<Claim> measure(Effort effort) {
    return List.of(
        claim(
            "at α = 0.05",
            effort,
            4,
            seed -> MixtureClients.rows(ROWS, CLIENTS, new Partition.Dirichlet(0.05), seed)),
        claim("at α = 0.1 with 40 % random labels", effort, 1, CurriculumClaims::withRandomLabels));
  }

  /**
   * @param tasks over which each seed takes the mean. With correct labels, the gap varies from one
   *     task to the next by as much as it is wide
   */
  private static Claim claim(
      String setting, Effort effort, int tasks, LongFunction<RowDataset> data) {
    OverSeeds<Accuracies> runs = OverSeeds.measure(effort, seed -> mean(tasks, seed, data));
    return new Claim(
        "a curriculum is more accurate than its reverse " + setting,
        text(
            "%s, reverse %s, shuffled %s; ahead of the reverse by %s",
            runs.text(Accuracies::curriculum),
            runs.text(Accuracies::reverse),
            runs.text(Accuracies::shuffled),
            runs.text(r -> r.curriculum - r.reverse)),
        runs.mean(r -> r.curriculum - r.reverse) > 0);
  }

  private static Accuracies mean(int tasks, long seed, LongFunction<RowDataset> data) {
    OverSeeds<Accuracies> each =
        new OverSeeds<>(
            LongStream.range(seed * tasks, (seed + 1) * tasks)
                .mapToObj(task -> train(data.apply(task), task))
                .toList());
    return new Accuracies(
        each.mean(Accuracies::curriculum),
        each.mean(Accuracies::reverse),
        each.mean(Accuracies::shuffled));
  }

  private static Accuracies train(RowDataset data, long seed) {
    MixtureClients clients = new MixtureClients(data, 40, 20, 0.1, seed);
    return new Accuracies(
        clients.accuracy(order(false)),
        clients.accuracy(order(true)),
        clients.accuracy(MixtureClients.CROSS_ENTROPY));
  }

  private static Curriculum order(boolean reversed) {
    return new Curriculum(
        reversed, Curriculum.Scoring.GLOBAL, Pacing.LINEAR, Curriculum.Span.ROUND, 0.3, 0.6);
  }

  /** The rows are divided by their true classes, and the held-out ones keep their labels. */
  private static RowDataset withRandomLabels(long seed) {
    RowDataset clean = MixtureClients.rows(ROWS, 1, new Partition.Iid(), seed);
    Batch.Rows training = Batch.Rows.of((int) clean.samples(0), clean.width());
    Batch.Rows heldOut = Batch.Rows.of(MixtureClients.HELD_OUT, clean.width());
    clean.fill(training, 0, 0);
    clean.fillValidation(heldOut, 0);
    long key = CounterRandom.key(CounterRandom.key("random labels"), seed);
    int[] labels = training.labels().clone();
    for (int i = 0; i < labels.length; i++) {
      if (CounterRandom.uniform(key, 2L * i) < 0.4) {
        labels[i] = (int) CounterRandom.below(key, 2L * i + 1, MixtureClients.CLASSES);
      }
    }
    return RowDataset.of(
        new RowTable(clean.width(), training.features(), labels, training.labels()),
        new RowTable(clean.width(), heldOut.features(), heldOut.labels(), heldOut.labels()),
        heldOut.size(),
        CLIENTS,
        new Partition.Dirichlet(0.1),
        seed,
        seed);
  }
}
