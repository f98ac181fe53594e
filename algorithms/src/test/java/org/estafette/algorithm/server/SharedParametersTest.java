package org.estafette.algorithm.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.testing.ServerRig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server that passes on x itself, and copies it only to write while somebody reads. */
class SharedParametersTest {
  private static ServerRig rig(boolean shared, boolean synchronous, double compensation) {
    ServerPlan plan =
        ServerRig.plan(
            1000,
            new StalenessPolicy.Constant(),
            compensation,
            new LocalSteps.Fixed(10),
            GraceWindow.NONE);
    FlatVector x = Float64Vector.zeros(ServerRig.DIMENSION);
    LinearOuter outer = new LinearOuter(new Rules.Nesterov(1, 0.5), x.length(), Precision.FLOAT64);
    Server server =
        synchronous
            ? ParameterServer.synchronous(plan, x, outer, RoundTerms.mean(2, 30))
            : new ParameterServer(plan, x, outer);
    if (shared) {
      server.shareParameters();
    }
    return new ServerRig(server).start(2);
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "false, 0.3", "true, 0"})
  void sharingShouldChangeNoValue(boolean synchronous, double compensation) {
    try (ServerRig copying = rig(false, synchronous, compensation);
        ServerRig sharing = rig(true, synchronous, compensation)) {
      for (int i = 0; i < 6; i++) {
        copying.give(copying.push(i % 2, 2 + i / 2, 0.1 * (i + 1)));
        sharing.give(sharing.push(i % 2, 2 + i / 2, 0.1 * (i + 1)));
        assertThat(sharing.parameters()).isEqualTo(copying.parameters());
      }
      assertThat(sharing.parameters()).doesNotContain(0);
    }
  }

  @Test
  void shouldWriteInPlaceUnlessSomebodyReads() {
    try (ServerRig rig = rig(true, false, 0)) {
      FlatVector first = rig.server.parameters();
      PseudoGradient one = rig.push(0, 2, 1);
      PseudoGradient two = rig.push(1, 2, 1);
      rig.effects.close(); // The answers have been sent.
      rig.give(one);
      rig.effects.close();
      assertThat(rig.server.parameters()).isSameAs(first);
      double[] before = rig.parameters();
      try (Lease reader = requireNonNull(rig.server.lend(first))) {
        rig.give(two);
        assertThat(ServerRig.numbers(reader.vector())).isEqualTo(before);
        assertThat(rig.parameters()).isNotEqualTo(before);
      }
    }
  }

  @Test
  void shouldLendNothingThatItWouldChange() {
    try (ServerRig copying = rig(false, false, 0);
        ServerRig sharing = rig(true, false, 0)) {
      assertThat(copying.server.lend(copying.server.parameters())).isNull();
      assertThat(
              sharing.server.lend(requireNonNull(sharing.server.state().vectors().get("momentum"))))
          .isNull();
    }
  }
}
