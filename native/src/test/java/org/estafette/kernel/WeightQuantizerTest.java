package org.estafette.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class WeightQuantizerTest {
  /** Two blocks whose extremes differ in sign. In the first, Q8_0 has to round halves. */
  private static float[] weights() {
    float[] x = new float[64];
    for (int i = 0; i < x.length; i++) {
      x[i] = (i * 37 % 101 - 60) / (i < 32 ? 8f : -8f);
    }
    x[0] = 15.875f;
    x[1] = 0.0625f;
    x[2] = -0.0625f;
    return x;
  }

  private static byte[] blocks(WeightQuantizer quantizer, float[] weights) {
    byte[] blocks = new byte[(int) quantizer.bytes(weights.length)];
    quantizer.quantize(weights, MemorySegment.ofArray(blocks));
    return blocks;
  }

  private static float[] restored(WeightQuantizer quantizer, float[] weights) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment blocks = arena.allocateFrom(ValueLayout.JAVA_BYTE, blocks(quantizer, weights));
      MemorySegment restored = arena.allocate(ValueLayout.JAVA_FLOAT, weights.length);
      WeightKernels.widen(
          WeightFormat.valueOf(quantizer.name()),
          blocks.address(),
          restored.address(),
          weights.length);
      return restored.toArray(ValueLayout.JAVA_FLOAT);
    }
  }

  /** The expected bytes are from {@code gguf.quants.quantize} of Python's gguf 0.19. */
  @Test
  void blocksShouldBeThoseOfGgml() {
    assertThat(HexFormat.of().formatHex(blocks(WeightQuantizer.Q8_0, weights())))
        .isEqualTo(
            "00307f01ffcef318d8fd22e207c7ec11d1f61bdb0025e50acaef14d4f91ede0328e8"
                + "4f2be4701fce5a09b844f37f2edd6918c75302b13dec7827d66312c04dfcab37e672");
    assertThat(HexFormat.of().formatHex(blocks(WeightQuantizer.Q4_0, weights())))
        .isEqualTo("f0bf60a8886ba976bb9876ba886ca9875ba940bb8ad1469b0267bd2479c0358ad156ac13");
  }

  @Test
  void weightsShouldComeBackWithinHalfAStep() {
    assertThat(restored(WeightQuantizer.Q8_0, weights()))
        .containsExactly(weights(), within(0.063f));
    assertThat(restored(WeightQuantizer.Q4_0, weights())).containsExactly(weights(), within(1f));
  }

  @Test
  void zerosAndTinyWeightsShouldComeBackAsZeros() {
    float[] tiny = new float[64];
    tiny[40] = 1e-40f;
    for (WeightQuantizer quantizer : WeightQuantizer.values()) {
      assertThat(restored(quantizer, tiny)).containsExactly(new float[64], within(1e-45f));
    }
  }

  @Test
  void aPartialBlockShouldBeRefused() {
    assertThatThrownBy(() -> WeightQuantizer.Q8_0.bytes(48))
        .hasMessage("weights=48 (expected a multiple of 32)");
  }
}
