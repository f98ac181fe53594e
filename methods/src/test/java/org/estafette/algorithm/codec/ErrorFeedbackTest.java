package org.estafette.algorithm.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ErrorFeedbackTest {
  private static final Layout LAYOUT = Layout.builder().add("x", 100, 50).build();

  @ParameterizedTest
  @ValueSource(strings = {"top-k", "1-bit", "fragments", "power", "auto"})
  void theErrorShouldBeFlushedPeriodically(String name) {
    CodecProvider provider = Methods.of(CodecProvider.class).get(name);
    OptionValues values = OptionValues.of(provider.methodInfo().options(), Map.of());
    PushEncoder encoder =
        PushEncoder.of(
                provider,
                new CodecProvider.Request(LAYOUT, 1, values)
                    .with(provider.feedback() == FeedbackUse.NEEDED)
                    .flushing(3))
            .orElseThrow();
    encoder.link(1);
    Random random = new Random(5);
    Float32Vector all = Float32Vector.allocate(LAYOUT.length());
    for (int round = 1; round <= 6; round++) {
      Float32Vector push = Float32Vector.allocate(LAYOUT.length());
      for (int i = 0; i < 5000; i++) {
        push.set(i, random.nextGaussian());
      }
      all.axpy(1, push);
      encoder.round(round, 1);
      EncodedVector travelling = new EncodedVector(Lease.unpooled(push));
      EncodedVector.Payload kept = Objects.requireNonNull(encoder.encode(travelling, 0, 0, round));
      assertThat(encoder.decode(kept).segment().mismatch(push.segment())).isEqualTo(-1);
      boolean whole = kept.encoding().equals(new Encoding("8-bit", 1));
      encoder.applied(new SentPush(0, 0, round, kept, null));
      travelling.close();
      all.axpy(-1, push);
      assertThat(whole).isEqualTo(round % 3 == 0);
      // The error is that of 8 bits, or most of the sum.
      assertThat(all.squaredNorm() / 5000).isBetween(whole ? 0 : 0.1, whole ? 0.01 : 10);
    }
  }
}
