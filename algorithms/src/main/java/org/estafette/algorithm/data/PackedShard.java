package org.estafette.algorithm.data;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The steps of one shard of examples. Every epoch is packed anew, in its own order, so epochs
 * differ a little in their number of steps. An epoch ends with a step, which padding fills up.
 *
 * <p>Thread-safe. It allocates only when an epoch begins.
 */
final class PackedShard implements DataOrder.Samples {
  private final List<Example> examples;
  private final int sides;
  private final int[] own;
  private final int limit;
  private final DataOrder.Arrangement arrangement;

  /** The number of packs in each epoch so far. */
  private final List<Integer> counts = new ArrayList<>();

  /** Two epochs are kept, because workers pass from one to the next at different times. */
  private final @Nullable Packs[] kept = new Packs[2];

  private final int[] keptEpochs = new int[2];

  /**
   * @param own the shard's samples
   * @param limit tokens up to which a sequence is filled
   */
  PackedShard(List<Example> examples, int sides, int[] own, int limit, DataOrder order, long seed) {
    this.examples = examples;
    this.sides = sides;
    this.own = own;
    this.limit = limit;
    this.arrangement = CheckedArrangement.of(order, this, seed);
  }

  @Override
  public long count() {
    return own.length;
  }

  @Override
  public int length(long sample) {
    int length = 0;
    for (int side = 0; side < sides; side++) {
      length += examples.get(own[(int) sample] * sides + side).length();
    }
    return length;
  }

  @Override
  public Batch read(long sample) {
    Batch.Tokens batch = Batch.Tokens.of(sides, length(sample));
    packsOf(sample).fill(batch, 0);
    return batch;
  }

  /** These samples, packed in this order. */
  Packs packsOf(long... samples) {
    int[] chosen = new int[samples.length];
    Arrays.setAll(chosen, i -> own[(int) samples[i]]);
    return new Packs(examples, sides, chosen, limit);
  }

  synchronized void fill(Batch.Tokens batch, long step) {
    int size = batch.size() / sides;
    int epoch = epochOf(step, size);
    packs(epoch).fill(batch, (step - stepsOfEpochs(epoch, size)) * batch.size());
  }

  synchronized int[] samples(long step, int size, int from, int to) {
    int epoch = epochOf(step, size);
    int first = (int) (step - stepsOfEpochs(epoch, size)) * size;
    return packs(epoch).samples(first + from, first + (long) to);
  }

  private int epochOf(long step, int size) {
    int epoch = 0;
    long within = step;
    while (within >= stepsOf(epoch, size)) {
      within -= stepsOf(epoch++, size);
    }
    return epoch;
  }

  synchronized long stepsOfEpochs(double epochs, int size) {
    long steps = 0;
    for (int epoch = 0; epoch < epochs; epoch++) {
      steps += CountedEpochs.roundUp(Math.min(1, epochs - epoch) * stepsOf(epoch, size));
    }
    return steps;
  }

  synchronized long stepsOfTokens(long tokens, int size) {
    long steps = 0;
    long left = tokens;
    for (int epoch = 0; left > 0; epoch++) {
      Packs packs = packs(epoch);
      for (int pack = 0; pack < packs.count() && left > 0; pack += size) {
        left -= packs.tokens(pack, pack + (long) size);
        steps++;
      }
    }
    return steps;
  }

  synchronized long tokens(long steps, int size) {
    long tokens = 0;
    long left = steps;
    for (int epoch = 0; left > 0; left -= stepsOf(epoch++, size)) {
      tokens += packs(epoch).tokens(0, left * size);
    }
    return tokens;
  }

  private long stepsOf(int epoch, int size) {
    while (counts.size() <= epoch) {
      counts.add(packs(counts.size()).count());
    }
    return Math.ceilDiv(counts.get(epoch), size);
  }

  private Packs packs(int epoch) {
    Packs packs = kept[epoch % 2];
    if (packs == null || keptEpochs[epoch % 2] != epoch) {
      int[] samples = new int[own.length];
      Arrays.setAll(samples, position -> own[(int) arrangement.sample(epoch, position)]);
      packs = new Packs(examples, sides, samples, limit);
      kept[epoch % 2] = packs;
      keptEpochs[epoch % 2] = epoch;
    }
    return packs;
  }
}
