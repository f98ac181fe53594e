package org.estafette.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BinQuantizerTest {
  private static final long SEED = 6;

  private final Arena arena = Arena.ofConfined();
  private final Random random = new Random(SEED);

  @AfterEach
  void free() {
    arena.close();
  }

  private float[] normal(int n) {
    float[] x = new float[n];
    for (int i = 0; i < n; i++) {
      x[i] = (float) random.nextGaussian();
    }
    return x;
  }

  private record Sent(float[] values, float[] error, MemorySegment bytes) {}

  private Sent encode(BinQuantizer codec, float[] error, float[] push) {
    long x = Numbers.of(arena, push);
    long e = error.length == 0 ? 0 : Numbers.of(arena, error);
    MemorySegment to = arena.allocate(codec.bytes(push.length), 64);
    codec.encode(e, x, push.length, to.address());
    return new Sent(
        Numbers.read(x, push.length), e == 0 ? error : Numbers.read(e, push.length), to);
  }

  private static double squares(float[] x) {
    double sum = 0;
    for (float v : x) {
      sum += (double) v * v;
    }
    return sum;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void vectorAndScalarLoopsShouldBeBitIdentical(int bits) {
    BinQuantizer plain = new BinQuantizer(bits, false);
    for (int n : new int[] {1, 15, 2048, 2049, 3 * 2048, 10_001}) {
      float[] error = normal(n);
      float[] push = normal(n);
      Sent a = encode(BinQuantizer.of(bits), error, push);
      Sent b = encode(plain, error, push);
      assertThat(a.bytes().mismatch(b.bytes())).as("seed %d, n=%d", SEED, n).isEqualTo(-1);
      assertThat(a.values()).isEqualTo(b.values());
      assertThat(a.error()).isEqualTo(b.error());
      assertThat(encode(BinQuantizer.of(bits), new float[0], push).values())
          .isEqualTo(encode(plain, new float[0], push).values());
      for (BinQuantizer codec : new BinQuantizer[] {BinQuantizer.of(bits), plain}) {
        long x = Numbers.of(arena, normal(n));
        codec.decode(a.bytes(), x, n);
        assertThat(Numbers.read(x, n)).isEqualTo(a.values());
      }
    }
  }

  /** For a normal distribution, one bit at best leaves 1 − 2/π of the energy, two bits 0.1175. */
  @Test
  void theErrorShouldBeNearTheMinimum() {
    float[] x = normal(1 << 16);
    double one = squares(encode(BinQuantizer.of(1), new float[x.length], x).error());
    double two = squares(encode(BinQuantizer.of(2), new float[x.length], x).error());
    assertThat(one / squares(x)).isCloseTo(1 - 2 / Math.PI, within(0.01));
    assertThat(two / squares(x)).isCloseTo(0.1175, within(0.01));
  }

  @Test
  void theErrorShouldNeverBeLongerThanTheVector() {
    for (int round = 0; round < 200; round++) {
      float[] x = normal(1 + random.nextInt(300));
      for (int i = 0; i < x.length; i++) {
        x[i] = random.nextInt(3) == 0 ? 0 : (float) Math.pow(x[i], 5);
      }
      for (int bits = 1; bits <= 2; bits++) {
        Sent sent = encode(BinQuantizer.of(bits), new float[x.length], x);
        assertThat(squares(sent.error())).as("seed %d", SEED).isLessThanOrEqualTo(squares(x));
        double mean = 0;
        for (float e : sent.error()) {
          mean += e / x.length;
        }
        assertThat(mean).as("the mean is kept").isCloseTo(0, within(1e-5 * Math.sqrt(squares(x))));
      }
    }
  }

  @Test
  void aBlockWhoseSumOverflowsShouldStayInTheError() {
    float[] x = {3e38f, 3e38f, 3e38f};
    Sent sent = encode(BinQuantizer.of(2), new float[3], x);
    assertThat(sent.values()).isEqualTo(x); // Sums are in float64 beyond sixteen parts.
    float[] many = new float[64];
    java.util.Arrays.fill(many, 3e38f);
    sent = encode(BinQuantizer.of(2), new float[64], many);
    assertThat(sent.values()).containsOnly(0);
    assertThat(sent.error()).isEqualTo(many);
  }

  @Test
  void invalidArgumentsShouldBeRefused() {
    assertThatThrownBy(() -> BinQuantizer.of(3))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("bits=3 (expected 1 or 2)");
    assertThatThrownBy(() -> BinQuantizer.of(1).decode(arena.allocate(11), 0, 16))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("bytes=11 (expected 10)");
  }
}
