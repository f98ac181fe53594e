package org.estafette.algorithm.train;

import java.util.Arrays;
import java.util.Comparator;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.data.ChosenSamples;
import org.estafette.algorithm.data.Curriculum;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.Permutations;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.jspecify.annotations.Nullable;

/**
 * One trainer's batches under a {@link Curriculum}. Each round ranks random candidates from its
 * shard, or all of it if it has no more, so scoring costs the same however large the shard is. For
 * a round of m samples:
 *
 * <ul>
 *   <li>If the share grows within the round, there are 2m candidates. Each sample is drawn from the
 *       share of them that is open at its place in the round.
 *   <li>If it grows over the run and stands at s, the round takes the first m of m/s candidates.
 * </ul>
 *
 * <p>With the global model's scores, the batches depend only on the round's order and parameters,
 * so a resumed run needs no state.
 */
public final class CurriculumBatches implements BatchSource, AutoCloseable {
  private final Curriculum curriculum;
  private final ChosenSamples samples;
  private final SampleLosses losses;
  private final BatchSource shuffled;
  private final IntUnaryOperator shardOf;
  private final int batchSize;
  private final double scheduleSteps;
  private final long key;

  /** Null while all data is used. */
  private ChosenSamples.@Nullable Steps chosen;

  private long firstStep;

  /** The parameters after the last round, if the scoring needs them. */
  private @Nullable DeviceArena local;

  /**
   * @param shuffled the batches once all data is used
   * @param shardOf the dataset's shard for the one that a round names
   * @param scheduleSteps the {@link TrainOrder#scheduleStep} at which the run ends
   * @throws IllegalArgumentException if the samples have no numbers
   */
  public CurriculumBatches(
      Curriculum curriculum,
      Dataset data,
      BatchSource shuffled,
      IntUnaryOperator shardOf,
      int batchSize,
      double scheduleSteps,
      long seed) {
    this.curriculum = curriculum;
    this.samples =
        ChosenSamples.of(data)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "a curriculum of samples without numbers (expected an IndexedDataset)"));
    this.losses = new SampleLosses(data, samples, batchSize);
    this.shuffled = shuffled;
    this.shardOf = shardOf;
    this.batchSize = batchSize;
    this.scheduleSteps = scheduleSteps;
    this.key = CounterRandom.key(CounterRandom.key("curriculum"), seed);
  }

  /**
   * Chooses the round's batches, unless it is interrupted.
   *
   * @param parameters from which the round starts; only read
   */
  void beginRound(
      TrainOrder order,
      Device device,
      Model model,
      DeviceVector parameters,
      BooleanSupplier interrupted) {
    chosen = null;
    boolean overRun = curriculum.span() == Curriculum.Span.RUN;
    double share = curriculum.share(overRun ? order.scheduleStep() / scheduleSteps : 0);
    if (share >= 1) {
      return;
    }
    int shard = shardOf.applyAsInt(order.shard());
    long count = samples.count(shard);
    int needed =
        Math.toIntExact((long) Math.ceil(order.steps() * samples.perStep(shard, batchSize)));
    long roundKey = CounterRandom.key(key, order.shard(), order.shardStep());
    long wanted = overRun ? (long) Math.ceil(needed / share) : 2L * needed;
    long[] candidates = new long[Math.toIntExact(Math.min(count, wanted))];
    Arrays.setAll(candidates, i -> Permutations.at(roundKey, count, i));
    double[] scores = new double[candidates.length];
    Curriculum.Scoring scoring = curriculum.scoring();
    if (local != null) {
      losses.add(device, model, local.all(), shard, candidates, scores, interrupted);
    }
    // In its first round, a worker has no other model than the global one.
    if (scoring != Curriculum.Scoring.RANDOM
        && (scoring != Curriculum.Scoring.LOCAL || local == null)) {
      losses.add(device, model, parameters, shard, candidates, scores, interrupted);
    }
    long[] ranked = rank(candidates, scores);
    long drawKey = CounterRandom.key(roundKey, 0);
    long[] sequence =
        overRun ? inPasses(ranked, share, needed, drawKey) : widening(ranked, needed, drawKey);
    firstStep = order.shardStep();
    chosen = samples.steps(shard, sequence, firstStep * batchSize);
  }

  /** The sort is stable, so samples with equal scores stay in random order. */
  private long[] rank(long[] candidates, double[] scores) {
    Comparator<Integer> rising = Comparator.comparingDouble(i -> scores[i]);
    return IntStream.range(0, candidates.length)
        .boxed()
        .sorted(curriculum.reversed() ? rising.reversed() : rising)
        .mapToLong(i -> candidates[i])
        .toArray();
  }

  private static int open(long[] ranked, double share) {
    return (int) Math.max(1, Math.round(share * ranked.length));
  }

  /** Paced by samples and not by steps, so that even a round of one step reaches all data. */
  private long[] widening(long[] ranked, int needed, long drawKey) {
    long[] sequence = new long[needed];
    for (int i = 0; i < needed; i++) {
      int open = open(ranked, curriculum.share(i / Math.max(1.0, needed - 1)));
      sequence[i] = ranked[(int) CounterRandom.below(drawKey, i, open)];
    }
    return sequence;
  }

  /** As many passes over the share as the round needs, each in another random order. */
  private static long[] inPasses(long[] ranked, double share, int needed, long drawKey) {
    int n = open(ranked, share);
    long[] sequence = new long[Math.multiplyExact(n, Math.ceilDiv(needed, n))];
    Arrays.setAll(
        sequence, i -> ranked[(int) Permutations.at(CounterRandom.key(drawKey, i / n), n, i % n)]);
    return sequence;
  }

  @Override
  public void fill(Batch batch, int shard, long step) {
    if (chosen == null) {
      shuffled.fill(batch, shard, step);
    } else {
      chosen.fill(batch, step - firstStep);
    }
  }

  /** Sees the parameters after the round's steps. */
  void endRound(Device device, DeviceVector parameters) {
    if (chosen != null && curriculum.scoring().keepsLocalModel()) {
      if (local == null) {
        local = device.allocate("the local model of a curriculum", parameters.length());
      }
      device.copy(parameters, local.all());
    }
  }

  @Override
  public void close() {
    if (local != null) {
      local.close();
    }
  }
}
