package org.estafette.algorithm.data;

import org.estafette.notice.Texts;

/** An arrangement that may be a user's, and is named if it chooses a sample that does not exist. */
record CheckedArrangement(DataOrder order, DataOrder.Arrangement unchecked, long count)
    implements DataOrder.Arrangement {
  static CheckedArrangement of(DataOrder order, DataOrder.Samples samples, long seed) {
    return new CheckedArrangement(order, order.arrange(samples, seed), samples.count());
  }

  @Override
  public long sample(long epoch, long position) {
    long sample = unchecked.sample(epoch, position);
    if (sample < 0 || sample >= count) {
      throw new IllegalArgumentException(
          Texts.format(
              "data order %s chose sample %d (expected 0 … %d)",
              order.getClass().getName(), sample, count - 1));
    }
    return sample;
  }
}
