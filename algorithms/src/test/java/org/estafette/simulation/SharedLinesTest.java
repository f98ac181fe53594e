package org.estafette.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.estafette.algorithm.PeerId;
import org.estafette.simulation.SimulationPlan.Line;
import org.junit.jupiter.api.Test;

final class SharedLinesTest {
  private static final int COORDINATOR = -1;

  private static final class Traffic {
    final Map<String, Double> ends = new LinkedHashMap<>();
    final List<String> broken = new ArrayList<>();
    final SharedLines lines;
    double now;

    Traffic(Line coordinator, List<Line> workers, boolean firstBeside) {
      this(new SimulationPlan.Lines(coordinator, workers, firstBeside, false));
    }

    Traffic(SimulationPlan.Lines plan) {
      lines = new SharedLines(plan);
    }

    void send(String name, int from, int to, long bytes) {
      lines.begin(
          now,
          new PeerId(from),
          new PeerId(to),
          new SharedLines.Transfer(
              bytes, () -> ends.put(name, now), why -> broken.add(name + ": " + why)));
    }

    Map<String, Double> finish() {
      while (Double.isFinite(lines.nextEnd())) {
        now = lines.nextEnd();
        lines.endNext();
      }
      return ends;
    }
  }

  private static Traffic homes(int count) {
    return new Traffic(Line.UNLIMITED, Collections.nCopies(count, new Line(10, 100)), false);
  }

  @Test
  void uploadAndDownloadShouldNotHoldEachOtherUp() {
    Traffic t = homes(1);
    t.send("push", 0, COORDINATOR, 100);
    t.send("answer", COORDINATOR, 0, 100);
    assertThat(t.finish()).isEqualTo(Map.of("push", 10.0, "answer", 1.0));
  }

  @Test
  void aLaterTransferShouldSlowAnEarlierOneWhileBothLast() {
    Traffic t = homes(3);
    t.send("long", 0, 1, 100);
    t.now = 2;
    t.send("short", 0, 2, 20);
    assertThat(t.finish()).isEqualTo(Map.of("short", 6.0, "long", 12.0));
  }

  @Test
  void aThousandTransfersShouldEndInFewMomentsAndNearlyAsSoonAsTheLinesAllow() {
    Traffic t = new Traffic(Line.UNLIMITED, Collections.nCopies(32, new Line(1e4, 1e6)), false);
    long most = 0;
    for (int from = 0; from < 32; from++) {
      long sent = 0;
      for (int other = 1; other < 32; other++) {
        long bytes = 1000 + 32L * other + from;
        t.send(from + "+" + other, from, (from + other) % 32, bytes);
        sent += bytes;
      }
      most = Math.max(most, sent);
    }

    Map<String, Double> ends = t.finish();

    assertThat(ends).hasSize(32 * 31);
    assertThat(ends.values().stream().distinct().count()).isLessThan(ends.size() / 2);
    assertThat(Collections.max(ends.values()) / (most / 1e4)).isBetween(0.999, 1.03);
  }

  @Test
  void whatASlowReceiverLeavesShouldGoToTheOthers() {
    Traffic t =
        new Traffic(
            new Line(100, 100), List.of(new Line(1, 10), Line.UNLIMITED, Line.UNLIMITED), false);
    IntStream.range(0, 3).forEach(slot -> t.send("to " + slot, COORDINATOR, slot, 90));
    assertThat(t.finish()).isEqualTo(Map.of("to 0", 9.0, "to 1", 2.0, "to 2", 2.0));
  }

  @Test
  void messagesOfAPairShouldKeepTheirOrder() {
    Traffic t = homes(2);
    t.send("large", 0, 1, 100);
    t.send("empty", 0, 1, 0);
    t.send("small", 0, 1, 10);
    t.send("back", 1, 0, 0);
    assertThat(t.finish())
        .containsExactly(
            Map.entry("back", 0.0),
            Map.entry("large", 10.0),
            Map.entry("empty", 10.0),
            Map.entry("small", 11.0));
  }

  @Test
  void aDeathShouldEndItsTransfersAndFreeTheLinesOfOthers() {
    Traffic t = homes(3);
    t.send("to the dead", 0, 1, 100);
    t.send("of the dead", 1, 2, 100);
    t.send("other", 0, 2, 100);
    t.lines.died(4, PeerId.worker(1));
    assertThat(t.finish()).isEqualTo(Map.of("other", 12.0));
    assertThat(t.broken)
        .containsExactly("to the dead: the receiver is gone", "of the dead: the sender is gone");
  }

  @Test
  void aWorkerBesideTheCoordinatorShouldShareItsLineAndNeedNoneToReachIt() {
    Traffic t = new Traffic(new Line(10, 10), List.of(new Line(1, 1), Line.UNLIMITED), true);
    t.send("beside", 0, COORDINATOR, 100);
    t.send("of the worker", 0, 1, 100);
    t.send("of the coordinator", COORDINATOR, 1, 100);
    assertThat(t.finish())
        .isEqualTo(Map.of("beside", 0.0, "of the worker", 20.0, "of the coordinator", 20.0));
  }

  @Test
  void aCrowdShouldEndAsIfAllRatesRoseTogetherUntilTheirLinesAreFull() {
    int machines = 128;
    SplittableRandom random = new SplittableRandom(7);
    double[] capacity = random.doubles(2 * machines, 10, 100).toArray();
    Traffic t =
        new Traffic(
            Line.UNLIMITED,
            IntStream.range(0, machines)
                .mapToObj(m -> new Line(capacity[2 * m], capacity[2 * m + 1]))
                .toList(),
            false);
    int[][] uses = new int[2 * machines][];
    double[] left = new double[uses.length];
    for (int i = 0; i < uses.length; i++) {
      int from = i / 2;
      int to = (from + 1 + 50 * (i % 2) + random.nextInt(50)) % machines;
      long bytes = 1000L * (1 + random.nextInt(3));
      uses[i] = new int[] {2 * from, 2 * to + 1};
      left[i] = (double) bytes;
      t.send("" + i, from, to, bytes);
    }
    Map<String, Double> ends = t.finish();

    assertThat(ends).hasSize(uses.length);
    double now = 0;
    for (Map.Entry<String, Double> end : ends.entrySet().stream().limit(100).toList()) {
      double[] rates = risingRates(capacity, uses, left);
      for (int i = 0; i < left.length; i++) {
        left[i] -= rates[i] * (end.getValue() - now);
        assertThat(left[i]).isGreaterThan(-1e-6);
      }
      now = end.getValue();
      int ended = Integer.parseInt(end.getKey());
      assertThat(left[ended]).isCloseTo(0, within(1e-6));
      left[ended] = 0;
    }
  }

  private static double[] risingRates(double[] capacity, int[][] uses, double[] left) {
    double[] spare = capacity.clone();
    double[] rates = new double[uses.length];
    int[] rising = IntStream.range(0, uses.length).filter(i -> left[i] > 0).toArray();
    while (rising.length > 0) {
      int[] users = new int[spare.length];
      for (int i : rising) {
        users[uses[i][0]]++;
        users[uses[i][1]]++;
      }
      double rise = Double.POSITIVE_INFINITY;
      for (int d = 0; d < spare.length; d++) {
        rise = users[d] == 0 ? rise : Math.min(rise, spare[d] / users[d]);
      }
      for (int i : rising) {
        rates[i] += rise;
        spare[uses[i][0]] -= rise;
        spare[uses[i][1]] -= rise;
      }
      rising =
          Arrays.stream(rising)
              .filter(i -> Math.min(spare[uses[i][0]], spare[uses[i][1]]) > 1e-11)
              .toArray();
    }
    return rates;
  }

  @Test
  void whatGuestsSendEachOtherShouldPassTheCoordinatorsLineTwice() {
    Traffic t =
        new Traffic(
            new SimulationPlan.Lines(
                new Line(5, 10), Collections.nCopies(3, Line.UNLIMITED), true, true));
    t.send("forwarded", 1, 2, 100);
    assertThat(t.finish()).isEqualTo(Map.of("forwarded", 10.0 + 20.0));

    t.send("to the worker beside it", 1, 0, 100);
    assertThat(t.finish()).containsEntry("to the worker beside it", 30.0 + 10.0);
  }
}
