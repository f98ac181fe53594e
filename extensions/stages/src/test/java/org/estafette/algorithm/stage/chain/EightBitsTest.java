package org.estafette.algorithm.stage.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.lang.foreign.MemorySegment;
import java.util.Random;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EightBitsTest {
  private static Float32Vector thereAndBack(Float32Vector numbers) {
    MemorySegment bytes = MemorySegment.ofArray(new byte[(int) EightBits.bytes(numbers.length())]);
    Float32Vector back = Float32Vector.allocate(numbers.length());
    EightBits.pack(numbers, bytes);
    EightBits.unpack(bytes, back);
    return back;
  }

  @ParameterizedTest
  @ValueSource(doubles = {1e-30, 1e-9, 1, 1e30})
  void aHugeChannelCoarsensOnlyItsOwnBlock(double size) {
    Random random = new Random(8);
    Float32Vector numbers = Float32Vector.allocate(32 * 20 + 5);
    for (int i = 0; i < numbers.length(); i++) {
      numbers.set(i, size * random.nextDouble(-1, 1));
    }
    numbers.set(7, -1000 * size);

    Float32Vector back = thereAndBack(numbers);

    for (int i = 0; i < numbers.length(); i++) {
      assertThat(back.get(i)).isCloseTo(numbers.get(i), within(size * (i < 32 ? 1000 : 1) / 250));
    }
  }

  @Test
  void zerosStayAndInfinityIsNotHidden() {
    Float32Vector numbers = Float32Vector.allocate(96);
    numbers.set(40, Double.NEGATIVE_INFINITY);
    numbers.set(70, Double.NaN);

    Float32Vector back = thereAndBack(numbers);

    assertThat(back.get(0)).isZero();
    assertThat(back.get(40)).isNaN();
    assertThat(back.get(70)).isNaN();
    assertThat(EightBits.bytes(96)).isEqualTo(3 * 34);
  }
}
