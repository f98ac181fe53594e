package org.estafette.training.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.peer.PeerMailbox;
import org.estafette.history.HistoryListener;
import org.estafette.history.PeerHistoryChecker;
import org.estafette.history.Violation;
import org.estafette.history.Violation.Guarantee;
import org.estafette.memory.Lease;
import org.estafette.platform.Folders;
import org.estafette.training.history.CombinedHistory;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulated runs write histories to files, which the checker of real runs reads. */
final class SimulatedHistoryTest {
  private static final String FAULTS =
      """
      faults.list = [
        { kind = duplicate, probability = 0.3, at = 0, seconds = 40 }
        { kind = lose, probability = 0.2, at = 5, seconds = 10 }
        { kind = reorder, probability = 0.3, most = 9, at = 0, seconds = 40 }
        { kind = kill, who = worker-1, at = 12, downtime = 6 }
      ]
      """;

  @TempDir Path dir;

  private List<Metric> run(boolean recorded, String settings) throws IOException {
    String[] pairs =
        Stream.of(
                ("workers.count=4 tokens=6400 evaluation.batches=1 evaluation.sample=0"
                        + " simulation.latency=300ms "
                        + settings)
                    .split(" ", -1))
            .flatMap(s -> Stream.of(s.split("=", 2)))
            .toArray(String[]::new);
    List<Metric> metrics = new ArrayList<>();
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir), pairs);
        SimulatedHistory history = recorded ? new SimulatedHistory(parts, dir) : null;
        SimulatedRun run =
            new SimulatedRun(
                parts,
                new RunMonitor(parts.config().tokens(), metrics::add),
                null,
                history == null ? HistoryListener.NONE : history)) {
      run.start();
      run.run(() -> false, _ -> {});
      assertThat(run.finished()).isTrue();
      run.validate();
    }
    return metrics;
  }

  private CombinedHistory.Verdict check() throws IOException {
    return CombinedHistory.read(List.of(dir)).check();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "strategy=async",
        "strategy=gossip mailbox=org.estafette.training.simulation.WitnessMailbox",
        "strategy=relay relay.form=model relay.trees=double topology.kind=binary-tree",
        "strategy=gossip gossip.overlap=true simulation.parameters=100000000",
        "strategy=gossip gossip.asynchronous=true workers.speeds=[1,0.2,1,0.5]",
      })
  void aRunWithFaultsShouldKeepTheGuaranteesAndBeTheSameWithoutAHistory(String settings)
      throws IOException {
    String faulty =
        settings
            + " faults.enabled=true faults.plan="
            + Files.writeString(dir.resolve("faults.conf"), FAULTS);
    assertThat(run(true, faulty)).isEqualTo(run(false, faulty));
    CombinedHistory.Verdict v = check();
    assertThat(v.violations()).isEmpty();
    assertThat(List.of(v.applied(), v.refused(), v.lost())).allMatch(count -> count > 0);
    assertThat(List.of(v.inferred(), v.killed())).containsOnly(0);
    assertThat(v.peers() == null).isEqualTo(settings.equals("strategy=async"));
  }

  @Test
  void synchronousRoundsShouldKeepTheGuaranteesToo() throws IOException {
    run(true, "strategy=sync simulation.deaths=[{at=12,slot=1,downtime=6}]");
    assertThat(check().violations()).isEmpty();
    assertThat(check().applied()).isPositive();
  }

  /** Changes a vector that it shares with the sender's other neighbours. */
  public static final class Halving implements PeerMailbox {
    public Halving(QueueOptions options) {}

    @Override
    public void receive(Arrival update, Peers run) {
      if (update.sender().equals(run.self())) {
        run.apply(update, 1);
        return;
      }
      try (Lease model = run.take(update)) {
        model.vector().scale(0.5);
        run.model().scale(0.5);
        run.model().axpy(1, model.vector());
      }
    }

    @Override
    public void passOn(Peers run) {
      run.pass(run.neighbours().to(), run.model(), 1);
    }
  }

  @Test
  void aUsersMailboxThatAltersTheMessagesOfOthersShouldBeDetected() throws IOException {
    run(true, "strategy=gossip mailbox=\"" + Halving.class.getName() + "\"");
    assertThat(check().violations())
        .extracting(Violation::guarantee)
        .containsOnly(Guarantee.UNALTERED);
  }

  @Test
  void aRunThatLosesAllItsWorkersShouldRecordItsReturnToAMean() throws IOException {
    run(
        true,
        "strategy=gossip workers.count=2 history.vectors=true"
            + " simulation.deaths=[{at=22,slot=0,downtime=5},{at=23,slot=1,downtime=5}]");
    CombinedHistory.Verdict v = check();
    assertThat(v.violations()).isEmpty();
    PeerHistoryChecker.Counts peers = requireNonNull(v.peers());
    assertThat(peers.rounds().returns()).isEqualTo(1);
    assertThat(peers.graphs()).isGreaterThan(1);
    assertThat(Files.readString(Folders.list(dir.resolve("history")).getFirst()))
        .contains("\"vector\":\"");
  }
}
