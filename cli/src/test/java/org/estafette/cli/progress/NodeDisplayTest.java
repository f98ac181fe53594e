package org.estafette.cli.progress;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import org.estafette.actor.worker.WorkerListener.Phase;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.notice.LiveLine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeDisplayTest {
  private static final String CLEAR = "\r\u001b[2K";

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(bytes, true, UTF_8);
  private long nanos;
  private NodeDisplay display = new NodeDisplay(out, null, false, Detail.USUAL, () -> nanos);

  private void inTerminal(int columns) {
    display =
        new NodeDisplay(
            out, new LiveLine(out, () -> columns, () -> nanos), false, Detail.USUAL, () -> nanos);
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nanos += 1_000_000_000;
      display.tick();
    }
  }

  /** What a terminal would show. */
  private List<String> screen() {
    return List.of(bytes.toString(UTF_8).replaceAll("[^\n]*\r\u001b\\[2K", "").split("\n", -1));
  }

  @Test
  void aCoordinatorShouldNotSteerTheTerminal() {
    display.joined("a", "tour\u001b]0;title\u0007", PeerId.worker(2), "TLS");
    assertThat(bytes.toString(UTF_8)).contains("tour").doesNotContain("\u001b", "\u0007");
  }

  @Test
  void shouldSayOnceWhyTheRunDoesNotUseIt() {
    display.unused(PeerId.worker(2), "it is slow");
    display.unused(PeerId.worker(2), "it is still slow");
    assertThat(bytes.toString(UTF_8))
        .containsOnlyOnce("unused")
        .contains("the run goes on without worker-2, because it is slow");
  }

  private void trainOneRound() {
    display.joined("a", "tour", PeerId.worker(2), "TLS");
    display.phase("a", Phase.TRAINING);
    pass(4);
    display.trained(20, 4000, 2.5, true);
    display.exchanged(1_500_000, 3_000_000);
    display.phase("a", Phase.AWAITING_SERVER);
  }

  @Test
  void shouldKeepTheLastLossUntilALongRoundTellsOne() {
    trainOneRound();
    display.phase("a", Phase.TRAINING);
    display.trained(5, 1000, Double.NaN, false);
    pass(1);
    display.trained(5, 1000, 2.25, false);
    pass(5);

    assertThat(screen().get(1)).contains("steps 25  loss 2.5000");
    assertThat(screen().get(2)).contains("steps 30  loss 2.2500");
  }

  @ParameterizedTest
  @EnumSource(Detail.class)
  void shouldNameMethodsAndStalenessOnlyIfVerbose(Detail detail) {
    display = new NodeDisplay(out, null, false, detail, () -> nanos);
    trainOneRound();
    display.methods(() -> Map.of("strategy", "gossip"));
    display.answered(PeerId.worker(2), new Outcome.Applied(1, 1, 1));
    display.answered(PeerId.worker(2), new Outcome.Applied(2, 4, 1));
    pass(1);

    boolean verbose = detail == Detail.VERBOSE;
    assertThat(screen().contains("  strategy  gossip")).isEqualTo(verbose);
    assertThat(bytes.toString(UTF_8).contains("pushes 2 accepted  staleness 2.50 mean, 4 max"))
        .isEqualTo(verbose);
  }

  @Test
  void shouldLogThatItJoinedWhatItDoesAndWhatItHasDone() {
    trainOneRound();
    pass(1);
    display.phase("a", Phase.CONNECTING);
    pass(30);
    display.joined("a", "tour", PeerId.worker(2), "TLS");
    display.close();
    String counts =
        "    5.0 s  rounds 1  steps 20  loss 2.5000  tokens/s 1,000  sent 1.5 MB  received 3.0"
            + " MB";
    assertThat(screen())
        .containsExactly(
            "  joined    run tour as worker-2, over TLS",
            counts + "  waiting for the server's answer (1 s)",
            counts + "  waiting for the coordinator (5 s)",
            "  rejoined  run tour as worker-2, over TLS",
            "  trained   1 round, 20 steps and 4,000 tokens in 5.0 s; sent 1.5 MB, received 3.0"
                + " MB",
            "");
  }

  @Test
  void shouldSayOnceWhyItsPushesAreRefusedAndWhenThatEnds() {
    PeerId self = PeerId.worker(2);
    trainOneRound();
    display.answered(self, new Outcome.Refused(Refusal.TOO_STALE, "staleness=9"));
    display.answered(self, new Outcome.Refused(Refusal.NORM_TOO_LARGE, "norm=912"));
    display.answered(self, new Outcome.Refused(Refusal.QUARANTINED, "good pushes=1"));
    display.answered(self, new Outcome.Applied(7, 0, 1));
    display.close();
    assertThat(screen().subList(1, 4))
        .containsExactly(
            "  refused   worker-2: the update's norm is much larger than usual; norm=912",
            "            The worker's updates are discarded meanwhile. Check this machine"
                + " and its settings.",
            "  accepted  the server takes the pushes of worker-2 again");
    assertThat(screen().get(4)).endsWith("; the server refused 2 rounds");
  }

  @Test
  void shouldLogAPauseOnlyOnce() {
    trainOneRound();
    pass(1);
    display.phase("a", Phase.PAUSED);
    pass(3600);
    assertThat(screen()).filteredOn(line -> line.contains("paused")).hasSize(1);
  }

  @Test
  void shouldPrintNoticesAboveTheLineAndLeaveTheScreenToADownload() {
    inTerminal(120);
    trainOneRound();
    pass(3);
    display.message("  note      something");
    assertThat(screen())
        .containsExactly(
            "  joined    run tour as worker-2, over TLS",
            "  note      something",
            "  1 round  20 steps  loss 2.5000  1,000 tok/s  1.5 MB up, 3.0 MB down  waiting for"
                + " the server's answer (3 s)");
    display.phase("a", Phase.ENDED);
    pass(10);
    assertThat(bytes.toString(UTF_8)).endsWith(CLEAR);
    out.print("  download");
    pass(10);
    assertThat(screen().getLast()).isEqualTo("  download");
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 40, 80})
  void shouldFitTheTerminal(int columns) {
    inTerminal(columns);
    trainOneRound();
    pass(3);
    assertThat(screen().getLast()).contains("waiting").hasSizeLessThan(columns);
  }

  @Test
  void shouldNotSayThatItWaitsWhileAnotherWorkerTrains() {
    inTerminal(120);
    trainOneRound();
    display.phase("b", Phase.TRAINING);
    pass(3);
    assertThat(screen().getLast()).endsWith("3.0 MB down");
  }

  @Test
  void shouldCountEachRunByItself() {
    trainOneRound();
    display.joined("a", "next", PeerId.worker(0), "UDP");
    display.close();
    assertThat(screen().get(1)).startsWith("  trained   1 round");
    assertThat(screen().get(2)).isEqualTo("  joined    run next as worker-0, over UDP");
    assertThat(screen().get(3)).startsWith("  trained   0 rounds");
  }

  @Test
  void shouldPrintNoSummaryIfItNeverJoined() {
    display.close();
    assertThat(bytes.size()).isZero();
  }

  @Test
  void shouldLogNoFiguresBeforeTheFirstStep() {
    assertThat(new NodeTotals(Detail.USUAL).plain("")).contains("steps 0  sent");
  }
}
