package org.estafette.kernel;

import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A call on which two implementations of a kernel must agree.
 *
 * @param tolerance see {@link RandomOperands#difference}
 */
public record KernelCase<K>(String name, double tolerance, BiConsumer<K, RandomOperands> call) {
  static <K> KernelCase<K> exact(String name, BiConsumer<K, RandomOperands> call) {
    return new KernelCase<>(name, 0, call);
  }

  /** For results that may differ by rounding. */
  public static <K> KernelCase<K> close(String name, BiConsumer<K, RandomOperands> call) {
    return new KernelCase<>(name, 1e-4, call);
  }

  /** The first difference in so many calls of the candidate. */
  Optional<String> difference(K candidate, K reference, int rounds) {
    try (RandomOperands expected = new RandomOperands()) {
      call.accept(reference, expected);
      for (int round = 1; round <= rounds; round++) {
        try (RandomOperands seen = new RandomOperands()) {
          call.accept(candidate, seen);
          Optional<String> difference = seen.difference(expected, tolerance);
          if (difference.isPresent()) {
            return Optional.of(name + ", call " + round + ": " + difference.get());
          }
        }
      }
    }
    return Optional.empty();
  }
}
