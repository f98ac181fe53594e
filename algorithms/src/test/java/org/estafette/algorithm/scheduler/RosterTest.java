package org.estafette.algorithm.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.LocalSteps;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A run of 1,000 steps of a second, with synchronous rounds at a server or among peers. */
final class RosterTest {
  private static final LocalSteps SCHEDULE = new LocalSteps.ByCost(1, 0.3);
  private static final OptimizerLimits OPTIMIZER = new OptimizerLimits(1, 8);
  private static final BatchSize BATCH = new BatchSize(8, 1);

  /** With the fewest bits, an exchange puts 1,000 bytes on a line. */
  private static final long PARAMETERS = 16_000;

  private final FakeWorker fastest = new FakeWorker(1);

  static Stream<Named<Roster>> rosters() {
    Scheduler server = Scheduler.ofServer(Timing.SYNCHRONOUS, SCHEDULE, BATCH, OPTIMIZER, 0.25);
    return Stream.of(Named.of("server", server.roster()), Named.of("peers", ofPeers(2)));
  }

  private static Roster ofPeers(int places) {
    return Scheduler.ofPeers(SCHEDULE, BATCH, OPTIMIZER, PARAMETERS, OptionalInt.empty(), places)
        .roster();
  }

  /** Plans for the fastest worker and this one, and carries out the decision on this one. */
  private String reason(Roster roster, FakeWorker worker) {
    roster.replan(List.of(fastest, worker), 1000, 100);
    worker.wait = roster.review(worker, 100);
    return worker.wait == null ? "takes part" : worker.wait.reason();
  }

  private static Offer next(Roster roster, FakeWorker worker) {
    return roster.next(worker, roster.plan().seconds(), () -> fail("a round of its own"));
  }

  @ParameterizedTest
  @MethodSource("rosters")
  void aSlowerWorkerShouldGetThePartOfABatchThatFits(Roster roster) {
    FakeWorker slower = new FakeWorker(4);

    assertThat(reason(roster, slower)).isEqualTo("takes part");
    assertThat(next(roster, slower))
        .isEqualTo(new Offer(new Work(1, 0.25), true, "what fits into the common round"));
  }

  @ParameterizedTest
  @MethodSource("rosters")
  void aWorkerThatIsTooSlowShouldWaitUntilItIsClearlyFastEnough(Roster roster) {
    FakeWorker slow = new FakeWorker(80);
    assertThat(reason(roster, slow)).startsWith("its step takes 10.0 times as long");
    assertThat(next(roster, slow).reason()).startsWith("a trial");

    slow.steps().set(9.6);
    assertThat(reason(roster, new FakeWorker(9.6))).isEqualTo("takes part");
    assertThat(reason(roster, slow)).contains("1.2 times as long", "expected at most 1.0");

    slow.steps().set(8);
    assertThat(reason(roster, slow)).isEqualTo("takes part");
  }

  @Test
  void aRoundThatStaysOutShouldShowThatItsWorkerIsSlow() {
    Roster roster = rosters().toList().getFirst().getPayload();

    assertThat(reason(roster, new FakeWorker(1).begins(99))).isEqualTo("takes part");
    assertThat(reason(roster, new FakeWorker(1).begins(10)))
        .startsWith("its round is not back after 90 s");
  }

  @Test
  void aPeerShouldWaitForItsLineUntilThatIsTwiceAsFastAsNeeded() {
    Roster roster = ofPeers(2);
    FakeWorker far = new FakeWorker(1.5);

    far.link().times.probed(100);
    assertThat(reason(roster, far))
        .startsWith("an exchange over its line takes as long as 10 steps");
    far.link().times.probed(200);
    assertThat(reason(roster, far)).contains("5 steps", "expected at most 2");
    far.link().times.probed(400);
    assertThat(reason(roster, far)).contains("3 steps", "expected at most 2");
    far.link().times.probed(500);
    assertThat(reason(roster, far)).isEqualTo("takes part");
  }

  @Test
  void exchangesShouldCorrectProbesThatPromiseTooMuch() {
    Roster roster = ofPeers(2);
    FakeWorker far = new FakeWorker(1.5);
    fastest.link().times.probed(1e6);
    far.link().times.probed(1000);

    List<String> reasons = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      roster.exchanged(List.of(fastest, far), 0, new Transfer(1, 80));
      reasons.add(reason(roster, far));
    }

    assertThat(reasons.subList(0, 2)).as("these carry whole models").containsOnly("takes part");
    assertThat(reasons.getLast()).contains("20 steps");
  }

  @Test
  void theFastestPeerShouldTrainAloneIfOnlyItsLineIsSlow() {
    fastest.link().times.probed(10);

    assertThat(reason(ofPeers(2), new FakeWorker(2))).startsWith("the fastest worker's line");
  }

  @Test
  void aGraphShouldTakeOnlyTheFastest() {
    assertThat(reason(ofPeers(1), new FakeWorker(2))).contains("takes only the 1 fastest");
  }
}
