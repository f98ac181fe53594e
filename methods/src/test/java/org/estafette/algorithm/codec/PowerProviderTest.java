package org.estafette.algorithm.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.methods.codec.PowerProvider;
import org.junit.jupiter.api.Test;

class PowerProviderTest {
  private static final int ROWS = 64;
  private static final int COLUMNS = 48;
  private static final Layout LAYOUT = Layout.builder().add("w", ROWS, COLUMNS).build();

  private final MemorySegment bytes = Float32Vector.allocate(LAYOUT.length()).segment();

  private static PushCodec codec(int rank) {
    PowerProvider provider = new PowerProvider();
    OptionValues values = OptionValues.of(provider.methodInfo().options(), Map.of("rank", rank));
    return provider.create(new CodecProvider.Request(LAYOUT, 1, values).with(true));
  }

  /** Singular values that halve. */
  private static Float32Vector matrix() {
    Random random = new Random(7);
    Float32Vector x = Float32Vector.allocate(LAYOUT.length());
    double[] left = random.doubles(ROWS * 8L, -1, 1).toArray();
    double[] right = random.doubles(COLUMNS * 8L, -1, 1).toArray();
    for (int i = 0; i < x.length(); i++) {
      double sum = 0;
      for (int k = 0; k < 8; k++) {
        sum += left[i / COLUMNS * 8 + k] * right[i % COLUMNS * 8 + k] / (1 << k);
      }
      x.set(i, sum);
    }
    return x;
  }

  /** The relative error of an encoded matrix. */
  private double relativeError(PushCodec codec, Float32Vector x) {
    Float32Vector sent = Float32Vector.allocate(x.length());
    sent.copyFrom(x);
    codec.encode(sent, 0, bytes);
    sent.axpy(-1, x);
    return sent.squaredNorm() / x.squaredNorm();
  }

  @Test
  void eachPushShouldStartFromThePreviousFactors() {
    PushCodec codec = codec(2);
    Float32Vector x = matrix();
    double first = relativeError(codec, x);
    double second = relativeError(codec, x);
    assertThat(second).isLessThan(0.9 * first).isLessThan(0.1);
    codec.forget();
    assertThat(relativeError(codec, x)).isEqualTo(first);
  }

  @Test
  void aPushOfZerosShouldNotStopLaterOnes() {
    PushCodec codec = codec(4);
    assertThat(relativeError(codec, matrix())).isLessThan(0.1);
    Float32Vector zeros = Float32Vector.allocate(LAYOUT.length());
    codec.encode(zeros, 0, bytes);
    assertThat(zeros.squaredNorm()).isZero();
    assertThat(relativeError(codec, matrix())).isLessThan(0.1);
  }

  @Test
  void theErrorShouldBeSentEventually() {
    PushCodec codec =
        new ErrorFeedback(
            codec(1), new CodecProvider.Request(LAYOUT, 1, OptionValues.of(List.of(), Map.of())));
    Float32Vector rest = matrix();
    double all = rest.squaredNorm();
    Float32Vector push = matrix();
    for (int i = 0; i < 30; i++) {
      codec.encode(push, 0, bytes);
      rest.axpy(-1, push);
      push.fill(0);
    }
    assertThat(rest.squaredNorm()).isLessThan(1e-6 * all);
  }
}
