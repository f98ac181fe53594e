package org.estafette.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.Transfer;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultPlan;
import org.estafette.history.Violation;
import org.estafette.simulation.Link;
import org.estafette.simulation.MessageLoss;
import org.estafette.simulation.SimulationPlan;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The compressed all-reduce in the simulator, with and without faults. */
final class AllReduceTest {
  private final AllReduceRig rig = new AllReduceRig();

  /** A whole model takes 1.6 s over each link. */
  private static SimulationPlan network(int workers) {
    return SimulationPlan.of(workers, new Link(0.01, 1e-4));
  }

  private static FaultPlan fault(double at, Fault fault) {
    return new FaultPlan(0, List.of(new FaultPlan.Timed(at, fault)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 8, 13})
  void withoutCompressionARoundShouldGiveTheExactMean(int workers) {
    rig.bits = 32;
    rig.rounds = 3;
    rig.run(network(workers));
    assertThat(rig.error(workers)).isCloseTo(0.8 * 0.8 * 0.8, within(1e-6));
    assertThat(rig.distinctModels()).isOne();
  }

  @ParameterizedTest
  @CsvSource({"8, false, 0.01", "4, true, 0.05", "2, false, 0.15", "1, true, 0.4"})
  void compressedUpdatesShouldReachTheOptimumWithOneModel(
      double bits, boolean overlaps, double most) {
    rig.bits = bits;
    rig.overlaps = overlaps;
    rig.run(network(6));
    assertThat(rig.error(6)).isLessThan(most);
    assertThat(rig.distinctModels()).isOne();
    assertThat(rig.decisions).noneMatch(Decision.Refused.class::isInstance);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 7, 16})
  void eachWorkerShouldSendLessThanTwoCompressedModelsAndHoldNoneOfANeighbour(int workers) {
    rig.bits = 8;
    rig.rounds = 4;
    rig.run(network(workers));
    assertThat(rig.sentBytes.values())
        .hasSize(workers)
        .allMatch(bytes -> bytes < 2L * rig.rounds * AllReduceRig.LENGTH);
    assertThat(rig.mostLeased).isLessThanOrEqualTo(3L * workers + 2);
  }

  @Test
  void thePaddingAfterATensorShouldStayZero() {
    rig.padding = 5;
    rig.rounds = 3;
    rig.run(network(3));
    assertThat(rig.models).allMatch(x -> x.get(x.length() - 5) == 0 && x.get(x.length() - 6) != 0);
  }

  @Test
  void overlapShouldHideTheExchange() {
    rig.bits = 8;
    rig.overlaps = true;
    rig.rounds = 10;
    rig.run(network(4));
    assertThat(rig.seconds).isBetween(10.5, 11.0);
    assertThat(rig.roundsOf(3)).isEqualTo(10);
  }

  @Test
  void manyNewcomersShouldGetTheModelOfOneWorkerWithinTwoRounds() {
    rig.rounds = 12;
    rig.run(
        network(9)
            .joining(
                IntStream.range(1, 9).mapToObj(s -> new SimulationPlan.Join(3.5, s)).toList()));
    assertThat(rig.distinctModels()).isOne();
    assertThat(rig.models.getFirst().squaredNorm()).isLessThan(AllReduceRig.LENGTH);
    assertThat(rig.roundsOf(5)).isGreaterThanOrEqualTo(6);
  }

  @Test
  void theOthersShouldFindTheirOwnOptimumAfterADeath() {
    rig.bits = 8;
    rig.run(
        network(5).dying(1, List.of(new SimulationPlan.Death(4.9, 4, Double.POSITIVE_INFINITY))));
    assertThat(rig.error(4)).isLessThan(0.01);
    assertThat(rig.distinctModels()).isOne();
  }

  @Test
  void aWorkerWhoseStepsTakeTooLongShouldStillRelay() {
    rig.bits = 8;
    rig.lastStep = 10_000;
    rig.run(network(5));
    assertThat(rig.error(4)).isLessThan(0.02);
    assertThat(rig.distinctModels()).isOne();
    assertThat(rig.roundsOf(4)).isZero();
  }

  @Test
  void aLinkThatIsSlowerThanTheTimeoutShouldLeaveNoLastingError() {
    rig.bits = 8;
    rig.timeout = 0.05;
    rig.rounds = 60;
    rig.run(SimulationPlan.of(4, new Link(0.01, 1e-3)));
    assertThat(rig.error(4)).isLessThan(0.02);
    assertThat(rig.distinctModels()).isOne();
  }

  @Test
  void theCheckerShouldNoticeAMissedSumUntilItIsRepaired() {
    Fault cut = new Fault.Cut(PeerId.worker(0), PeerId.worker(1), 2);
    rig.rounds = 4;
    assertThat(rig.check(network(2).faulty(fault(2, cut))))
        .extracting(Violation::guarantee)
        .containsExactly(Violation.Guarantee.ONE_MODEL);
    AllReduceRig longer = new AllReduceRig();
    longer.rounds = 21;
    assertThat(longer.check(network(2).faulty(fault(2, cut)))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void randomFaultsShouldLeaveNoLastingError(long seed) {
    int workers = 3 + (int) (seed % 3);
    rig.bits = seed % 4 == 0 ? 1 : 8;
    rig.overlaps = seed % 2 == 0;
    rig.rounds = 50;
    rig.timeout = 2;
    FaultPlan faults = new RandomFaultPlans(workers, 15, 2, false, true).plan(seed);
    SimulationPlan network =
        network(workers)
            .losing(new MessageLoss(0, 0.05, seed))
            .dying(0.5, List.of())
            .faulty(PeerChaosCase.betweenWorkers(faults, workers));
    assertThat(rig.check(network)).isEmpty();
    assertThat(rig.error(workers)).isLessThan(rig.bits == 1 ? 0.4 : 0.02);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5})
  void aTinyModelShouldGetTheSameMeanFromWholeModels(int workers) {
    rig.length = 16;
    rig.rounds = 3;
    rig.run(network(workers));
    assertThat(rig.error(workers)).isCloseTo(0.8 * 0.8 * 0.8, within(1e-6));
  }

  @Test
  void fragmentsShouldTakeAQuarterOfTheBytesAndKeepOneModel() {
    AllReduceRig whole = new AllReduceRig();
    whole.bits = 1;
    whole.run(network(4));
    rig.bits = Transfer.FEWEST_BITS;
    rig.overlaps = true;
    rig.rate = 0.05;

    rig.run(network(4));

    assertThat(rig.sentBytes.get(0)).isLessThan(whole.sentBytes.get(0) / 3);
    assertThat(rig.error(4)).isLessThan(0.5);
    assertThat(rig.distinctModels()).isOne();
  }

  @Test
  void fragmentsShouldSurviveLostMessagesAndAJoin() {
    rig.bits = Transfer.FEWEST_BITS;
    rig.overlaps = true;
    rig.rate = 0.05;
    rig.rounds = 50;
    Fault cut = new Fault.Cut(PeerId.worker(0), PeerId.worker(1), 4);

    assertThat(
            rig.check(
                network(4).faulty(fault(2, cut)).joining(List.of(new SimulationPlan.Join(9.5, 3)))))
        .isEmpty();
    assertThat(rig.distinctModels()).isOne();
  }
}
