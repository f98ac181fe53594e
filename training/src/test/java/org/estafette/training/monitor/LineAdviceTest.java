package org.estafette.training.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.scheduler.Transfer;
import org.junit.jupiter.api.Test;

/** An exchange has a megabit each way, and the fastest step takes a second. */
final class LineAdviceTest {
  private static final double MEGABIT = 125_000;
  private static final int FIRST_GUEST = 10;

  private final List<String> said = new ArrayList<>();
  private final LineAdvice advice =
      new LineAdvice(1_000_000, true, id -> id.slot() >= FIRST_GUEST, said::add);
  private final Map<PeerId, Transfer> times = new TreeMap<>();
  private final Map<PeerId, Line> lines = new TreeMap<>();
  private double now;

  private void worker(int slot, double seconds, double megabits, double roundTrip) {
    times.put(PeerId.worker(slot), new Transfer(1, seconds));
    lines.put(PeerId.worker(slot), new Line(megabits * MEGABIT, roundTrip));
  }

  private void review(int count) {
    for (int i = 0; i < count; i++) {
      now += 60;
      advice.review(now, () -> new ExchangeTimes(1, times), lines::get);
    }
  }

  @Test
  void aNarrowLineShouldBeNamedOnce() {
    worker(0, 0.1, 100, 0.01);
    worker(1, 4, 0.5, 0.01);
    review(5);

    assertThat(said)
        .containsExactly(
            "the run is held back by the line of worker-1: only 0.5 Mbit/s get through, and an"
                + " exchange takes as long as 4.0 steps of the fastest worker; a faster line or"
                + " fewer trained parameters, as with LoRA, would help");
  }

  @Test
  void workersThatShareTheCoordinatorsLineShouldBeToldOfMembers() {
    for (int slot = 0; slot < 8; slot++) {
      worker(slot, 8, 2, 0.01);
    }
    review(2);

    assertThat(said)
        .singleElement()
        .asString()
        .contains("the coordinator's line: 8 workers share 2 Mbit/s", "members in place of guests");
  }

  @Test
  void onlyGuestsWithNarrowLinesShouldBeToldOfMembers() {
    worker(0, 4, 0.5, 0.01);
    worker(FIRST_GUEST, 4, 0.5, 0.01);
    review(2);
    worker(FIRST_GUEST + 1, 4, 0.5, 0.01);
    review(2);

    assertThat(said).hasSize(2).allMatch(text -> text.contains("the lines of"));
    assertThat(said.getFirst()).doesNotContain("--members");
    assertThat(said.getLast()).contains("--members");
  }

  @Test
  void latencyShouldNotBeTakenForANarrowLine() {
    worker(0, 3.1, 100, 3);
    review(2);

    assertThat(said).singleElement().asString().contains("the distance to worker-0");
  }

  @Test
  void neitherOnePauseNorABusyMachineShouldBeBlamedOnALine() {
    worker(0, 4, 0.5, 0.01);
    review(1);
    worker(0, 4, 1000, 0.01);
    review(3);

    assertThat(said).isEmpty();
  }

  private void ends(int slot, Line.End worker, Line.End coordinator) {
    lines.computeIfPresent(PeerId.worker(slot), (_, line) -> line.between(worker, coordinator));
  }

  @Test
  void aSlowProcessorShouldBeNamedInPlaceOfAnIdleLine() {
    worker(1, 4, 0.5, 0.01);
    ends(1, new Line.End(0.5, 0), new Line.End(2.5, 0));
    review(2);

    assertThat(said)
        .singleElement()
        .asString()
        .contains("the coordinator's processor", "takes 2.5 s", "more free cores");
  }

  @Test
  void theSpeedOfALineShouldLeaveOutComputingAndNotRestOnADisturbedProbe() {
    worker(1, 5, 0.05, 0);
    ends(1, new Line.End(1, 0), Line.End.FREE);
    review(2);

    assertThat(said).singleElement().asString().contains("only 0.5 Mbit/s get through");
  }

  @Test
  void aSmallSocketBufferShouldBeNamedWithItsRemedy() {
    worker(1, 4.5, 100, 0.5);
    ends(1, new Line.End(0, 32 << 10), Line.End.FREE);
    review(2);

    assertThat(said)
        .singleElement()
        .asString()
        .contains("the socket buffer of worker-1: its 32 KiB let only 0.52 Mbit/s", "rmem_max");
  }

  @Test
  void aWorkerBesideTheServerShouldHaveNoLineToBlame() {
    worker(0, 4, 0.5, 0.01);
    lines.put(PeerId.worker(0), Line.NONE);
    // If both counted, they would seem to fill the coordinator's line together.
    worker(1, 8, 1, 0.01);
    review(3);

    assertThat(said).isEmpty();
  }
}
