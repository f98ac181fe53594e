package org.estafette.algorithm.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.List;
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
  private static final OptimizerLimits OPTIMIZER = new OptimizerLimits(1, 8, false);
  private static final BatchSize BATCH = new BatchSize(8, 1);

  private final FakeWorker fastest = new FakeWorker(1);

  static Stream<Named<Roster>> rosters() {
    Scheduler server = Scheduler.ofServer(Timing.SYNCHRONOUS, SCHEDULE, BATCH, OPTIMIZER, 0.25);
    return Stream.of(Named.of("server", server.roster()), Named.of("peers", ofPeers(2)));
  }

  private static Roster ofPeers(int places) {
    return Scheduler.ofPeers(SCHEDULE, BATCH, OPTIMIZER, places).roster();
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
  void aGraphShouldTakeOnlyTheFastest() {
    assertThat(reason(ofPeers(1), new FakeWorker(2))).contains("takes only the 1 fastest");
  }
}
