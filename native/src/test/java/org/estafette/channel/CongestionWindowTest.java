package org.estafette.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.estafette.channel.VirtualLine.MILLI;
import static org.estafette.channel.VirtualLine.PACKET;
import static org.estafette.channel.VirtualLine.TERM;

import io.aeron.driver.CongestionControl;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All times are virtual. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CongestionWindowTest {
  private static final int MB = 1_000_000;
  private static final int SOCKET = 1 << 20;

  private final IncomingStreams streams = new IncomingStreams(SOCKET);
  private int sessions;

  @ParameterizedTest
  @CsvSource({
    "20, 50, 200, 0",
    "20, 50, 50, 0",
    "20, 50, 10, 0",
    "20, 50, 200, 0.01",
    "20, 50, 10, 0.01",
    "100, 100, 5, 0",
    "1, 20, 30, 0",
    "1000, 1, 1, 0"
  })
  void aLineShouldBeFilledWithFewPacketsSentInVain(
      int megabits, int roundTrip, int queue, double loss) {
    VirtualLine line = new VirtualLine(megabits, roundTrip, queue);
    line.loss = loss;
    int bytes = megabits * 3000 * Math.max(50, roundTrip);
    assertThat(line.transfer(bytes)).as("the first transfer").isLessThan(1.5);
    double sum = 0;
    for (int i = 0; i < 5; i++) {
      line.pause(500);
      sum += line.transfer(bytes);
    }
    assertThat(sum / 5).isLessThan(1.17);
    assertThat(line.dropped).isLessThan(line.sent / 20);
    assertThat(line.duplicates).isZero();
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "1, 300", "20, 40", "10, 600"})
  void aLongQueueShouldStayShort(int megabits, int roundTrip) {
    VirtualLine line = new VirtualLine(megabits, roundTrip, 10_000);
    line.transfer(megabits * 2 * MB);
    line.longestWait = 0;
    assertThat(line.transfer(megabits * 2 * MB)).isLessThan(1.1);
    assertThat(line.longestWait).isLessThan(150 * MILLI);
  }

  @Test
  void theQueueShouldStayShortThoughTheLinkIsNeverIdle() {
    VirtualLine line = new VirtualLine(1, 50, 10_000);
    line.transfer(50 * MB);
    assertThat(line.longestWait).isLessThan(200 * MILLI);
  }

  @Test
  void smallFramesShouldNotOpenTheWindowForAFlood() {
    VirtualLine line = new VirtualLine(20, 50, 10);
    for (int i = 0; i < 300; i++) {
      line.transfer(10_000);
      line.pause(100);
    }
    line.transfer(3 * MB);
    assertThat(line.dropped).isLessThan(3 * MB / 10);
  }

  @Test
  void aLineThatSlowsDownShouldNotBeFloodedWithRepetitions() {
    VirtualLine line = new VirtualLine(100, 50, 10);
    line.transfer(20 * MB);
    line.bytesPerMilli /= 20;
    line.dropped = 0;
    assertThat(line.transfer(5 * MB)).isLessThan(1.3);
    assertThat(line.dropped).isLessThan(3 * MB);
  }

  @Test
  void tenGapsOfOneWindowShouldBeAskedForAtOnceAndCutItOnce() {
    CongestionWindow window = measured(50);
    for (int i = 0; i < 100; i++) {
      window.onPacket(60 * MILLI, 0, i * PACKET, PACKET);
      long end = (i + 1L) * PACKET;
      window.onTrackRebuild(60 * MILLI, end, 0, end, end - PACKET, end, false);
    }
    long before = window.pace();
    for (int i = 101; i < 120; i += 2) {
      window.onPacket(70 * MILLI, 0, i * PACKET, PACKET);
    }
    assertThat(requests(window, 70, 100))
        .containsExactly(100, 102, 104, 106, 108, 110, 112, 114, 116, 118);
    for (int i = 1; i <= 10; i++) {
      long at = (98 + 2L * i) * PACKET;
      window.onTrackRebuild((70 + 50L * i) * MILLI, at, 0, 120 * PACKET, at, at, true);
    }
    assertThat(window.pace()).isEqualTo(before / 2);
  }

  @Test
  void aGapShouldBeAskedForAgainOnlyWhenALaterProbeOfItsOwnStreamIsBack() {
    CongestionWindow window = measured(50);
    window.onPacket(60 * MILLI, 0, 0, PACKET);
    window.onPacket(60 * MILLI, 0, 2 * PACKET, PACKET);
    assertThat(requests(window, 60, 1)).containsExactly(1);
    window.onRttMeasurement(900 * MILLI, 850 * MILLI, new InetSocketAddress(0));
    assertThat(requests(window, 900, 1)).isEmpty();
    window.onRttMeasurement(901 * MILLI, 840 * MILLI, new InetSocketAddress(0));
    assertThat(requests(window, 901, 1)).containsExactly(1);
  }

  @Test
  void aPacketThatAeronHasRefusedShouldBeAskedFor() {
    CongestionWindow window = measured(50);
    window.onPacket(60 * MILLI, 0, 0, 3 * PACKET);
    assertThat(requests(window, 60, 1)).as("the report may be outdated").isEmpty();
    assertThat(requests(window, 61, 1)).containsExactly(1);
  }

  @Test
  void thePaddingAtTheEndOfATermShouldNotPassForAGap() {
    UnsafeBuffer packet = new UnsafeBuffer(new byte[PACKET]);
    assertThat(ProbedEndpoint.span(packet, 32)).as("a heartbeat").isZero();
    packet.putInt(0, 100);
    packet.putInt(128, 640);
    assertThat(ProbedEndpoint.span(packet, 128)).isEqualTo(128);
    assertThat(ProbedEndpoint.span(packet, 128 + 32)).isEqualTo(128 + 640);
  }

  @Test
  void nearSendersShouldShareTheSocketForAsLongAsTheySend() {
    List<CongestionWindow> near = IntStream.range(0, 32).mapToObj(_ -> measured(1)).toList();
    CongestionWindow far = measured(50);
    for (int millis = 50; millis < 100; millis++) {
      for (CongestionWindow window : near) {
        var _ = afterMegabyte(window, millis);
      }
      var _ = afterMegabyte(far, millis);
    }
    assertThat(near.stream().mapToInt(window -> afterMegabyte(window, 100)).sum())
        .isBetween(SOCKET / 2, SOCKET);
    assertThat(afterMegabyte(far, 100)).as("these bytes are on the line").isEqualTo(SOCKET);

    for (int millis = 1000; millis < 1010; millis++) {
      var _ = afterMegabyte(near.getFirst(), millis);
    }
    assertThat(afterMegabyte(near.getFirst(), 1010)).isEqualTo(SOCKET);
    assertThat(near.getFirst().pace()).isZero();
  }

  /** The window of a stream that brings a megabyte in each millisecond. */
  private static int afterMegabyte(CongestionWindow window, int millis) {
    long end = (long) millis * MB;
    return CongestionControl.receiverWindowLength(
        window.onTrackRebuild(millis * MILLI, end, 0, end, end - MB, end, false));
  }

  private CongestionWindow measured(int millis) {
    CongestionWindow window = streams.open(sessions++, 1, PACKET, TERM, 0);
    window.onRttMeasurement(millis * MILLI, millis * MILLI, new InetSocketAddress(0));
    return window;
  }

  /** The packets that are asked for when Aeron reports that one as its first gap. */
  private static List<Integer> requests(CongestionWindow window, int millis, int packet) {
    List<Integer> asked = new ArrayList<>();
    window.onGap(
        millis * MILLI, 0, packet * PACKET, PACKET, (_, offset, _) -> asked.add(offset / PACKET));
    return asked;
  }
}
