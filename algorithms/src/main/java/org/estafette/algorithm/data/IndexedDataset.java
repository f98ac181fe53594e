package org.estafette.algorithm.data;

import org.apiguardian.api.API;

/**
 * A dataset whose samples are of one size and can be read by their number. That is all it takes for
 * runs by epochs, and for any {@link DataOrder}.
 */
@API(status = API.Status.STABLE)
public interface IndexedDataset extends Dataset {
  /** The samples of a shard: its rows, its images, or the windows that cover its text. */
  long samples(int shard);

  /**
   * Copies a sample into a row of a batch.
   *
   * @param sample 0 … {@link #samples} − 1
   * @param position samples taken from the shard before, which seeds any augmentation
   */
  void copySample(int shard, long sample, long position, Batch into, int row);
}
