package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.estafette.algorithm.guard.Clipping;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.testing.ServerRig;
import org.junit.jupiter.api.Test;

/** A private run closes a round even if it has sampled no worker. */
class RoundWeightsTest {
  private final ServerPlan plan =
      ServerRig.bySteps(10, new LocalSteps.Fixed(1))
          .with(new GuardPlan(20, 8, 3, new Clipping(2, 5), 2, 4, 2, false, null));
  private final Policies policies = Policies.synchronous(plan, RoundTerms.mean(1, 1), null);
  private final RoundWeights weights =
      new RoundWeights(
          plan,
          new WeighedWorkers(policies.workers(), policies.budget(), policies.weighting()),
          Averaging.UNIFORM,
          _ -> 1);

  @Test
  void anEmptyRoundShouldHaveNoWeights() {
    assertThat(weights.of(List.of())).isEmpty();
  }

  @Test
  void anEmptyRoundShouldHaveNothingToClip() {
    assertThat(weights.clipping(List.of())).isEmpty();
  }
}
