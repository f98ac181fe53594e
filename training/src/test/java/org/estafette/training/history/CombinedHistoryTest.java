package org.estafette.training.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.data.StepNumbers;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.channel.SendOutcome;
import org.estafette.history.AssignedSteps;
import org.estafette.history.HistoryChecker;
import org.estafette.history.HistoryEvent;
import org.estafette.history.PushId;
import org.estafette.history.Violation;
import org.estafette.history.Violation.Guarantee;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Lease;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Histories of several processes that are killed, torn, tampered with, or intact. */
class CombinedHistoryTest {
  private static final RoundReport REPORT = new RoundReport(1, 1, 1, 0, 0);

  @TempDir Path dir;

  private HistoryRecorder process(String who) throws IOException {
    return new HistoryRecorder(dir.resolve("history"), who, 7, true, false);
  }

  private static AssignedSteps byEpochs() {
    return new AssignedSteps(true, 4);
  }

  private static PseudoGradient push(int slot, long sequence) {
    Float64Vector delta = Float64Vector.of(slot, sequence);
    return new PseudoGradient(header(slot, sequence, 1), Lease.unpooled(delta), REPORT);
  }

  private static Header header(int slot, long sequence, long generation) {
    return new Header(7, PeerId.worker(slot), 1, sequence, generation, 0, sequence);
  }

  private static void applies(HistoryRecorder server, PseudoGradient push, long version) {
    server.received(1, push);
    server.turn();
    server.decided(1, applied(push.header(), version));
  }

  private static Decision applied(Header h, long version) {
    return new Decision.Applied(h, REPORT, 0, 1, version, false);
  }

  private CombinedHistory.Verdict check() throws IOException {
    return CombinedHistory.read(List.of(dir)).check();
  }

  private List<Guarantee> broken() throws IOException {
    return check().violations().stream().map(Violation::guarantee).distinct().toList();
  }

  private Path file(String who) throws IOException {
    try (Stream<Path> files = Files.list(dir.resolve("history"))) {
      return files
          .filter(f -> f.getFileName().toString().startsWith(who))
          .findFirst()
          .orElseThrow();
    }
  }

  /** A process that is killed leaves no last line. */
  private void killed(String who) throws IOException {
    List<String> lines = new ArrayList<>(Files.readAllLines(file(who)));
    assertThat(lines.removeLast()).contains("\"end\"");
    Files.writeString(file(who), String.join("\n", lines) + "\n");
  }

  @Test
  void sendersAndServerShouldBeJoinedByPushId() throws IOException {
    try (HistoryRecorder server = process("run");
        HistoryRecorder one = process("one");
        HistoryRecorder two = process("two")) {
      server.serving(0, 1, 0, byEpochs());
      one.sent(900, push(0, 1)); // Clocks differ.
      two.sent(-5, push(1, 1));
      applies(server, push(1, 1), 1);
      applies(server, push(0, 1), 2);
      one.sent(901, push(0, 2));
      one.notSent(901, push(0, 2).header(), "the link ended");
      two.sent(0, push(1, 2));
      server.received(2, push(1, 2));
      server.decided(2, new Decision.Refused(push(1, 2).header(), Refusal.TOO_STALE, ""));
      server.serverGone(3);
    }
    CombinedHistory.Verdict v = check();
    assertThat(v.violations()).isEmpty();
    assertThat(v).extracting("pushes", "applied", "refused", "lost").containsExactly(4, 2, 1, 1);
    assertThat(v.inFlight()).isZero();
  }

  @Test
  void aPushWhoseLinkBrokeShouldBeLostOnlyIfItDidNotArrive() throws IOException {
    try (HistoryRecorder server = process("run");
        HistoryRecorder one = process("one")) {
      server.serving(0, 1, 0, byEpochs());
      one.sent(1, push(0, 1));
      one.notSent(1, push(0, 1).header(), SendOutcome.PEER_LOST.sentence());
      applies(server, push(0, 1), 1);
      for (int copy = 0; copy < 2; copy++) {
        one.sent(2, push(0, 2));
        one.notSent(2, push(0, 2).header(), SendOutcome.PEER_LOST.sentence());
      }
      applies(server, push(0, 2), 2); // Only one of the two copies.
      server.serverGone(3);
    }
    CombinedHistory.Verdict v = check();
    assertThat(v.violations()).isEmpty();
    assertThat(v).extracting("pushes", "applied", "lost", "inFlight").containsExactly(2, 2, 1, 0);
  }

  @Test
  void aPushThatWasNeverQueuedShouldNotArrive() throws IOException {
    try (HistoryRecorder server = process("run");
        HistoryRecorder one = process("one")) {
      server.serving(0, 1, 0, byEpochs());
      one.sent(1, push(0, 1));
      one.notSent(1, push(0, 1).header(), SendOutcome.QUEUE_FULL.sentence());
      applies(server, push(0, 1), 1);
      server.serverGone(3);
    }
    assertThat(broken()).containsExactly(Guarantee.ACCOUNTED_FOR);
  }

  @Test
  void aSenderThatWasKilledMayLackItsLastLines() throws IOException {
    try (HistoryRecorder server = process("run");
        HistoryRecorder one = process("one")) {
      server.serving(0, 1, 0, byEpochs());
      one.sent(0, push(0, 1));
      applies(server, push(0, 1), 1);
      applies(server, push(0, 2), 2); // Its file does not have it.
      server.serverGone(3);
    }
    assertThat(broken()).containsExactly(Guarantee.APPLIED_ONLY_WHAT_CAME, Guarantee.ACCOUNTED_FOR);
    killed("one");
    CombinedHistory.Verdict v = check();
    assertThat(v.violations()).isEmpty();
    assertThat(v.inferred()).isEqualTo(1);
    assertThat(v.killed()).isEqualTo(1);
  }

  @Test
  void aPushShouldCountAsMissingOnceANewerOneHasArrived() throws IOException {
    try (HistoryRecorder server = process("run");
        HistoryRecorder one = process("one")) {
      server.serving(0, 1, 0, byEpochs());
      for (int i = 1; i <= 3; i++) {
        one.sent(i, push(0, i));
      }
      applies(server, push(0, 1), 1);
      applies(server, push(0, 3), 2);
      one.sent(4, push(0, 4)); // Still in flight at the end.
      server.serverGone(3);
    }
    CombinedHistory.Verdict v = check();
    assertThat(v.violations())
        .singleElement()
        .satisfies(x -> {
          assertThat(x.guarantee()).isEqualTo(Guarantee.ACCOUNTED_FOR);
          assertThat(x.detail()).contains("worker-0.1#2");
        });
    assertThat(v.inFlight()).isEqualTo(1);
  }

  @Test
  void aServerThatWasKilledShouldBeFollowedByTheNextGeneration() throws IOException {
    try (HistoryRecorder first = process("first");
        HistoryRecorder second = process("second");
        HistoryRecorder one = process("one")) {
      for (int i = 1; i <= 3; i++) {
        one.sent(i, push(0, i));
      }
      first.serving(0, 1, 0, byEpochs());
      applies(first, push(0, 1), 1);
      applies(first, push(0, 2), 2);
      first.received(3, push(0, 3)); // And then it is killed.
      second.serving(0, 2, 1, byEpochs());
      one.sent(4, push(0, 3)); // Asked again.
      second.received(1, push(0, 3));
      second.decided(1, applied(header(0, 3, 2), 2));
      second.serverGone(9);
    }
    List<String> lines = new ArrayList<>(Files.readAllLines(file("first")));
    lines.removeLast();
    lines.removeLast(); // Only a process that was not killed records undecided pushes.
    Files.writeString(file("first"), String.join("\n", lines) + "\n");
    CombinedHistory.Verdict v = check();
    assertThat(v.violations()).isEmpty();
    assertThat(v.servers()).isEqualTo(2);
    assertThat(v.lost()).isEqualTo(1);
  }

  @Test
  void violationsShouldBeNoticed() throws IOException {
    try (HistoryRecorder server = process("run");
        HistoryRecorder one = process("one")) {
      server.serving(0, 1, 0, byEpochs());
      one.sent(0, push(0, 1));
      applies(server, push(0, 1), 1);
      server.decided(1, applied(push(0, 1).header(), 3));
      server.serverGone(2);
    }
    assertThat(broken())
        .containsExactly(
            Guarantee.APPLIED_AT_MOST_ONCE, Guarantee.VERSIONS_INCREASE, Guarantee.ACCOUNTED_FOR);
  }

  @Test
  void aTornLastLineShouldBeLeftOut() throws IOException {
    aWholeHistory();
    killed("one");
    Files.writeString(file("one"), Files.readString(file("one")) + "{\"at\":3,\"fact\":\"se");
    CombinedHistory.Verdict v = check();
    assertThat(v.violations()).isEmpty();
    assertThat(v.torn()).isEqualTo(1);
  }

  @Test
  void aModifiedHistoryShouldBeRejected() throws IOException {
    aWholeHistory();
    Path file = file("run");
    String whole = Files.readString(file);
    Files.writeString(file, whole.replaceFirst("\"version\":2", "\"version\":3"));
    assertThatThrownBy(this::check)
        .isInstanceOf(DamagedHistoryException.class)
        .hasMessageContaining("line 6")
        .hasMessageContaining("changed");
    List<String> lines = new ArrayList<>(whole.lines().toList());
    lines.remove(4);
    Files.writeString(file, String.join("\n", lines) + "\n");
    assertThatThrownBy(this::check).isInstanceOf(DamagedHistoryException.class);
    Files.writeString(file, whole.replaceFirst("\\{\"at\"", "?"));
    assertThatThrownBy(this::check).hasMessageContaining("not JSON");
    Files.writeString(file, whole);
    assertThat(check().violations()).isEmpty();
  }

  private void aWholeHistory() throws IOException {
    try (HistoryRecorder server = process("run");
        HistoryRecorder one = process("one")) {
      server.serving(0, 1, 0, byEpochs());
      one.sent(0, push(0, 1));
      one.sent(1, push(0, 2));
      applies(server, push(0, 1), 1);
      applies(server, push(0, 2), 2);
      server.serverGone(2);
    }
  }

  @Test
  void aFolderWithoutAHistoryShouldBeAnError() throws IOException {
    Files.createDirectories(dir.resolve("history"));
    assertThatThrownBy(this::check).hasMessageContaining("history.record");
  }

  private static void trains(HistoryRecorder server, long step, long generation, long version) {
    trains(server, new TrainOrder(1, 0, step, 0, 1), generation, version);
  }

  /** Trains one step on so many samples, of which a whole step has four. */
  private static void trainsPart(HistoryRecorder server, long first, int samples, long version) {
    TrainOrder order = new TrainOrder(1, 0, StepNumbers.beginningAt(first, 4), 0, 1);
    trains(server, order.withShare(samples / 4.0), 1, version);
  }

  private static void trains(
      HistoryRecorder server, TrainOrder order, long generation, long version) {
    Header h = header(0, 10 * generation + version, generation);
    Assignment round = new Assignment(h.round(), order, "", null, null);
    server.decided(1, new Decision.Assigned(h.sender(), round, version - 1));
    applies(server, new PseudoGradient(h, Lease.unpooled(Float64Vector.of(1)), REPORT), version);
  }

  @ParameterizedTest
  @CsvSource({"6, 2, 0, false", "7, 2, 1, false", "5, 1, 0, true"})
  void aGapOrARepeatOfOneSampleShouldShow(long first, long trained, long open, boolean repeats)
      throws IOException {
    try (HistoryRecorder server = process("run")) {
      server.serving(0, 1, 0, byEpochs());
      trainsPart(server, 2, 4, 1);
      trainsPart(server, 0, 2, 2);
      trainsPart(server, first, 2, 3);
    }
    assertThat(check().steps()).isEqualTo(new HistoryChecker.StepCount(trained, open));
    assertThat(broken()).isEqualTo(repeats ? List.of(Guarantee.EACH_STEP_ONCE) : List.of());
  }

  @ParameterizedTest
  @CsvSource({"8, false", "7, true"})
  void theStepsOfAnEarlierReleaseShouldCountAsWhole(long first, boolean repeats)
      throws IOException {
    HistoryEvent old =
        EventFormat.read(
            EventFormat.JSON.readTree(
                """
                {"at": 1, "fact": "applied", "run": 7, "slot": 0, "life": 1, "push": 1, "epoch": 1,
                 "version": 1, "weight": 1, "turn": 1, "first_step": 0, "steps": 2}
                """));
    HistoryEvent.Steps steps = new HistoryEvent.Steps(StepNumbers.beginningAt(first, 4), 4, 3, 4);
    List<HistoryEvent> events =
        List.of(old, new HistoryEvent.Applied(2, new PushId(7, 0, 1, 2), 1, 2, 1, 2, steps));
    assertThat(HistoryChecker.steps(List.of(old)).trained()).isEqualTo(2);
    assertThat(HistoryChecker.steps(events))
        .isEqualTo(new HistoryChecker.StepCount(repeats ? 4 : 5, 0));
    assertThat(
            HistoryChecker.check(events, true, List.of()).stream()
                .anyMatch(v -> v.guarantee() == Guarantee.EACH_STEP_ONCE))
        .isEqualTo(repeats);
  }

  @Test
  void onlyARestartShouldAllowAStepToBeTrainedAgain() throws IOException {
    try (HistoryRecorder server = process("run")) {
      server.serving(0, 1, 0, byEpochs());
      trains(server, 0, 1, 1);
      trains(server, 3, 1, 2);
      server.serverGone(1);
      server.serving(1, 2, 1, byEpochs());
      trains(server, 3, 2, 2);
    }
    assertThat(broken()).isEmpty();
    assertThat(check().steps()).isEqualTo(new HistoryChecker.StepCount(2, 2));
    try (HistoryRecorder server = process("resumed")) {
      server.serving(2, 3, 2, byEpochs());
      trains(server, 0, 3, 3);
    }
    assertThat(broken()).containsExactly(Guarantee.EACH_STEP_ONCE);
  }

  @Test
  void aDuplicateMayDieWithItsSender() throws IOException {
    try (HistoryRecorder server = process("run");
        HistoryRecorder one = process("one")) {
      server.serving(0, 1, 0, byEpochs());
      one.sent(1, push(0, 1));
      one.duplicated(1, header(0, 1, 1));
      one.sent(2, push(0, 2));
      applies(server, push(0, 1), 1);
      applies(server, push(0, 2), 2);
      server.serverGone(3);
    }
    assertThat(broken()).containsExactly(Guarantee.ACCOUNTED_FOR);
    killed("one");
    assertThat(broken()).isEmpty();
  }
}
