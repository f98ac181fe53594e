package org.estafette.algorithm.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.peer.ModelHolders.Counted;
import org.junit.jupiter.api.Test;

/** Three synchronous workers on a chain. Each sends its message number r in round r. */
final class ModelHoldersTest {
  private final ModelHolders holders = new ModelHolders();

  private void report(int slot, long round, Map<Integer, Long> averaged) {
    PeerId worker = PeerId.worker(slot);
    holders.averaged(
        new Decision.Mixed(
            worker, new RoundReport(1, 1, 1, 1, 0), round, averaged.size(), 0, 1, 0, 1),
        new RoundReceipt(0, round - 1, round, averaged, new byte[0], null, 1, false));
    holders.counted(new Counted(holders.add(worker), round, round - 1, 0, new Samples(0, 1, 1), 1));
  }

  private void train(int rounds) {
    List.of(0, 1, 2).forEach(slot -> holders.add(PeerId.worker(slot)));
    for (long round = 1; round <= rounds; round++) {
      report(0, round, Map.of(1, round));
      report(1, round, Map.of(0, round, 2, round));
      report(2, round, Map.of(1, round));
      holders.forgetSpread();
    }
  }

  private static List<String> names(List<Counted> rounds) {
    return rounds.stream().map(round -> round.by().id.slot() + ":" + round.round()).toList();
  }

  private List<String> lostWith(int slot) {
    holders.remove(PeerId.worker(slot));
    return names(holders.takeLost());
  }

  @Test
  void aRoundShouldBeLostOnlyWithTheLastWorkerThatHasIt() {
    train(20);

    assertThat(lostWith(0)).isEmpty();
    assertThat(holders.passedOn(PeerId.worker(1))).isFalse();
    assertThat(lostWith(1)).containsExactly("0:20");
  }

  @Test
  void roundsThatNobodyHasHeardShouldAllBeLost() {
    train(3);
    for (long round = 4; round < 40; round++) {
      report(0, round, Map.of());
      holders.forgetSpread();
    }

    assertThat(lostWith(0)).hasSize(36).startsWith("0:4");
  }

  @Test
  void aFalseClaimShouldVouchForOneRoundAtMost() {
    train(3);
    report(1, 4, Map.of(0, Long.MAX_VALUE));
    report(0, 4, Map.of());
    report(0, 5, Map.of());

    assertThat(lostWith(0)).containsExactly("0:5");
  }

  @Test
  void theMessagesOfAFormerStayShouldNotVouchForANewOne() {
    train(20);
    lostWith(0);
    for (long round = 21; round < 60; round++) {
      report(1, round, Map.of(2, round));
      report(2, round, Map.of(1, round));
      holders.forgetSpread();
    }
    report(0, 1, Map.of());

    assertThat(lostWith(0)).containsExactly("0:1");
  }

  @Test
  void aMeanShouldLackWhatOnlyTheWorkersHaveThatDidNotAnswer() {
    train(5);
    holders.beginMean();

    assertThat(names(holders.missingFrom(Map.of(PeerId.worker(2), 5L)))).containsExactly("0:5");
  }
}
