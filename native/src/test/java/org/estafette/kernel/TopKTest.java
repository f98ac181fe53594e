package org.estafette.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.estafette.kernel.TopK.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopKTest {
  private static final long SEED = 5;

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

  private record Sent(float[] values, float[] error, byte[] bytes) {}

  private Sent encode(TopK codec, float[] error, float[] push) {
    long x = Numbers.of(arena, push);
    long e = error.length == 0 ? 0 : Numbers.of(arena, error);
    MemorySegment to = arena.allocate(codec.maxBytes(push.length), 64);
    long written = codec.encode(e, x, push.length, to.address());
    assertThat(written).isBetween(1L, to.byteSize());
    byte[] bytes = to.asSlice(0, written).toArray(ValueLayout.JAVA_BYTE);
    return new Sent(
        Numbers.read(x, push.length), e == 0 ? error : Numbers.read(e, push.length), bytes);
  }

  private float[] decoded(byte[] bytes, int chunk, int length) {
    long x = Numbers.of(arena, new float[length]);
    MemorySegment from = arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes);
    assertThat(TopK.decode(from, chunk, x, length)).isEqualTo(bytes.length);
    return Numbers.read(x, length);
  }

  /** The indices of the k largest elements; ties go to the lower index. */
  private static int[] largest(float[] x, int k) {
    return IntStream.range(0, x.length)
        .boxed()
        .filter(i -> x[i] != 0)
        .sorted((a, b) -> Float.compare(Math.abs(x[b]), Math.abs(x[a])))
        .limit(k)
        .mapToInt(i -> i)
        .sorted()
        .toArray();
  }

  private static int[] places(float[] sent) {
    return IntStream.range(0, sent.length).filter(i -> sent[i] != 0).toArray();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 128, 1000, 4096})
  void theLargestElementsOfEachChunkShouldBeSentAndTheRestKept(int k) {
    int chunk = 4096;
    for (boolean fast : new boolean[] {false, true}) {
      TopK codec = new TopK(chunk, k, Levels.MEANS, fast);
      for (int n : new int[] {chunk, 3 * chunk}) {
        float[] before = normal(n);
        float[] push = normal(n);
        Sent sent = encode(codec, before, push);
        float[] sum = new float[n];
        for (int i = 0; i < n; i++) {
          sum[i] = before[i] + push[i];
          assertThat(sent.values()[i] + sent.error()[i]).isCloseTo(sum[i], within(1e-5f));
        }
        for (int from = 0; from < n; from += chunk) {
          int[] expected = largest(Arrays.copyOfRange(sum, from, from + chunk), k);
          assertThat(places(Arrays.copyOfRange(sent.values(), from, from + chunk)))
              .as("seed %d", SEED)
              .isEqualTo(expected);
        }
        assertThat(decoded(sent.bytes(), chunk, n)).isEqualTo(sent.values());
      }
    }
  }

  @Test
  void vectorAndScalarLoopsShouldBeBitIdentical() {
    TopK fast = new TopK(4096, 128, Levels.MEANS);
    TopK plain = new TopK(4096, 128, Levels.MEANS, false);
    for (int n : new int[] {1, 17, 4095, 4097, 20_003, 300_000}) {
      float[] error = normal(n);
      float[] push = normal(n);
      Sent a = encode(fast, error, push);
      Sent b = encode(plain, error, push);
      assertThat(a.bytes()).isEqualTo(b.bytes());
      assertThat(a.values()).isEqualTo(b.values());
      assertThat(a.error()).isEqualTo(b.error());
      assertThat(encode(fast, new float[0], push).bytes())
          .isEqualTo(encode(plain, new float[0], push).bytes());
      assertThat(decoded(a.bytes(), 4096, n)).isEqualTo(a.values());
    }
  }

  @Test
  void amongEqualElementsTheFirstShouldBeSentAndZerosNever() {
    float[] x = new float[64];
    Arrays.fill(x, 10, 50, -0.5f);
    x[60] = 2;
    for (boolean fast : new boolean[] {false, true}) {
      TopK codec = new TopK(64, 4, Levels.MEANS, fast);
      assertThat(places(encode(codec, new float[0], x).values())).containsExactly(10, 11, 12, 60);
      Sent nothing = encode(codec, new float[64], new float[64]);
      assertThat(nothing.values()).containsOnly(0);
      assertThat(decoded(nothing.bytes(), 64, 64)).containsOnly(0);
      float[] few = new float[64];
      few[3] = 1;
      assertThat(places(encode(codec, new float[64], few).values())).containsExactly(3);
    }
  }

  /** With β = 1 nothing is lost: what was sent and what is kept add up to all pushes. */
  @Test
  void aValueThatIsNotSentShouldBeSentLater() {
    TopK codec = new TopK(256, 8, Levels.MEANS);
    float[] error = new float[256];
    float[] push = normal(256);
    double[] sent = new double[256];
    for (int round = 0; round < 400; round++) {
      Sent s = encode(codec, error, round < 100 ? push : new float[256]);
      error = s.error();
      for (int i = 0; i < 256; i++) {
        sent[i] += s.values()[i];
      }
    }
    for (int i = 0; i < 256; i++) {
      assertThat(sent[i] + error[i]).isCloseTo(100.0 * push[i], within(0.01));
      assertThat(Math.abs(error[i])).isLessThan(2);
    }
  }

  @Test
  void keepingOneIn32ShouldCompress120Fold() {
    int n = 1 << 18;
    int bytes = encode(new TopK(4096, 128, Levels.MEANS), new float[n], normal(n)).bytes().length;
    assertThat(4.0 * n / bytes).isBetween(115.0, 125.0);
  }

  /** What a node of another release sends must stay readable. */
  @Test
  void theWireFormatShouldNotChange() {
    float[] x = new float[64];
    x[2] = 1;
    x[3] = -1;
    x[40] = 4;
    Sent sent = encode(new TopK(64, 3, Levels.SIGMA), new float[0], x);
    assertThat(sent.bytes()).hasSize(24);
    assertThat(Arrays.copyOf(sent.bytes(), 5)).containsExactly(3, 0, 0, 0, 3);
    // μ = 4/3, σ = 2.52: bins 2, 1 and 3; r = 3. Distances 2, 0 and 36 = 4·8 + 4.
    assertThat(Arrays.copyOfRange(sent.bytes(), 21, 24)).containsExactly(101, 4, 57);
  }

  @Test
  void whateverArrivesShouldBeDecodedOrRefused() {
    int refused = 0;
    for (int i = 0; i < 2000; i++) {
      byte[] bytes = encode(new TopK(64, 4, Levels.MEANS), new float[0], normal(200)).bytes();
      int changes = 1 + random.nextInt(3);
      for (int c = 0; c < changes; c++) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      MemorySegment from =
          arena
              .allocateFrom(ValueLayout.JAVA_BYTE, bytes)
              .asSlice(0, i % 4 == 0 ? random.nextInt(bytes.length) : bytes.length);
      try {
        TopK.decode(from, 64, Numbers.of(arena, new float[200]), 200);
      } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
        refused++;
      }
    }
    assertThat(refused).isBetween(100, 1999);
  }

  @Test
  void impossibleSharesShouldBeRefused() {
    assertThatThrownBy(() -> new TopK(64, 65, Levels.MEANS))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("most=65 of chunk=64 (expected 1 <= most <= chunk <= 4096)");
    assertThatThrownBy(() -> new TopK(64, 0, Levels.MEANS))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new TopK(8192, 1, Levels.MEANS))
        .isInstanceOf(IllegalArgumentException.class);
  }

  /** If the threshold search overflows, it takes millions of passes over each chunk. */
  @Test
  @Timeout(5)
  void valuesNearTheLargestFloatShouldNotSlowDownTheSearch() {
    float[] push = new float[24 * TopK.CHUNK];
    Arrays.fill(push, Float.MAX_VALUE);
    float[] sent = encode(new TopK(TopK.CHUNK, 1, Levels.MEANS), new float[0], push).values();
    assertThat(IntStream.range(0, sent.length).filter(i -> sent[i] != 0))
        .hasSize(24)
        .allMatch(i -> i % TopK.CHUNK == 0);
  }
}
