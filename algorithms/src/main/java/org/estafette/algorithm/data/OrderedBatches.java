package org.estafette.algorithm.data;

import org.estafette.algorithm.random.CounterRandom;

/**
 * The samples of a dataset in epochs. With batch size B, step s takes positions s·B … s·B + B − 1
 * of the endless sequence of epochs: such samples have no padding, so the next epoch fills up the
 * last batch of one.
 *
 * <p>Thread-safe. Filling a batch allocates nothing.
 */
public final class OrderedBatches implements CountedEpochs {
  private final IndexedDataset data;
  private final int sampleTokens;
  private final DataOrder.Arrangement[] arrangements;

  public OrderedBatches(IndexedDataset data, DataOrder order, long seed) {
    this.data = data;
    this.sampleTokens = data.newBatch(1).tokens();
    this.arrangements = new DataOrder.Arrangement[data.shards()];
    for (int shard = 0; shard < arrangements.length; shard++) {
      arrangements[shard] =
          CheckedArrangement.of(
              order, new ShardSamples(data, shard, sampleTokens), CounterRandom.key(seed, shard));
    }
  }

  @Override
  public void fill(Batch batch, int shard, long step) {
    long count = data.samples(shard);
    for (int row = 0; row < batch.size(); row++) {
      long position = step * batch.size() + row;
      long sample = arrangements[shard].sample(position / count, position % count);
      data.copySample(shard, sample, position, batch, row);
    }
  }

  @Override
  public long stepsOfEpochs(int shard, double epochs, int batchSize) {
    return CountedEpochs.roundUp(epochs * data.samples(shard) / batchSize);
  }

  @Override
  public long stepsOfTokens(int shard, long tokens, int batchSize) {
    return Math.ceilDiv(tokens, tokens(shard, 1, batchSize));
  }

  @Override
  public long tokens(int shard, long steps, int batchSize) {
    return steps * batchSize * sampleTokens;
  }

  private record ShardSamples(IndexedDataset data, int shard, int sampleTokens)
      implements DataOrder.Samples {

    @Override
    public long count() {
      return data.samples(shard);
    }

    @Override
    public int length(long sample) {
      return sampleTokens;
    }

    @Override
    public Batch read(long sample) {
      Batch batch = data.newBatch(1);
      data.copySample(shard, sample, sample, batch, 0);
      return batch;
    }
  }
}
