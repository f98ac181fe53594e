package org.estafette.actor.server;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestInbox;
import java.util.ArrayList;
import java.util.List;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.channel.Endpoint;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.record.WorkerMachine;
import org.junit.jupiter.api.Test;

/** The run has 500 steps, and each takes a second. */
final class UnusedWorkersTest {
  private final List<String> notes = new ArrayList<>();
  private final RunMonitor monitor =
      new RunMonitor(
          500,
          metric -> {
            if (metric instanceof Metric.WorkerEvent e) {
              notes.add(e.worker() + ": " + e.reason());
            }
          });
  private final UnusedWorkers unused = new UnusedWorkers(monitor);
  private final List<RegisteredWorker> workers = new ArrayList<>();
  private int now;

  private void join(boolean local) {
    PeerId id = PeerId.worker(workers.size());
    monitor.machines().registered(id, new WorkerMachine("host", null, null, null, local));
    TestInbox<WorkerMessage> inbox = TestInbox.create();
    workers.add(
        new RegisteredWorker(id, "key", 1, inbox.getRef(), new Endpoint("h", "/d", 1, null)));
  }

  private void train(int seconds, String whySecondIsUnused) {
    for (int i = 0; i < seconds; i++) {
      now++;
      for (RegisteredWorker worker :
          whySecondIsUnused.isEmpty() ? workers : workers.subList(0, 1)) {
        Header header = new Header(1, worker.id(), 1, 0, 0, 0, now);
        monitor.decided(
            now, new Decision.Applied(header, new RoundReport(1, 1, 1, 2, 0), 0, 1, now, false));
      }
      unused.update(now, workers, id -> id.slot() == 1 ? whySecondIsUnused : "");
    }
  }

  @Test
  void shouldSayOnceThatAWorkerIsNotUsedAndThatItIsAgain() {
    join(true);
    join(true);
    train(10, "it is slow");
    train(10, "");
    assertThat(notes)
        .containsExactly(
            "worker-1: the run goes on without this worker, because it is slow",
            "worker-1: the run uses this worker again");
  }
}
