package org.estafette.algorithm.data;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.Permutations;

/** A new random order for every epoch. It is never stored, so it suits data of any size. */
public record ShuffledOrder() implements DataOrder {
  @Override
  public Arrangement arrange(Samples samples, long seed) {
    long count = samples.count();
    return (epoch, position) -> Permutations.at(CounterRandom.key(seed, epoch), count, position);
  }

  @AutoService(DataOrderProvider.class)
  public static final class Provider implements DataOrderProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("shuffled", "A new random order in every epoch.");
    }

    @Override
    public DataOrder create(OptionValues options) {
      return new ShuffledOrder();
    }
  }
}
