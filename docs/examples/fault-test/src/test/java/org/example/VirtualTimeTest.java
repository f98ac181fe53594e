package org.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.estafette.RunEvent;
import org.estafette.RunHistory;
import org.estafette.TestRun;
import org.estafette.TrainingConfig;
import org.junit.jupiter.api.Test;

class VirtualTimeTest {
  @Test
  void aKilledWorkerIsReplaced() throws Exception {
    try (TestRun run = TestRun.inVirtualTime(TrainingConfig.tiny())) {
      run.await(RunEvent.of("worker-1", "applied"));
      run.inject("kind = kill, who = worker-1, downtime = 20");
      System.out.println(run.await(RunEvent.of("kill", "ended")));
      RunHistory history = run.finish();
      assertEquals(List.of(), history.violations());
      assertEquals(1, history.result().summary().workerRestarts());
    }
  }

  @Test
  void gossipGoesOnWithoutAnIsolatedNode() throws Exception {
    TrainingConfig gossip = TrainingConfig.tiny().set("strategy", "gossip");
    try (TestRun run = TestRun.inVirtualTime(gossip)) {
      run.injectAt(
          RunEvent.of("worker-2", "applied"), "kind = isolate, who = worker-2, seconds = 90");
      RunHistory history = run.finish();
      history.events(RunEvent.of("run", "member")).forEach(System.out::println);
      assertEquals(List.of(), history.violations());
      assertEquals(1, history.result().summary().exchanges().repairs());
    }
  }
}
