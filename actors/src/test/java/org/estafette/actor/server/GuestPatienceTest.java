package org.estafette.actor.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.algorithm.PeerId;
import org.estafette.channel.Endpoint;
import org.junit.jupiter.api.Test;

final class GuestPatienceTest {
  private static final Endpoint HERE = new Endpoint("host", "", 1, null);
  private static final RegisteredWorker OWN =
      new RegisteredWorker(PeerId.worker(0), "own", 1, null, HERE);
  private static final RegisteredWorker GUEST =
      new RegisteredWorker(PeerId.worker(1), "guest", 1, null, HERE.withGuest(7));
  private static final int DAY = 86_400;

  private GuestPatience patience = new GuestPatience(Duration.ofMinutes(1), 0);
  private int now;

  /** The seconds until somebody is dismissed, or all of them if nobody is. */
  private int waits(int seconds, long steps, boolean othersWait, RegisteredWorker... awaited) {
    for (int second = 0; second < seconds; second++) {
      if (!patience.overdue(now++, steps, List.of(awaited), othersWait).isEmpty()) {
        return second;
      }
    }
    return seconds;
  }

  @Test
  void aGuestShouldHoldUpOthersForThirtyTimeouts() {
    assertThat(waits(DAY, 0, true, GUEST)).isEqualTo(1801);
  }

  @Test
  void nobodyShouldBeDismissedWhoHoldsUpNobodyOrIsAwaitedWithTheOwnersWorker() {
    assertThat(waits(DAY, 0, false, GUEST)).isEqualTo(DAY);
    assertThat(waits(DAY, 0, true, GUEST, OWN)).isEqualTo(DAY);
    assertThat(waits(DAY, 0, true, OWN)).isEqualTo(DAY);
  }

  @Test
  void longRoundsAndLargeModelsShouldGetMoreTime() {
    waits(601, 0, false, OWN, GUEST);
    assertThat(waits(DAY, 5, true, GUEST)).isEqualTo(1801 + 6000);

    patience = new GuestPatience(Duration.ofMinutes(1), 125_000_000);
    assertThat(waits(DAY, 0, true, GUEST)).isEqualTo(1801 + 2000);
  }

  @Test
  void leavingAndComingBackShouldGainAGuestNoTime() {
    waits(1001, 0, true, GUEST);
    waits(DAY, 0, false);
    assertThat(waits(DAY, 0, true, GUEST)).isEqualTo(800);
  }
}
