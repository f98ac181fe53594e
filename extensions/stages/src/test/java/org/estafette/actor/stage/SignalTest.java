package org.estafette.actor.stage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class SignalTest {
  private static final LayerRange RANGE = new LayerRange(0, 3);

  static Stream<Signal> signals() {
    return Stream.of(
        new Signal.Load(
            new ChainPlan(7, List.of(new ChainPlan.Member(4, RANGE, false)), 8, 16, 2), true),
        new Signal.Release(),
        new Signal.Report(7, RANGE, 99, Signal.Activity.COMPUTING, 0.5, false),
        new Signal.Report(7, RANGE, 99, Signal.Activity.HANGING, 0.5, false),
        new Signal.Report(Signal.NO_CHAIN, null, 0, Signal.Activity.WAITING, Double.NaN, true));
  }

  @ParameterizedTest
  @MethodSource("signals")
  void shouldReadWhatItWritesAndRefuseAnyPartOfIt(Signal signal) {
    assertThat(Signal.of(signal.packet())).isEqualTo(signal);
    assertThat(ChainPlan.idOf(signal.packet())).isEmpty();
    byte[] head = signal.packet().head();
    for (int length = 0; length < head.length; length++) {
      Packet cut = Packet.of(Arrays.copyOf(head, length));
      assertThatIllegalArgumentException().isThrownBy(() -> Signal.of(cut));
    }
  }

  @Test
  void shouldKeepAHostsReasonToOneShortLine() {
    Signal sent = new Signal.Broken(7, "a\n\033[2J" + "€".repeat(5000));
    assertThat(((Signal.Broken) Signal.of(sent.packet())).why())
        .startsWith("a [2J€")
        .hasSizeLessThan(401);
  }
}
