package org.estafette.training.reward;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Sampled answers would reveal what the privacy settings protect. */
final class PrivateRewardsTest extends RewardRuns {

  @Test
  void aNodeOfAPrivateRunShouldSendNothing() throws IOException {
    Run node =
        new Run(
            JOINED,
            BARE,
            "my.py:number",
            "strategy",
            "sync",
            "privacy.secure-aggregation",
            "true",
            "workers.count",
            "3");
    List<SampledGroup> sent = new ArrayList<>();
    var _ = node.rewards.connect(0, sent::add);
    assertThat(node.marks("3")).containsOnly(3);
    assertThat(sent).isEmpty();
  }
}
