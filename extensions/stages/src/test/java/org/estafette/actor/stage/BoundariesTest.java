package org.estafette.actor.stage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.stage.chain.LayerPlacement.Chain;
import org.estafette.algorithm.stage.chain.LayerPlacement.Host;
import org.estafette.algorithm.stage.chain.LayerPlacement.Share;
import org.estafette.training.feature.stages.Boundaries;
import org.estafette.training.feature.stages.StagesSection.Activations;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BoundariesTest {
  /** A stage computes 1,000 tokens a second, of 1,088 bytes in 8 bits and 4,096 in float32. */
  @ParameterizedTest
  @CsvSource({
    "AUTO, 1e9, 1e9, false, false",
    "AUTO, 1e9, 1e7, false, true",
    "AUTO, 1e7, 2e7, true, false",
    "FLOAT32, 1e3, 1e3, false, false",
    "EIGHT_BIT, 1e9, 1e9, true, true",
  })
  void shouldUseEightBitsOnlyWhereALinkWouldHoldTheChainUp(
      Activations wanted, double first, double second, boolean onFirst, boolean onSecond) {
    List<Share> shares =
        IntStream.range(0, 3)
            .mapToObj(s ->
                new Share(
                    new Host(s + 1, 1, 1, null), new LayerRange(s, s + 1), false, 1, 1e-3, false))
            .toList();
    LinkTable links = new LinkTable();
    links.measured(1, 2, first);
    links.measured(3, 2, second);
    links.measured(2, 3, 1e10); // The slower direction counts.
    assertThat(Boundaries.members(new Chain(shares, 0), wanted, 1088, links::between))
        .extracting(ChainPlan.Member::eightBits)
        .containsExactly(onFirst, onSecond, false);
  }
}
