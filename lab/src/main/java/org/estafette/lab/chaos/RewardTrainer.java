package org.estafette.lab.chaos;

import java.util.Map;
import java.util.function.BooleanSupplier;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.Coverage;

/** Pushes what a server sees of GRPO: Adam's steps on noisy gradients, which many steps lack. */
final class RewardTrainer extends ForwardingTrainer {
  static final LearningRate RATE = LearningRate.constant(0.05);
  static final int GROUP_TOKENS = 8;

  private final long key;
  private final double equalShare;

  RewardTrainer(int dimension, long seed) {
    super(
        new ReferenceTrainer(
            dimension,
            (shard, step, x, gradient) -> {
              long noise = CounterRandom.key(seed, shard, step);
              for (int j = 0; j < dimension; j++) {
                gradient.set(j, x.get(j) + 40 * (CounterRandom.uniform(noise, j) - 0.5));
              }
              return 0;
            },
            RATE::at,
            AdamW.withDefaults(0)));
    this.key = CounterRandom.key(seed, 0xE9A1);
    this.equalShare = CounterRandom.uniform(key, -1);
  }

  @Override
  public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
    long counted = 0;
    for (long step = order.shardStep(); step < order.shardStep() + order.steps(); step++) {
      if (CounterRandom.uniform(key, step) >= equalShare) {
        super.train(new TrainOrder(1, order.shard(), step, step, 1), interrupted);
        counted += GROUP_TOKENS;
      }
    }
    return new TrainedRound(
        order.steps(),
        order.steps(),
        Double.NaN,
        Double.NaN,
        order.steps() * RATE.at(0),
        RATE.at(0),
        Double.NaN,
        true,
        counted,
        Coverage.ALL,
        Map.of());
  }
}
