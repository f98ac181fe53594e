package org.estafette.algorithm.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Link;
import org.estafette.algorithm.scheduler.LinkTimes;
import org.estafette.algorithm.scheduler.fixed.WholeStepRoster;
import org.estafette.algorithm.train.TrainOrder;
import org.junit.jupiter.api.Test;

class PeerPacesTest {
  private static final PeerId FAST = PeerId.worker(0);
  private static final PeerId SLOW = PeerId.worker(1);

  private final List<KnownPeer> members = List.of(member(FAST), member(SLOW));

  private static RoundReport report(int steps, double seconds) {
    return new RoundReport(steps, 10, seconds, 1, 0);
  }

  private static KnownPeer member(PeerId id) {
    return new KnownPeer(
        id,
        new RunCoordinator(BatchSize.INDIVISIBLE, 1, null).members(),
        new Link(new LinkTimes()));
  }

  private static PeerPaces bySpeed(LocalSteps schedule) {
    return new PeerPaces(WholeStepRoster.ofPeers(schedule), true, PeerPaces.Limits.NONE);
  }

  private Map<PeerId, RoundPace> finished(
      PeerPaces paces, PeerId worker, RoundReport report, int live, double at) {
    paces.finished(members.get(worker.slot()), report, 1, at);
    List<KnownPeer> heard = members.stream().limit(live).filter(m -> m.rounds > 0).toList();
    Map<PeerId, RoundPace> told = new HashMap<>();
    if (paces.isDue(heard, live, false)) {
      paces.change(heard, told::put);
    }
    return told;
  }

  @Test
  void fasterWorkersShouldTakeMoreStepsInTheSameTime() {
    PeerPaces paces = bySpeed(new LocalSteps.ByCost(2, 0.3));
    assertThat(finished(paces, FAST, report(1, 1), 2, 4)).as("one speed is unknown").isEmpty();
    Map<PeerId, RoundPace> told = finished(paces, SLOW, report(1, 4), 2, 4);
    // Together 5 steps; the model moves as far as by the fastest worker's 4.
    assertThat(told)
        .containsExactlyInAnyOrderEntriesOf(
            Map.of(FAST, new RoundPace(4, 2 * 4 / 5.0, 5 / 4.0), SLOW, new RoundPace(1, 1.6, 5)));
    assertThat(finished(paces, FAST, report(4, 4), 2, 8)).as("nothing has changed").isEmpty();
    paces.changeSoon();
    assertThat(finished(paces, FAST, report(4, 4), 1, 12)).containsOnlyKeys(FAST);
  }

  @Test
  void roundsShouldBeLongerWhenMessagesTakeLong() {
    PeerPaces paces = bySpeed(new LocalSteps.ByCost(2, 0.3));
    finished(paces, FAST, report(2, 2), 2, 3);
    finished(paces, SLOW, report(2, 2), 2, 3);
    finished(paces, FAST, report(2, 2), 2, 6);
    assertThat(finished(paces, SLOW, report(2, 2), 2, 6).get(SLOW))
        .as("1 s of 3 s is too much")
        .isEqualTo(new RoundPace(4, 1, 2));
  }

  @Test
  void equalStepsShouldBeThoseOfThePlan() {
    PeerPaces paces = bySpeed(new LocalSteps.Fixed(5));
    finished(paces, FAST, report(5, 1), 2, 30);
    assertThat(finished(paces, SLOW, report(5, 30), 2, 30))
        .containsEntry(FAST, new RoundPace(5, 1, 2))
        .containsEntry(SLOW, new RoundPace(5, 1, 2));
  }

  @Test
  void dataAndScheduleShouldContinueWhereTheyWereWhenThePaceChanges() {
    RoundOrders orders = new RoundOrders(new RoundPace(2, 1, 3));
    assertThat(orders.order(1, 5)).isEqualTo(new TrainOrder(2, 1, 10, 30, 3));
    orders.change(new RoundPace(4, 1.5, 2), 0);
    assertThat(orders.length()).as("of the round in progress").isEqualTo(1);
    assertThat(orders.order(1, 6)).isEqualTo(new TrainOrder(4, 1, 12, 36, 2));
    assertThat(orders.length()).isEqualTo(1.5);
    assertThat(orders.order(1, 8)).isEqualTo(new TrainOrder(4, 1, 20, 52, 2));
    orders.change(new RoundPace(1, 1, 2), 100);
    assertThat(orders.order(1, 9).scheduleStep())
        .as("a worker that joined late follows the run")
        .isCloseTo(100, within(1e-9));
  }
}
