package org.estafette.algorithm.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.LocalSteps;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Four equal machines, whose step takes a second, exchange in the bits that were planned last. */
final class LinkTest {
  private final FakeWorker worker = new FakeWorker(1);
  private final List<FakeWorker> workers = Collections.nCopies(4, worker);
  private final Roster roster =
      Scheduler.ofServer(
              Timing.SYNCHRONOUS,
              new LocalSteps.ByCost(1, 0.3),
              BatchSize.INDIVISIBLE,
              new OptimizerLimits(1, 8, false),
              0.25)
          .roster();

  private long steps = 1000;
  private double bits = 1;

  LinkTest() {
    worker.link().restart(true);
  }

  /** The plan after some rounds over a link on which float32 takes {@code cost} seconds. */
  private LinkPlan after(int rounds, double cost, double latency) {
    for (int round = 0; round < rounds; round++) {
      worker.link().record(new Transfer(bits, latency + cost * bits / Float.SIZE));
      roster.replan(workers, workers.size() * steps, 0);
      bits = Objects.requireNonNull(roster.link(worker)).level().perParameter();
    }
    return Objects.requireNonNull(roster.link(worker));
  }

  @ParameterizedTest
  @CsvSource({
    "0.01, 8, false, 1",
    "0.5, 8, false, 1",
    "2, 8, true, 1",
    "5, 4, true, 1",
    "10, 2, true, 1",
    "44, 1, true, 2",
    "240, 0.25, true, 2",
    "1500, 0.25, true, 12"
  })
  void aSlowerLinkShouldGetFewerBitsAndRoundsThatHideIt(
      double cost, double expected, boolean overlaps, int round) {
    LinkPlan plan = after(6, cost, 0);
    assertThat(plan.level().perParameter()).isEqualTo(expected);
    assertThat(plan.overlaps()).isEqualTo(overlaps);
    assertThat(roster.plan().steps()).isEqualTo(round);
  }

  @Test
  void latencyAloneShouldCauseOverlapButNotFewerBits() {
    LinkPlan plan = after(6, 0.01, 1);
    assertThat(plan.level().perParameter()).isEqualTo(8);
    assertThat(plan.overlaps()).isTrue();
  }

  @Test
  void aLinkThatChangesShouldBeFollowedInBothDirections() {
    assertThat(after(20, 0.01, 0.02).level().perParameter()).isEqualTo(8);
    assertThat(after(4, 240, 0.02).level().perParameter()).isEqualTo(0.25);
    LinkPlan again = after(8, 0.01, 0.02);
    assertThat(again.level().perParameter()).isEqualTo(8);
    assertThat(again.overlaps()).isFalse();
  }

  @Test
  void oneSlowExchangeShouldChangeNothing() {
    after(6, 0.01, 0);
    assertThat(after(1, 240, 0).level().perParameter()).isEqualTo(8);
  }

  @Test
  void aShortRunShouldStillHaveSeveralRounds() {
    steps = 80;
    after(6, 2400, 0);
    assertThat(roster.plan().steps()).isEqualTo(10);
  }

  @Test
  void impossibleTimesShouldBeIgnored() {
    worker.link().record(new Transfer(0, 1));
    worker.link().record(new Transfer(2, Double.NaN));
    roster.replan(workers, 1000, 0);
    assertThat(roster.link(worker)).isNull();
  }

  @Test
  void aLineThatLetsSmallBurstsThroughShouldRarelyGetLargeOnes() {
    int large = 0;
    for (int round = 0; round < 300; round++) {
      large += bits < 1 ? 0 : 1;
      after(1, bits < 1 ? 30 : 240, 0);
    }

    assertThat(large).isLessThanOrEqualTo(5);
    assertThat(after(12, 0.01, 0).level().perParameter())
        .as("once the line is really faster")
        .isEqualTo(8);
  }
}
