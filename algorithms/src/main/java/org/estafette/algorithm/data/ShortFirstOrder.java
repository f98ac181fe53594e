package org.estafette.algorithm.data;

import com.google.auto.service.AutoService;
import java.util.Comparator;
import java.util.stream.LongStream;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;

/**
 * The first epoch goes from the shortest example to the longest, and later ones are shuffled:
 * SortaGrad, from Deep Speech 2 (arXiv 1512.02595, section 3.3).
 */
public record ShortFirstOrder() implements DataOrder {
  @Override
  public Arrangement arrange(Samples samples, long seed) {
    Arrangement shuffled = new ShuffledOrder().arrange(samples, seed);
    // The sort is stable, so examples of the same length stay in random order.
    long[] sorted =
        LongStream.range(0, samples.count())
            .mapToObj(position -> shuffled.sample(0, position))
            .sorted(Comparator.comparingInt(samples::length))
            .mapToLong(Long::longValue)
            .toArray();
    return (epoch, position) ->
        epoch == 0 ? sorted[(int) position] : shuffled.sample(epoch, position);
  }

  @Override
  public boolean comparesLengths() {
    return true;
  }

  @AutoService(DataOrderProvider.class)
  public static final class Provider implements DataOrderProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "short-first", "Examples by rising length in the first epoch, then shuffled.");
    }

    @Override
    public DataOrder create(OptionValues options) {
      return new ShortFirstOrder();
    }
  }
}
