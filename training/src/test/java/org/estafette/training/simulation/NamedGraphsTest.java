package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Gossip and relay run on the graph that is named, and in common rounds, or say that they do not.
 */
final class NamedGraphsTest {
  private static final String THREE_JOIN =
      " workers.count=1 simulation.nodes=[{at:3},{at:9},{at:14}]";
  private static final String ONE_DIES = " workers.count=5 simulation.deaths=[{at:12,slot:0}]";

  /** The last worker's round takes 100 s, and the first worker is three hops away from it. */
  private static final String ONE_IS_SLOW =
      " topology.kind=chain workers.count=4 workers.speeds=[1,1,1,0.05]";

  @TempDir Path dir;

  private final List<Metric> metrics = new ArrayList<>();

  /** Returns the number of neighbours' messages that rounds have gone without. */
  private long run(String settings) throws IOException {
    Map<String, String> keys = new LinkedHashMap<>();
    for (String setting : ("tokens=4800 strategy=" + settings).split(" +", 0)) {
      keys.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir), keys)) {
      RunMonitor monitor = new RunMonitor(parts.config().tokens(), metrics::add);
      try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
        run.start();
        run.run(() -> run.now() > 10_000, _ -> {});
        assertThat(run.finished()).isTrue();
      }
      return Objects.requireNonNull(monitor.now().updates().exchanges()).held();
    }
  }

  /** The last neighbours of each worker whose first ones have changed, as in "0:13 1:02". */
  private String neighbours() {
    Map<String, String> last = new TreeMap<>();
    for (Metric metric : metrics) {
      if (metric instanceof Metric.WorkerEvent e && e.reason().startsWith("neighbours are now")) {
        last.put(e.worker().replace("worker-", ""), e.reason().replaceAll("\\(.*|\\D", ""));
      }
    }
    return last.entrySet().stream()
        .map(e -> e.getKey() + ":" + e.getValue())
        .collect(Collectors.joining(" "));
  }

  private List<String> notes() {
    return metrics.stream()
        .flatMap(m ->
            m instanceof Metric.RunEvent e && e.text().startsWith("note: ")
                ? Stream.of(e.text())
                : Stream.empty())
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "gossip topology.kind=ring, 0:13 1:02 2:13",
    "gossip topology.kind=ring gossip.method=push-sum, 0:13 1:02 2:13",
    "gossip topology.kind=ring gossip.method=ad-psgd, 0:13 1:02 2:13",
    "gossip topology.kind=complete, 0:123 1:023 2:013",
    "relay topology.kind=star, 0:123",
    "relay topology.kind=chain, 0:1 1:02 2:13",
    "relay relay.trees=double, 0:12 1:023 2:013"
  })
  void workersThatJoinShouldFormTheNamedGraph(String settings, String expected) throws IOException {
    run(settings + THREE_JOIN);

    assertThat(neighbours()).isEqualTo(expected);
    assertThat(notes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "gossip topology.kind=ring, 1:24 4:13",
    "gossip topology.kind=star, 1:234 2:1 3:1 4:1",
    "relay topology.kind=binary-tree, 1:2 2:134 3:2"
  })
  void theSurvivorsShouldFormTheNamedGraph(String settings, String expected) throws IOException {
    run(settings + ONE_DIES);

    assertThat(neighbours()).isEqualTo(expected);
    assertThat(notes()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"hypercube", "edges topology.edges=[[0,1],[0,2],[1,3],[2,3]]"})
  void aGraphThatThreeCannotFormShouldBeCalledRepaired(String kind) throws IOException {
    run(
        "gossip workers.count=4 simulation.deaths=[{at:7,slot:1,downtime:12}] topology.kind="
            + kind);

    assertThat(notes()).hasSize(2);
    assertThat(notes().getFirst())
        .contains("the 3 workers that are present cannot form", "repaired");
    assertThat(notes().getLast()).contains("the 4 workers form");
    assertThat(neighbours()).isEqualTo("0:12 3:12");
  }

  @Test
  void aGraphOnWhichTheMethodWouldDivergeShouldNotBeFormed() throws IOException {
    run("gossip gossip.method=d2" + THREE_JOIN);

    assertThat(neighbours()).isEqualTo("0:12 1:03 2:0");
    assertThat(notes()).singleElement().asString().contains("the 4 workers", "ring");
  }

  @Test
  void aNodeWithTwoPlacesShouldBeRefused() {
    assertThatThrownBy(() -> run("gossip topology.places=[hub,left,hub]"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("names hub for the places 0 and 2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"gossip", "relay"})
  void roundsShouldWaitForASlowWorker(String strategy) throws IOException {
    assertThat(run(strategy + ONE_IS_SLOW)).isZero();
    assertThat(notes()).isEmpty();
  }

  @Test
  void aChosenTimeoutShouldHoldAndBeNamedOnce() throws IOException {
    assertThat(run("gossip gossip.timeout=30s" + ONE_IS_SLOW)).isPositive();
    assertThat(notes())
        .singleElement()
        .asString()
        .contains("not all rounds are synchronous", "gossip.timeout");
  }

  @Test
  void aLostMessageShouldNotHoldUpSlowWorkersForEver() throws IOException {
    Path plan =
        Files.writeString(
            dir.resolve("faults.conf"),
            "faults.list = [{ kind = cut, from = worker-0, to = worker-1, at = 3, seconds = 9999"
                + " }]");

    assertThat(run("gossip faults.enabled=true faults.plan=\"" + plan + '"' + ONE_IS_SLOW))
        .isPositive();
    assertThat(notes()).singleElement().asString().contains("without a neighbour's message");
  }
}
