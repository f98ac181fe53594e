package org.estafette.training.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.training.record.Metric;
import org.estafette.training.record.ShareText;
import org.estafette.training.record.WorkerMachine;
import org.estafette.training.record.summary.AnswerShares;
import org.estafette.training.record.summary.Staleness;
import org.junit.jupiter.api.Test;

final class ShareTrackerTest {
  private final List<String> notes = new ArrayList<>();
  private final RunMonitor monitor =
      new RunMonitor(
          1_000_000,
          metric -> {
            if (metric instanceof Metric.RunEvent e) {
              notes.add(e.text());
            }
          });
  private String whySecondWaits = "";
  private int now;

  private void join(String... hosts) {
    monitor.reportRewards(16, List::of);
    for (int slot = 0; slot < hosts.length; slot++) {
      monitor
          .machines()
          .registered(PeerId.worker(slot), new WorkerMachine(hosts[slot], null, null, null, false));
      monitor.decided(now, new Decision.Joined(PeerId.worker(slot), 1));
      assign(slot, 1);
    }
  }

  private Header assign(int slot, int steps) {
    Assignment round = new Assignment(now, new TrainOrder(steps, 0, 0, 0, 1), "", null, null);
    monitor.decided(now, new Decision.Assigned(PeerId.worker(slot), round, 0));
    return new Header(1, PeerId.worker(slot), 1, now, 1, 0, now);
  }

  /** Ten rounds of a second, of which each worker computes for three quarters. */
  private void train(int... steps) {
    for (int round = 0; round < 10; round++) {
      now++;
      for (int slot = 0; slot < steps.length; slot++) {
        RoundReport report = new RoundReport(steps[slot], 10, 0.75, 0, 0);
        monitor.decided(
            now, new Decision.Applied(assign(slot, steps[slot]), report, slot, 1, now, false));
      }
      monitor.reviewMachines(now, id -> id.slot() == 1 ? whySecondWaits : "");
    }
  }

  private AnswerShares total() {
    return Objects.requireNonNull(monitor.answerShares());
  }

  @Test
  void shouldAddUpTheWorkersOfAHostAndCountWaitingAsNoGain() {
    join("desktop", "mini", "desktop");
    train(2, 3, 3);

    String lines =
        """
        desktop  63 % of the answers now
        mini     38 %
        together about 1.2 times as many answers per second as desktop alone\
        """;
    assertThat(notes).singleElement().asString().endsWith(lines);
    assertThat(ShareText.lines(total(), "the answers now")).isEqualTo(lines);
  }

  @Test
  void shouldAnnounceEachChangeOfARoleOnce() {
    join("a", "b");
    train(3, 1);
    whySecondWaits = "slow";
    train(3);
    monitor.decided(now, new Decision.Quarantined(PeerId.worker(1), 3, Refusal.NOT_FINITE, ""));
    train(3);
    monitor.failedToJoin("c", "no memory");
    train(3);

    assertThat(notes)
        .extracting(note -> note.lines().toList().getLast())
        .containsExactly(
            "together about 1.0 times as many answers per second as a alone",
                "b   0 %; waits: slow",
            "b   0 %; quarantined: not_finite", "c   0 %; failed: no memory");
  }

  @Test
  void shouldCountADroppedRoundOnceAndKeepTheRolesAtTheEnd() {
    join("a", "b");
    train(3, 1);
    Header push = assign(1, 2);
    for (Refusal why : List.of(Refusal.DUPLICATE, Refusal.TOO_STALE, Refusal.ROUND_OVER)) {
      monitor.decided(now, new Decision.Refused(push, why, ""));
    }
    monitor.decided(now, new Decision.Left(PeerId.worker(1), 1, 3));
    monitor.decided(now, new Decision.Finished(20, 40, 200));
    monitor.decided(now, new Decision.Left(PeerId.worker(0), 1, 0));

    assertThat(total().machines())
        .containsExactly(
            new AnswerShares.Machine("a", "trains", "", 480, 0.75, Staleness.NONE, Map.of()),
            new AnswerShares.Machine(
                "b",
                "left",
                "",
                160,
                0.25,
                new Staleness(1, 1),
                Map.of("too_stale", 32L, "lost", 48L)));
  }
}
