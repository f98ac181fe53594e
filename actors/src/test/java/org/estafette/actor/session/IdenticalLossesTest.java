package org.estafette.actor.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.estafette.notice.Notices;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdenticalLossesTest {
  private final List<String> warnings = new ArrayList<>();
  private final IdenticalLosses losses = new IdenticalLosses(Notices.asLines(warnings::add));

  @Test
  void shouldWarnOnceOfFirstRoundsWithTheSameLoss() {
    List.of("a", "b", "c").forEach(worker -> losses.round(worker, 2.3456));
    assertThat(warnings).singleElement().asString().contains("a and b report identical losses");
  }

  @Test
  void shouldNotWarnIfLaterRoundsAgreeByChance() {
    losses.round("a", 2.3456);
    losses.round("b", 2.3457);
    losses.round("b", 2.3456);
    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(doubles = {Double.NaN, 0, 1, 2.3125, 0.693147, 2.3025851})
  void shouldNotWarnOfALossThatOtherBatchesGiveToo(double loss) {
    List.of("a", "b").forEach(worker -> losses.round(worker, loss));
    assertThat(warnings).isEmpty();
  }
}
