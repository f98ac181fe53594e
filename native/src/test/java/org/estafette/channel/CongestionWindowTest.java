package org.estafette.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.driver.CongestionControl;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CongestionWindowTest {
  private static final int MTU = 1408;
  private static final int MOST = 2 << 20;
  private static final long MILLI = 1_000_000;

  private final CongestionWindow.All all = new CongestionWindow.All();
  private final CongestionWindow control = all.open(MTU, MOST, 0);
  private int window = control.initialWindowLength();
  private long now;

  /** A sender keeps the window full; what does not fit on the link waits in front of it. */
  private void send(int seconds, int bytesPerMilli, int idleMillis) {
    long answered = -1;
    long roundTrip = 0;
    for (long end = now + 1000 * MILLI * seconds; now < end; now += MILLI) {
      int millis = Math.max(idleMillis, window / bytesPerMilli);
      if (now == answered) {
        control.onRttMeasurement(now, roundTrip, new InetSocketAddress(0));
      }
      if (now >= answered && control.shouldMeasureRtt(now)) {
        control.onRttMeasurementSent(now);
        roundTrip = millis * MILLI;
        answered = now + roundTrip;
      }
      received(window / millis, false);
    }
  }

  private void received(int bytes, boolean loss) {
    window =
        CongestionControl.receiverWindowLength(
            control.onTrackRebuild(now, 0, 0, bytes, 0, bytes, loss));
  }

  @ParameterizedTest
  @CsvSource({"125, 1", "125, 300", "2500, 40", "1250, 600"})
  void aSlowLinkShouldBeFilledWithAShortQueue(int bytesPerMilli, int idleMillis) {
    send(30, bytesPerMilli, idleMillis);
    assertThat(window / bytesPerMilli).isBetween(idleMillis, idleMillis + 150);
  }

  @Test
  void theQueueShouldStayShortThoughTheLinkIsNeverIdle() {
    send(900, 125, 50);
    assertThat(window / 125).isBetween(50, 200);
  }

  @Test
  void aFastLinkShouldGetTheWholeWindowAndABurstOfLossesShouldCountOnce() {
    send(1, 1_000_000, 1);
    assertThat(window).isEqualTo(MOST);
    received(0, true);
    received(0, true);
    assertThat(window).isEqualTo((int) (0.7 * MOST));
    send(1, 1_000_000, 1);
    assertThat(window).isEqualTo(MOST);
  }

  @Test
  void lostPacketsShouldNotBeRequestedAgainBeforeTheyCanArrive() {
    send(1, 1_000_000, 300);
    assertThat(all.retryDelayNs()).isEqualTo(600 * MILLI);
    control.close();
    assertThat(all.retryDelayNs()).isEqualTo(MILLI);
  }
}
