package org.estafette.algorithm.random;

import org.estafette.memory.Elementwise;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/**
 * Gaussian noise that cannot be removed without the key: the quantiles of a {@link KeyStream}. The
 * same key and number give the same noise.
 */
public final class KeyedNoise {
  public static final int KEY_BYTES = 32;

  private final byte[] key;
  private final Elementwise each = new Elementwise(1);

  public KeyedNoise(byte[] key) {
    this.key = key.clone();
  }

  /**
   * Adds noise to all tensors, but not to the padding between them.
   *
   * @param deviation standard deviation
   * @param number a nonce; never reuse it with the same key
   */
  public void add(FlatVector vector, Layout layout, double deviation, long number) {
    KeyStream stream = new KeyStream(key, number, 0);
    for (TensorSpec t : layout.tensors()) {
      each.apply(
          (values, from, count) -> {
            for (int i = 0; i < count; i++) {
              values[0][i] += deviation * stream.nextGaussian();
            }
          },
          1,
          t.offset(),
          t.offset() + t.size(),
          vector);
    }
  }
}
