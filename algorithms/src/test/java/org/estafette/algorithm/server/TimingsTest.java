package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.codec.OneBitProvider;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.OptimizerLimits;
import org.estafette.algorithm.scheduler.Roster;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.Scheduler;
import org.estafette.algorithm.scheduler.Timing;
import org.junit.jupiter.api.Test;

/** A worker of 0.6.0, which has a codec and overlaps rounds of ten steps of a second. */
final class TimingsTest {
  private static final Round OVERLAPPED =
      new Round(10, 1, 0, 0, 1, Double.NaN, 0, 0, true, true, null);
  private static final PeerId ID = PeerId.worker(0);

  private final Roster roster =
      Scheduler.ofServer(
              Timing.DEADLINE,
              new LocalSteps.ByCost(1, 0.3),
              BatchSize.INDIVISIBLE,
              new OptimizerLimits(1, 8),
              0.25)
          .roster();
  private final Timings timings = new KnownWorkers(roster, true, false).add(ID).timings;
  private double now;

  private double exchangeAfter(int rounds, double exchange) {
    RoundReport report = new RoundReport(10, 10, 10, 1, 0);
    for (int i = 0; i < rounds; i++) {
      timings.sent(now);
      now += Math.max(report.seconds(), exchange);
      timings.pushed(report, 1, now);
      timings.measureLink(OVERLAPPED, report, new OneBitProvider().encoding(), null);
    }
    return timings.link.times.usualSeconds();
  }

  @Test
  void itsLinkShouldBeFollowedAlthoughItReportsNoExchanges() {
    timings.pulled(new Pull(new Header(1, ID, 1, 1, 1, 0, 0), 1, false, List.of("auto")));

    assertThat(exchangeAfter(4, 40)).isEqualTo(40);
    assertThat(exchangeAfter(20, 0.1)).isLessThan(0.25);
  }
}
