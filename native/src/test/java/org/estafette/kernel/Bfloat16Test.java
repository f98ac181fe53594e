package org.estafette.kernel;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Bfloat16Test {
  private final Arena arena = Arena.ofConfined();

  @AfterEach
  void free() {
    arena.close();
  }

  @ParameterizedTest
  @CsvSource({
    "3f807fff, 3f80", "3f808000, 3f80", "3f808001, 3f81", "3f818000, 3f82", "bf818000, bf82",
    "80000000, 8000", "7f7fffff, 7f80", "ff800000, ff80", "7f800001, 7fc0", "ffffffff, 7fc0"
  })
  void roundingShouldGoToTheNearestEvenAndKeepNanInVectorsAndTheirRest(String given, String half) {
    int n = 35;
    int[] bits = new int[n];
    Arrays.fill(bits, Integer.parseUnsignedInt(given, 16));
    long from = arena.allocateFrom(JAVA_INT, bits).address();
    MemorySegment narrow = arena.allocate(ValueLayout.JAVA_SHORT, n);
    MemorySegment wide = arena.allocate(JAVA_INT, n);

    WeightKernels.toBfloat16(WeightFormat.FLOAT32, from, narrow.address(), n);
    Bfloat16.round(from, wide.address(), n);

    int expected = Integer.parseInt(half, 16);
    assertThat(narrow.toArray(ValueLayout.JAVA_SHORT)).containsOnly((short) expected);
    assertThat(wide.toArray(JAVA_INT)).containsOnly(expected << 16);
  }
}
