package org.estafette.algorithm.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AutoProviderTest {
  private static final Layout LAYOUT = Layout.builder().add("x", 256, 256).build();

  /**
   * @param pushSteps the steps that pass while an uncompressed push travels
   */
  @ParameterizedTest
  @CsvSource({
    "0.04, 1, false, none",
    "0.15, 1, false, 8-bit",
    "0.15, 1, true, none",
    "0.6, 1, false, 2-bit",
    "4, 1, false, 1-bit",
    "4, 1, true, 2-bit",
    "8, 1, false, 1-bit",
    "8, 1, true, 1-bit",
    "8, 50, true, 8-bit",
    "200, 4, true, fragments"
  })
  void itShouldTakeTheMildestCodecThatTheLinkCarries(
      double pushSteps, int steps, boolean overlaps, String codec) {
    assertThat(chosen(pushSteps, steps, overlaps, null)).isEqualTo(codec);
  }

  @ParameterizedTest
  @CsvSource({
    "120, 8, 1, 8-bit",
    "120, 4, 1, 4-bit",
    "1, 1, 1, 1-bit",
    "1, 1, 4, fragments",
    "0.04, 2, 1, none",
    "0.04, 1, 4, none",
    "0.04, 2, 8, fragments"
  })
  void itShouldSendWhatTheServerAsksForOnASlowLinkOrInLongRounds(
      double pushSteps, int bits, int fragments, String codec) {
    assertThat(chosen(pushSteps, 1, false, new Level(bits, fragments))).isEqualTo(codec);
  }

  private static String chosen(double pushSteps, int steps, boolean overlaps, Level level) {
    CodecProvider auto = new AutoProvider();
    OptionValues values = OptionValues.of(auto.methodInfo().options(), Map.of());
    PushEncoder encoder =
        PushEncoder.of(auto, new CodecProvider.Request(LAYOUT, 1, values)).orElseThrow();
    encoder.link(Float.BYTES * LAYOUT.length() / pushSteps);
    encoder.round(1, new PushFormat(level, 1), steps, true);
    encoder.step(1, overlaps);
    try (EncodedVector push =
        new EncodedVector(Lease.unpooled(Float32Vector.allocate(LAYOUT.length())))) {
      EncodedVector.Payload sent = encoder.encode(push, 0, 0, 1);
      return sent == null ? "none" : sent.encoding().codec();
    }
  }
}
