package org.estafette.training.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.estafette.training.record.Metric.ProgressPoint;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.Staleness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CurveThinningTest {
  private static final int SPIKE = 7_001;
  private static final int BEST = 5_000;

  private static final List<ProgressPoint> CURVE =
      IntStream.range(0, 10_000)
          .mapToObj(i ->
              TestMetrics.progress(
                  i,
                  10L * i,
                  i,
                  i == SPIKE ? 9 : 2 + 1.0 / (1 + i),
                  i % 10 != 0 ? null : (Double) (i == BEST ? 1.0 : 3.0),
                  null,
                  10,
                  i,
                  1,
                  Pushes.NONE,
                  Staleness.NONE))
          .toList();

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5, 6, 7, 10, 11, 400, 9_999})
  void shouldKeepBothEndsWithinAnyLimit(int atMost) {
    List<ProgressPoint> kept = CurveThinning.of(CURVE, atMost);

    assertThat(kept)
        .hasSizeLessThanOrEqualTo(atMost)
        .startsWith(CURVE.getFirst())
        .endsWith(CURVE.getLast());
    assertThat(kept.stream().map(ProgressPoint::tokens)).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void shouldKeepASpikeAndTheBestAndTheLastValidation() {
    assertThat(CurveThinning.of(CURVE, 50))
        .contains(CURVE.get(SPIKE), CURVE.get(BEST), CURVE.get(9_990));
  }
}
