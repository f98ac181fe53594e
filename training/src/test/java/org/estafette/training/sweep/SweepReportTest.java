package org.estafette.training.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SweepReportTest {
  @Test
  void cellsShouldHoldNoFormulaButKeepNegativeNumbers() {
    assertThat(SweepReport.line(List.of("=1+1", "-0.5", "-1.0E-5", "a;@b")))
        .isEqualTo("'=1+1,-0.5,-1.0E-5,\"a;@b\"\n");
  }
}
