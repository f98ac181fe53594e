package org.estafette.cli.print;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.estafette.cli.progress.Detail;
import org.estafette.cli.progress.ProgressDisplay;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.estafette.training.record.WorkerMachine;
import org.junit.jupiter.api.Test;

final class ProgressPrinterTest {
  private static final WorkerMachine LAPTOP =
      new WorkerMachine("laptop", "8 cores, 32 GB", "TLS", true, false);

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private long nanos;
  private final ProgressDisplay display =
      ProgressDisplay.plain(new PrintStream(bytes, true, UTF_8), Detail.USUAL, 0, () -> nanos);

  private void show(Metric.Kind kind, String reason, WorkerMachine machine) {
    ProgressPrinter.show(display, new Metric.WorkerEvent(1, "worker-2", kind, reason).on(machine));
  }

  private List<String> lines() {
    return bytes.toString(UTF_8).lines().toList();
  }

  @Test
  void shouldSayWhoCameLeftOrFailed() {
    show(
        Metric.Kind.JOINED,
        "incarnation 1",
        new WorkerMachine("here", "2 cores", "same process", false, true));
    show(Metric.Kind.JOINED, "incarnation 1", LAPTOP);
    show(Metric.Kind.LOST, "no sign of life for 20 s", LAPTOP);
    show(Metric.Kind.RESTARTED, "incarnation 2", LAPTOP);
    ProgressPrinter.show(
        display,
        new Metric.RunEvent(1, Metric.RunKind.MEMBER, EventTopic.NOT_JOINED.text("pi: no memory")));
    assertThat(lines())
        .containsExactly(
            "  worker-2 (laptop) joined: 8 cores, 32 GB; over TLS; its own data",
            "  worker-2 (laptop) lost: no sign of life for 20 s",
            "  worker-2 (laptop) rejoined: 8 cores, 32 GB; over TLS; its own data",
            "  failed to join: pi: no memory");
  }

  @Test
  void shouldOnlyCountWhatWouldFloodTheScreen() {
    for (int i = 0; i < 200; i++) {
      show(Metric.Kind.JOINED, "incarnation 1", LAPTOP);
    }
    nanos += 31_000_000_000L;
    show(Metric.Kind.LOST, "gone", LAPTOP);
    display.close();
    assertThat(lines())
        .hasSize(32)
        .endsWith(
            "  and 170 more events of workers; the run's metrics.jsonl has all",
            "  worker-2 (laptop) lost: gone");
  }
}
