package org.estafette.device.cuda;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ArenaFormatsTest {
  private final ArenaFormats formats = new ArenaFormats(100);
  private final List<String> converted = new ArrayList<>();

  private void ensure(long from, long to, int format) {
    formats.ensure(from, to, format, (f, t) -> converted.add(f + "…" + t));
  }

  @Test
  void newArenasShouldBeValidInBothFormats() {
    ensure(0, 100, ArenaFormats.FLOAT32);
    ensure(0, 100, ArenaFormats.BFLOAT16);
    assertThat(converted).isEmpty();
  }

  @Test
  void elementsShouldBeConvertedOnce() {
    formats.wrote(10, 30, ArenaFormats.FLOAT32);
    ensure(0, 100, ArenaFormats.BFLOAT16);
    ensure(0, 100, ArenaFormats.BFLOAT16);
    assertThat(converted).containsExactly("10…30");
    ensure(0, 100, ArenaFormats.FLOAT32);
    assertThat(converted).hasSize(1);
  }

  @Test
  void adjacentRangesShouldBeConvertedTogether() {
    formats.wrote(10, 20, ArenaFormats.FLOAT32);
    formats.wrote(20, 40, ArenaFormats.FLOAT32);
    formats.wrote(50, 60, ArenaFormats.FLOAT32);
    ensure(15, 55, ArenaFormats.BFLOAT16);
    assertThat(converted).containsExactly("15…40", "50…55");
  }

  @Test
  void writingOneFormatShouldInvalidateTheOther() {
    formats.wrote(0, 100, ArenaFormats.BFLOAT16);
    ensure(0, 100, ArenaFormats.FLOAT32);
    formats.wrote(0, 50, ArenaFormats.FLOAT32);
    ensure(0, 100, ArenaFormats.BFLOAT16);
    assertThat(converted).containsExactly("0…100", "0…50");
  }

  @Test
  void operandsOfChangingLengthsShouldLeaveFewRanges() {
    for (int end = 1; end < 90; end++) {
      formats.wrote(0, end, ArenaFormats.BFLOAT16);
    }
    assertThat(formats.ranges()).isEqualTo(2);
  }

  /** Compares with a model that stores the valid formats per element. */
  @Test
  void randomRangesShouldMatchTheModel() {
    for (long seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      ArenaFormats f = new ArenaFormats(64);
      int[] model = new int[64];
      java.util.Arrays.fill(model, 3);
      for (int i = 0; i < 40; i++) {
        int from = random.nextInt(65);
        int to = from + random.nextInt(65 - from);
        int format = 1 + random.nextInt(3);
        if (random.nextBoolean()) {
          f.wrote(from, to, format);
          java.util.Arrays.fill(model, from, to, format);
        } else {
          int wanted = 1 + random.nextInt(2);
          boolean[] done = new boolean[64];
          f.ensure(
              from,
              to,
              wanted,
              (a, b) -> {
                for (long k = a; k < b; k++) {
                  done[(int) k] = true;
                }
              });
          for (int k = 0; k < 64; k++) {
            boolean lacking = k >= from && k < to && (model[k] & wanted) == 0;
            assertThat(done[k]).as("seed=%d step=%d element=%d", seed, i, k).isEqualTo(lacking);
            model[k] |= k >= from && k < to ? wanted : 0;
          }
        }
      }
    }
  }
}
