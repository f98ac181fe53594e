package org.estafette.bench.nodes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.channel.ChannelConfig;
import org.estafette.cli.client.ManagementClient;
import org.estafette.training.monitor.RunStatus;
import org.estafette.training.monitor.WorkerStatus;

/**
 * What many nodes with adapters of 2 MB cost their coordinator.
 *
 * <p>The coordinator is watched for 100 s, and its processor time includes checkpoints and three
 * HTTP requests a second.
 */
final class CoordinatorLoad {
  private static final int RANK = 86;
  private static final int SECONDS = 100;

  /** A step takes that long for each node, so that all sizes have the same rate of pushes. */
  private static final long MILLIS_PER_PUSH = 500;

  private CoordinatorLoad() {}

  static Map<String, Object> measure(int nodes) throws IOException, InterruptedException {
    // AdamW's moments for a hundred nodes would take more memory, and so would the errors of a
    // codec,
    // which the scheduler would choose because busy cores look like slow links.
    try (Job job =
        new Job(
            nodes * MILLIS_PER_PUSH,
            "--epochs 100 --nodes-only --set inner.optimizer=sgd --set exchange.codec=none --rank "
                + RANK)) {
      Process coordinator = job.startTask();
      job.await("the coordinator has started", () -> job.hasStarted(coordinator));
      var _ = job.startNodes(nodes);
      try (ManagementClient client = job.client()) {
        job.await(
            "all nodes have pushed",
            () -> rounds(client).values().stream().filter(n -> n > 0).count() >= nodes);
        return watch(coordinator, client);
      }
    }
  }

  private static Map<String, Object> watch(Process coordinator, ManagementClient client)
      throws IOException, InterruptedException {
    Map<String, Long> rounds = rounds(client);
    long version = Job.status(client).version();
    Duration before = coordinator.info().totalCpuDuration().orElseThrow();
    List<Double> answers = new ArrayList<>();
    for (int second = 0; second < SECONDS; second++) {
      for (String path : List.of("/estafette/run", "/alive", "/ready")) {
        long asked = System.nanoTime();
        var _ = client.get(path);
        answers.add((System.nanoTime() - asked) / 1e9);
      }
      Thread.sleep(1000);
    }
    Duration used = coordinator.info().totalCpuDuration().orElseThrow().minus(before);
    RunStatus end = Job.status(client);
    Collections.sort(answers);
    Map<String, Object> row = new LinkedHashMap<>();
    row.put(
        "routes",
        workers(client)
            .collect(
                Collectors.groupingBy(
                    w -> Objects.requireNonNull(w.machine()).route() + "", Collectors.counting())));
    row.put(
        "nodes_that_pushed",
        workers(client)
            .filter(w -> w.work().rounds() > rounds.getOrDefault(w.worker(), 0L))
            .count());
    row.put("restarts", end.crew().restarts());
    row.put("pushes", end.version() - version);
    row.put("processor_seconds_per_push", used.toMillis() / 1e3 / (end.version() - version));
    row.put("http_seconds_p99", answers.get((int) (0.99 * answers.size())));
    row.put("http_seconds_most", answers.getLast());
    row.put("peak_bytes", peak(coordinator));
    try (Stream<Path> files =
        Files.walk(ChannelConfig.directoryFor("run-" + end.identity().run()))) {
      row.put("shared_memory_bytes", files.mapToLong(file -> file.toFile().length()).sum());
    }
    return row;
  }

  private static Stream<WorkerStatus> workers(ManagementClient client) throws InterruptedException {
    return Stream.of(client.read(client.get("/estafette/workers"), WorkerStatus[].class))
        .filter(WorkerStatus::live);
  }

  private static Map<String, Long> rounds(ManagementClient client) throws InterruptedException {
    return workers(client).collect(Collectors.toMap(WorkerStatus::worker, w -> w.work().rounds()));
  }

  private static long peak(Process process) throws IOException {
    String status = Files.readString(Path.of("/proc", "" + process.pid(), "status"));
    return 1024 * Long.parseLong(status.replaceAll("(?s).*VmHWM:\\s*(\\d+).*", "$1"));
  }
}
