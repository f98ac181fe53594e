package org.estafette.bench.gpu;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class AgreementTest {
  @Test
  void nanInAnyResultShouldFailTheCase() {
    float[] one = {1};
    float[] nan = {Float.NaN};
    List<float[]> references = List.of(one, one);
    assertThat(Agreement.of("none", references, references, 0.1).holds()).isTrue();
    assertThat(Agreement.of("first", List.of(nan, one), references, 0.1).holds()).isFalse();
    assertThat(Agreement.of("last", List.of(one, nan), references, 0.1).holds()).isFalse();
  }
}
