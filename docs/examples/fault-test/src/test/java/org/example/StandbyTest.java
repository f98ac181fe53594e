package org.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.estafette.RunEvent;
import org.estafette.RunHistory;
import org.estafette.TestRun;
import org.estafette.TrainingConfig;
import org.junit.jupiter.api.Test;

class StandbyTest {
  @Test
  void aStandbyTakesOverFromAKilledServer() throws Exception {
    TrainingConfig endless =
        TrainingConfig.tiny()
            .set("tokens", 1_000_000_000)
            .set("workers.count", 1)
            .set("checkpoint.every", "1s");
    try (TestRun run = TestRun.onProcesses(endless, 1)) {
      run.await(RunEvent.of("run", "checkpoint"));
      run.inject("kind = kill, who = server");
      System.out.println(run.await(RunEvent.saying("server of epoch 2")));
      run.await(RunEvent.of("worker-0", "applied"));
      RunHistory history = run.stop();
      assertEquals(List.of(), history.violations());
      assertEquals(2, history.messages().servers());
    }
  }
}
