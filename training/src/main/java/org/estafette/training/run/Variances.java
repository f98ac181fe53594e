package org.estafette.training.run;

import java.util.stream.LongStream;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;

/**
 * The running variances of batch normalization. Outer momentum can push them below zero, where
 * scripts take them for zero, so a checkpoint must too if it is to hold the validated model.
 */
final class Variances {
  private Variances() {}

  /** The parameters themselves, or a copy if a variance has to be raised to zero. */
  static FlatVector clamped(Layout layout, FlatVector parameters) {
    long[] negative =
        layout.tensors().stream()
            .filter(tensor -> tensor.name().endsWith("running_var"))
            .flatMapToLong(
                tensor -> LongStream.range(tensor.offset(), tensor.offset() + tensor.size()))
            .filter(index -> parameters.get(index) < 0)
            .toArray();
    if (negative.length == 0) {
      return parameters;
    }
    FlatVector copy = parameters.precision().zeros(parameters.length());
    copy.copyFrom(parameters);
    LongStream.of(negative).forEach(index -> copy.set(index, 0));
    return copy;
  }
}
