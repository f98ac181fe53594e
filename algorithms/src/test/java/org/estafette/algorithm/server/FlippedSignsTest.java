package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.util.List;
import java.util.SplittableRandom;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.testing.ServerRig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With rewards, a worker that flips its signs is told from honest ones by many noisy pushes. */
class FlippedSignsTest {
  private static final int DIMENSION = 1024;
  private static final int FLIPPED = 1;

  /** Gives two honest gradients a cosine of 0.02. */
  private static final double SIGNAL = 0.14;

  private final SplittableRandom random = new SplittableRandom(1);
  private final ServerRig rig =
      new ServerRig(
          new ParameterServer(
              TwoWorkers.plan(100_000, true)
                  .with(GuardPlan.STANDARD.withRewards(new GuardPlan.Rewards(8, false))),
              Float64Vector.zeros(DIMENSION),
              new LinearOuter(new Rules.Sgd(1e-6), DIMENSION, Precision.FLOAT64)),
          VectorPool.unbounded("test", Precision.FLOAT64, DIMENSION));
  private double[][] momentum = {};
  private long sequence = 1;

  @AfterEach
  void close() {
    rig.close();
  }

  private void start(int workers) {
    rig.start(workers);
    momentum = new double[workers][DIMENSION];
  }

  private void train(int rounds, double signal, double beta, int sign) {
    for (int round = 0; round < rounds; round++) {
      sequence++;
      for (int slot = 0; slot < momentum.length; slot++) {
        PseudoGradient push = rig.push(slot, sequence, 0);
        for (int i = 0; i < DIMENSION; i++) {
          momentum[slot][i] = beta * momentum[slot][i] + signal + random.nextGaussian();
          push.delta().vector().set(i, (slot == FLIPPED ? sign : 1) * momentum[slot][i]);
        }
        rig.give(push);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void aMajorityShouldKeepItInQuarantineUntilItIsRepaired(int workers) {
    start(workers);
    train(100, SIGNAL, 0.4, -1);
    assertThat(rig.effects.decisions(Decision.Quarantined.class))
        .extracting(q -> q.worker().slot(), Decision.Quarantined::reason)
        .containsExactly(tuple(FLIPPED, Refusal.WRONG_DIRECTION));
    rig.server.admit(PeerId.worker(FLIPPED), false, false); // Registering again repairs nothing.
    train(10, SIGNAL, 0.4, -1);
    assertThat(rig.effects.decisions(Decision.Released.class)).isEmpty();
    train(40, SIGNAL, 0.4, 1);
    assertThat(rig.effects.decisions(Decision.Released.class)).hasSize(1);
  }

  @Test
  void twoWorkersShouldOnlyBeMarkedWhileTheyDisagree() {
    start(2);
    train(60, SIGNAL, 0.4, -1);
    train(60, SIGNAL, 0.4, 1);
    assertThat(rig.effects.decisions(Decision.Outlier.class))
        .extracting(Decision.Outlier::marked)
        .containsExactly(true, true, false, false);
    assertThat(rig.effects.decisions(Decision.Refused.class)).isEmpty();
  }

  @Test
  void theCoordinatorsWorkerShouldOutweighAndThenOutvoteAPartner() {
    rig.server.startedByCoordinator(PeerId.worker(0));
    start(2);
    train(100, SIGNAL, 0.4, -1);
    assertThat(rig.effects.decisions(Decision.Quarantined.class))
        .extracting(q -> q.worker().slot())
        .containsExactly(FLIPPED);
    List<Double> weights =
        rig.effects.decisions(Decision.Applied.class).stream()
            .filter(push -> push.header().sender().slot() == FLIPPED)
            .map(Decision.Applied::weight)
            .toList();
    assertThat(weights.getLast()).isLessThan(0.01 * weights.getFirst());
    assertThat(rig.effects.decisions(Decision.Outlier.class)).isEmpty();
  }

  @Test
  void replacingOneOfTwoWorkersShouldClearBoth() {
    start(2);
    train(60, SIGNAL, 0.4, -1);
    rig.server.admit(PeerId.worker(FLIPPED), false, false);
    train(4, SIGNAL, 0.4, 1);
    assertThat(rig.effects.decisions(Decision.Outlier.class))
        .extracting(Decision.Outlier::marked)
        .containsExactly(true, true, false, false);
  }

  @Test
  void ownDataMayPointElsewhere() {
    rig.server.admit(PeerId.worker(FLIPPED), true, false);
    start(4);
    train(100, SIGNAL, 0.4, -1);
    assertThat(rig.effects.decisions(Decision.Refused.class)).isEmpty();
  }

  @Test
  void noiseWithMomentumShouldRaiseNoAlarm() {
    start(2);
    train(1000, 0, 0.9, 1);
    assertThat(rig.effects.decisions(Decision.Outlier.class)).isEmpty();
  }
}
