package org.estafette.algorithm.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.LocalSteps;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first of two equal machines is beside the server. Their step takes a second. */
final class LongRoundsTest {
  private final FakeWorker near = new FakeWorker(1);
  private final FakeWorker far = new FakeWorker(1);
  private Roster roster = roster(true);
  private Level level = new Level(1, 1);

  LongRoundsTest() {
    near.link().allowFollowing(true);
    near.link().record(new Transfer(Float.SIZE, 0.01));
    far.link().restart(true);
  }

  private static Roster roster(boolean longRounds) {
    return Scheduler.ofServer(
            Timing.DEADLINE,
            new LocalSteps.ByCost(1, 0.3),
            BatchSize.INDIVISIBLE,
            new OptimizerLimits(1, 8, longRounds),
            0.25)
        .roster();
  }

  /** Takes some rounds of a run of that length, on a line that needs so many steps for two bits. */
  private void exchange(long runSteps, double bulk) {
    for (int round = 0; round < 12; round++) {
      far.link().record(new Transfer(level.perParameter(), bulk * level.perParameter() / 2));
      roster.replan(List.of(near, far), 2 * runSteps, 0);
      level = levelOf(far);
    }
  }

  private Level levelOf(FakeWorker worker) {
    return Objects.requireNonNull(roster.link(worker)).level();
  }

  @ParameterizedTest
  @CsvSource({
    "2000, 0.3, 8, 8",
    "2000, 2.5, 4, 8",
    "2000, 5, 2, 8",
    "2000, 10, 2, 16",
    "12000, 60, 2, 32",
    "100, 0.3, 8, 4"
  })
  void aSlowerLineShouldGetFewerBitsAndThenSmallerFragments(
      long steps, double bulk, int bits, int fragments) {
    exchange(steps, bulk);

    assertThat(level).isEqualTo(new Level(bits, fragments));
    assertThat(roster.plan().fragments()).isEqualTo(fragments);
  }

  @Test
  void theWorkerBesideTheServerShouldTakeTheSameTurns() {
    exchange(2000, 5);

    assertThat(near.link().follows()).isTrue();
    assertThat(levelOf(near)).isEqualTo(level);
    assertThat(far.link().follows()).isFalse();
  }

  @Test
  void aWorkerWithoutTheMemoryShouldKeepItsWholePushes() {
    near.link().allowFollowing(false);

    exchange(2000, 5);

    assertThat(levelOf(near)).isEqualTo(Level.PLAIN);
    assertThat(level.isLong()).isTrue();
  }

  @Test
  void aLineThatBecomesFastShouldEndTheLongRounds() {
    exchange(2000, 5);
    exchange(2000, 0.01);

    assertThat(level).isEqualTo(new Level(8, 1));
    assertThat(roster.plan().fragments()).isOne();
    assertThat(near.link().follows()).isFalse();
  }

  @Test
  void aRunWithTooFewCyclesShouldKeepShortRounds() {
    exchange(500, 10);

    assertThat(level).isEqualTo(Level.QUARTER_BIT);
    assertThat(roster.review(far, 0)).isNull();
  }

  @ParameterizedTest
  @CsvSource({"60, 10, false", "2000, 200, true"})
  void aLineThatIsTooSlowShouldWaitAndBeTriedAgainOnlyInALongRun(
      long steps, double bulk, boolean tries) {
    exchange(steps, bulk);

    Wait wait = Objects.requireNonNull(roster.review(far, 0));
    assertThat(wait.reason()).contains("even in 2 bits", "a longer run would help");
    assertThat(wait.tries()).isEqualTo(tries);
    assertThat(roster.review(near, 0)).isNull();
  }

  @Test
  void aWorkerThatWaitsShouldReturnIfTheFastestIsOfNoUse() {
    exchange(60, 10);
    near.suspect = true;
    exchange(60, 10);

    assertThat(roster.review(far, 0)).isNull();
  }

  @Test
  void aFineTuneShouldNeitherTakeLongRoundsNorWaitForTheirSake() {
    roster = roster(false);

    exchange(60, 10);

    assertThat(level).isEqualTo(Level.QUARTER_BIT);
    assertThat(levelOf(near)).isEqualTo(Level.PLAIN);
    assertThat(roster.review(far, 0)).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "2000, 8, 1, true, 0.7, 1.3",
    "2000, 16, 1, true, 0.55, 1.15",
    "2000, 1, 8, false, 0.7, 1.3",
    "2000, 1, 8, true, 0, 1",
    "2000, 1, 2, false, 0, 1"
  })
  void momentumAndGainShouldFollowTheCyclesOfTheRun(
      double runSteps, int fragments, int steps, boolean late, double momentum, double gain) {
    RoundPlan plan =
        new RoundPlan(Timing.DEADLINE, steps, steps, 1, 10, runSteps, 4, 1, 0, fragments);

    LongRounds rule = LongRounds.of(plan, steps, late);

    assertThat(rule.momentum()).isCloseTo(momentum, within(1e-9));
    assertThat(rule.gain()).isCloseTo(gain, within(1e-9));
  }
}
