package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SimulatedIsolationTest {
  @TempDir Path dir;
  private final List<Metric> metrics = new ArrayList<>();

  private void run(String strategy, String faults) throws Exception {
    Path plan = Files.writeString(dir.resolve("plan.conf"), "faults.list = [" + faults + "]");
    try (RunParts parts =
        TinyRuns.parts(
            TinyRuns.text(dir),
            "faults.enabled",
            "true",
            "faults.plan",
            '"' + plan.toString() + '"',
            "strategy",
            strategy,
            "workers.count",
            "3",
            "workers.step-seconds",
            "1")) {
      SimulatedRun run =
          new SimulatedRun(parts, new RunMonitor(parts.config().tokens(), metrics::add));
      try (run) {
        run.start();
        run.run(() -> false, _ -> {});
        assertThat(run.finished()).isTrue();
        run.end();
      }
      assertThat(run.leaks()).isNull();
    }
  }

  private <M extends Metric> List<M> all(Class<M> type) {
    return metrics.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private List<String> members() {
    return all(Metric.RunEvent.class).stream()
        .filter(e -> e.kind() == Metric.RunKind.MEMBER)
        .map(Metric.RunEvent::text)
        .toList();
  }

  private List<Metric.WorkerEvent> events(Metric.Kind kind) {
    return all(Metric.WorkerEvent.class).stream().filter(e -> e.kind() == kind).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "gossip", "relay"})
  void aWorkerShouldOutlastAShortCut(String strategy) throws Exception {
    run(strategy, "{ kind = isolate, who = worker-1, at = 6, seconds = 15 }");

    assertThat(members())
        .containsExactly("node worker-1 cannot be reached", "node worker-1 can be reached again");
    assertThat(events(Metric.Kind.LOST)).isEmpty();
    assertThat(all(Metric.PushRecord.class))
        .noneMatch(p -> p.worker().equals("worker-1") && p.seconds() > 7 && p.seconds() < 21);
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "gossip", "relay"})
  void aWorkerShouldBeRemovedInALongCutAndComeBackOnlyAfterIt(String strategy) throws Exception {
    run(
        strategy,
        """
        { kind = isolate, who = worker-1, at = 6, seconds = 30 }
        { kind = kill, who = worker-1, at = 7 }
        """);

    assertThat(members())
        .containsExactly(
            "node worker-1 cannot be reached", "node worker-1 was removed as unreachable");
    assertThat(events(Metric.Kind.LOST))
        .singleElement()
        .matches(e -> e.worker().equals("worker-1") && e.seconds() == 26);
    assertThat(events(Metric.Kind.RESTARTED)).singleElement().matches(e -> e.seconds() >= 36);
    assertThat(all(Metric.FaultRecord.class))
        .map(f -> f.kind() + " " + f.phase())
        .containsExactly("isolate began", "kill not-carried-out", "isolate ended");
  }

  @Test
  void anotherServerShouldTakeOverInALongCut() throws Exception {
    run("async", "{ kind = isolate, who = server, at = 6, seconds = 1h }");

    assertThat(members()).endsWith("the server of epoch 2 has taken over");
    assertThat(all(Metric.PushRecord.class).getLast().seconds()).isLessThan(3600);
  }
}
