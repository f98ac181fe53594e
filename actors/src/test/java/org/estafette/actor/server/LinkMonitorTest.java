package org.estafette.actor.server;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestInbox;
import java.util.List;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.channel.Endpoint;
import org.estafette.training.monitor.Line;
import org.estafette.training.monitor.LiveRun;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.PreviousRun;
import org.estafette.training.record.summary.WorkerLink;
import org.junit.jupiter.api.Test;

final class LinkMonitorTest {
  private static final PeerId ID = PeerId.worker(0);

  private final RunMonitor monitor = new RunMonitor(100, metric -> {});
  private final LiveRun live =
      new LiveRun(
          new LiveRun.Identity(1, "run", "1", "async", "server", false, 1, 1, null),
          monitor,
          () -> 0,
          "",
          () -> PreviousRun.NONE);
  private final TestInbox<WorkerMessage> inbox = TestInbox.create();
  private long nanos;
  private final LinkMonitor links =
      new LinkMonitor(monitor.machines(), live, new LineProbes(1_000_000), () -> nanos);

  private RegisteredWorker join(int incarnation) {
    RegisteredWorker worker =
        new RegisteredWorker(
            ID, "key", incarnation, inbox.getRef(), new Endpoint("h", "/d", 1, null));
    links.joined(worker);
    return worker;
  }

  private WorkerLink answer(int incarnation, long millis, long sent) {
    WorkerMessage.Ping ping = (WorkerMessage.Ping) inbox.receiveMessage();
    nanos += millis * 1_000_000;
    links.on(
        new ServerMessage.LinkReport(
            0, incarnation, ping.stamp(), sent, 2 * sent, "none", ping.padding(), null));
    return monitor.machines().link(ID);
  }

  @Test
  void shouldIgnoreAnswersThatWaitedButFollowALinkThatHasSlowedDown() {
    join(1);
    answer(1, 50, 0);
    for (int i = 0; i < 4; i++) {
      links.pingAll();
      assertThat(answer(1, 900, 0).roundTripSeconds()).isEqualTo(0.05);
    }
    links.pingAll();
    assertThat(answer(1, 900, 0).roundTripSeconds()).isEqualTo(0.9);
  }

  @Test
  void shouldAddUpTheBytesOfAllIncarnations() {
    RegisteredWorker first = join(1);
    answer(1, 10, 100);
    links.left(first);
    links.pingAll();
    assertThat(inbox.hasMessages()).isFalse();
    join(2);
    links.on(new ServerMessage.LinkReport(0, 1, null, 7777, 7777, "late", null, null));
    assertThat(answer(2, 30, 5)).isEqualTo(new WorkerLink(0.03, 105, 210, "none"));
  }

  @Test
  void twoPaddedPingsShouldMeasureASlowLineAndThenLeaveItAlone() {
    join(1);
    answer(1, 100, 0);
    for (long millis : List.of(5000L, 2100L)) {
      assertThat(links.line(ID)).isNull();
      links.pingAll(_ -> "", _ -> 0, List.of(ID));
      answer(1, millis, 0);
    }
    assertThat(links.line(ID)).isEqualTo(new Line(64 << 10, 0.1));

    nanos += 60_000_000_000L;
    links.pingAll(_ -> "", _ -> 0, List.of(ID));
    assertThat(((WorkerMessage.Ping) inbox.receiveMessage()).padding()).isNull();
  }
}
