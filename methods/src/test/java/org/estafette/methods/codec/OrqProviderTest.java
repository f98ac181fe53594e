package org.estafette.methods.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.lang.foreign.MemorySegment;
import java.util.Map;
import java.util.Random;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.PushCodec;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.junit.jupiter.api.Test;

class OrqProviderTest {
  private static final Layout LAYOUT = Layout.of("x", 3000);

  private static PushCodec codec(int levels) {
    OrqProvider provider = new OrqProvider();
    OptionValues values =
        OptionValues.of(provider.methodInfo().options(), Map.of("orq-levels", levels));
    return provider.create(new CodecProvider.Request(LAYOUT, 1, values));
  }

  @Test
  void roundingShouldBeUnbiased() {
    Random random = new Random(1);
    Float32Vector x = Float32Vector.allocate(LAYOUT.length());
    for (int i = 0; i < 3000; i++) {
      x.set(i, random.nextGaussian());
    }
    PushCodec codec = codec(5);
    MemorySegment bytes = Float32Vector.allocate(LAYOUT.length()).segment();
    Float32Vector mean = Float32Vector.allocate(LAYOUT.length());
    int rounds = 400;
    for (int round = 0; round < rounds; round++) {
      Float32Vector push = Float32Vector.allocate(LAYOUT.length());
      push.copyFrom(x);
      assertThat(codec.encode(push, round, bytes)).isEqualTo(codec.maxBytes());
      mean.axpy(1.0 / rounds, push);
    }
    mean.axpy(-1, x);
    // The variance of a push is 0.37 per element; for a mean, divide by the number of rounds.
    assertThat(mean.squaredNorm() / 3000).isCloseTo(0.37 / rounds, within(0.1 / rounds));
  }

  @Test
  void otherNumbersOfLevelsShouldBeRefused() {
    assertThatThrownBy(() -> codec(4))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("orq-levels=4 (expected 3, 5 or 9)");
  }
}
