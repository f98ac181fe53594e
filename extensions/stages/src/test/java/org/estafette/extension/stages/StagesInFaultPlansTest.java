package org.estafette.extension.stages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.Stream;
import org.estafette.algorithm.PeerId;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultKind;
import org.estafette.fault.PartKind;
import org.estafette.training.config.faultplan.FaultFormat;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class StagesInFaultPlansTest {
  private static final PeerId W1 = PeerId.worker(1);
  private static final PartKind STAGE = new StagesInFaultPlans().kind();

  static Stream<Fault> oneOfEachKind() {
    return Stream.of(
        new Fault.Kill(W1, Double.POSITIVE_INFINITY),
        new Fault.Freeze(W1, 3),
        new Fault.Slow(W1, 2.5, 3));
  }

  @ParameterizedTest
  @MethodSource("oneOfEachKind")
  void shouldReadWhatItWrites(Fault ofWorker) {
    Fault fault = new Fault.OfPart(STAGE, 2, ofWorker);
    assertThat(FaultFormat.render(fault)).contains("\"stage\":2");
    assertThat(FaultFormat.parse(FaultFormat.render(fault))).isEqualTo(fault);
    assertThat(FaultKind.text(fault)).startsWith("stage 2 of worker-1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{kind=kill, who=server, stage=0} | who = server | no stages",
        "{kind=kill, who=worker-0, stage=-1} | stage = -1 | whole number, 0",
        "{kind=lose, stage=0, probability=1, seconds=1} | fault.stage | did you",
      })
  void shouldSayWhatIsWrongWhereAndWhatWasExpected(String fault, String where, String expected) {
    assertThatThrownBy(() -> FaultFormat.parse(fault))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(where)
        .hasMessageContaining(expected);
  }
}
