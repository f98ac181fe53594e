package org.estafette.training.validation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.CountedValidation;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.train.Scorer;
import org.estafette.format.data.file.Phrases;
import org.estafette.notice.Texts;

/** What the validation batches of a dataset contain. Thread-safe. */
public final class HeldOutBatches {
  private final Dataset data;
  private final int batchSize;
  private final Batch batch;
  private final List<Contents> known = new ArrayList<>();

  /** {@code tokens} counts tokens or rows, without padding. */
  private record Contents(int checksum, long tokens, long examples) {}

  public HeldOutBatches(Dataset data, int batchSize) {
    this.data = data;
    this.batchSize = batchSize;
    this.batch = newBatch();
  }

  /** An empty batch of their size. */
  Batch newBatch() {
    return data.newBatch(batchSize);
  }

  public int count() {
    return Math.clamp(data.validationBatches(batch.size()), 1, Integer.MAX_VALUE);
  }

  /** Whether they hold whole examples. */
  boolean ofExamples() {
    return data instanceof ExampleDataset;
  }

  /** Tells whether two machines, or two starts of a run, have the same batch. */
  public int checksum(int index) {
    return contents(index).checksum();
  }

  /** The tokens or rows of the first batches, without padding. */
  long tokens(int batches) {
    return IntStream.range(0, batches).mapToLong(i -> contents(i).tokens()).sum();
  }

  /** The first batches in words, such as "34 of 100 held-out examples". */
  String describe(int batches) {
    if (!(data instanceof ExampleDataset packed)) {
      return batches + (batches == 1 ? " held-out batch" : " held-out batches");
    }
    int sides = packed.examples().paired() ? 2 : 1;
    long all = packed.examples().validation().size() / sides;
    long examples =
        IntStream.range(0, batches).mapToLong(i -> contents(i).examples() / sides).sum();
    return (examples == all ? "" : Texts.format("%,d of ", examples))
        + Phrases.count(all, sides == 2 ? "held-out pair" : "held-out example");
  }

  /** A hash of the shorter last window, if that is measured; the {@link #checksum} may lack it. */
  int checksumOfTail() {
    return data instanceof CountedValidation counted && counted.validationSamples() < batchSize
        ? counted.validationTail().map(HeldOutBatches::checksum).orElse(0)
        : 0;
  }

  private static int checksum(Batch.Tokens tokens) {
    return 31 * Arrays.hashCode(tokens.inputs()) + Arrays.hashCode(tokens.targets());
  }

  /**
   * What {@link Scorer#measureBatch} measures: that batch or, if a text fills none, its whole
   * windows and its shorter last one.
   */
  public List<Batch> measured(int index) {
    Batch filled = newBatch();
    if (!(data instanceof CountedValidation counted
        && counted.validationSamples() < batchSize
        && filled instanceof Batch.Tokens)) {
      data.fillValidation(filled, index);
      return List.of(filled);
    }
    List<Batch> all = new ArrayList<>();
    if (counted.validationSamples() > 0) {
      all.add(data.newBatch((int) counted.validationSamples()));
      data.fillValidation(all.getFirst(), 0);
    }
    counted.validationTail().ifPresent(all::add);
    return all;
  }

  /** A text that is shorter than the context fills no batch, and is measured as it is. */
  private Batch read(int index) {
    if (data instanceof CountedValidation counted && counted.validationSamples() == 0) {
      Batch.Tokens tail = counted.validationTail().orElse(null);
      if (tail != null) {
        return tail;
      }
    }
    data.fillValidation(batch, index);
    return batch;
  }

  private synchronized Contents contents(int index) {
    while (known.size() <= index) {
      known.add(
          switch (read(known.size())) {
            case Batch.Tokens t ->
                new Contents(
                    checksum(t),
                    t.unpadded(),
                    Arrays.stream(t.targets())
                        .filter(target -> target == Batch.Tokens.END)
                        .count());
            case Batch.Rows r ->
                new Contents(
                    31 * Arrays.hashCode(r.features()) + Arrays.hashCode(r.labels()), r.size(), 0);
          });
    }
    return known.get(index);
  }
}
