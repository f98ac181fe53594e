package org.estafette.training.config.section;

import java.util.Optional;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.training.config.key.SectionReader;

/**
 * {@code estafette.epochs}. A run turns it into {@code tokens} once it knows its data, and from
 * then on it says only that the workers go through the data together.
 *
 * @param count passes over the data; 0 for none, and NaN if the data's size is to decide
 */
public record Epochs(double count) {
  /** Every epoch of examples is packed once before the first step, to count its steps. */
  public static final int MOST = 100_000;

  private static final Option<Double> COUNT =
      Option.number(
              "epochs",
              1,
              Range.above(0),
              "Length of the run in passes over the data (docs/epochs.md), instead of tokens;"
                  + " \"auto\": 1 to 3, by the data's size.")
          .where("a number above 0 and at most " + MOST, count -> count <= MOST)
          .or("auto", Double.NaN);

  public static final Option<Optional<Double>> KEY = COUNT.or("off");

  public static Epochs read(SectionReader v) {
    return new Epochs(v.get(KEY).orElse(0.0));
  }

  /** Whether the length is given in tokens alone. */
  public boolean off() {
    return count == 0;
  }

  /** Whether the data's size is to decide. */
  public boolean automatic() {
    return Double.isNaN(count);
  }

  /**
   * The passes over data of that many tokens. One pass over little data has too few steps to learn
   * from, and more than three make a model memorise it.
   */
  public double of(long size) {
    if (!automatic()) {
      return count;
    }
    return size >= 100_000 ? 1 : size >= 30_000 ? 2 : 3;
  }
}
