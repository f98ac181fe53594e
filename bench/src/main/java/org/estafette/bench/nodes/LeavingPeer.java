package org.estafette.bench.nodes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.estafette.cli.client.ManagementClient;

/** A job of 32 peers with relay, of which 30 share a JVM. One leaves once all have trained. */
final class LeavingPeer {
  private static final int PEERS = 32;

  private LeavingPeer() {}

  static Map<String, Object> measure() throws IOException, InterruptedException {
    try (Job job = new Job(1000, "--epochs 5 --set strategy=relay")) {
      Process coordinator = job.startTask();
      job.await("the coordinator has started", () -> job.hasStarted(coordinator));
      Process leaving = job.startTask(Job.ELSEWHERE);
      var _ = job.startNodes(PEERS - 2);
      Map<String, Object> row = new LinkedHashMap<>();
      try (ManagementClient client = job.client()) {
        job.await(
            "all peers have trained",
            () ->
                CoordinatorLoad.workers(client).filter(w -> w.work().rounds() > 0).count()
                    >= PEERS);
        row.put(
            "routes",
            CoordinatorLoad.workers(client)
                .collect(
                    Collectors.groupingBy(
                        w -> Objects.requireNonNull(w.machine()).route() + "",
                        Collectors.counting())));
        row.put("tokens_when_one_left", Job.status(client).progress().tokens());
      }
      leaving.destroy();
      job.await("the run has ended", () -> job.run.resolve("summary.json").toFile().exists());
      JsonNode summary = new ObjectMapper().readTree(job.run.resolve("summary.json").toFile());
      row.put("exit_statuses", List.of(coordinator.waitFor(), leaving.waitFor()));
      row.put("planned_tokens", summary.path("planned_tokens").asLong());
      row.put("tokens", summary.path("tokens").asLong());
      row.put("findings", summary.path("verdict").path("findings"));
      return row;
    }
  }
}
