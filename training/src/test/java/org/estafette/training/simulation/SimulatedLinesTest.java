package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rounds take five seconds, and a run has twenty of them in all. */
final class SimulatedLinesTest {
  private static final String COMMON =
      "tokens=3200 workers.count=4 local-steps.schedule=fixed exchange.codec=none"
          + " exchange.overlap=false evaluation.sample=0 evaluation.every=1 checkpoint.every=1h ";
  private static final String HOMES = " @upload=1e4 @download=4e4 ";

  private static final String SCHEDULED =
      "tuning=on tokens=12800 local-steps.count=1 local-steps.schedule=by-cost exchange.codec=auto"
          + " outer.weight=by-agreement ";

  @TempDir Path dir;

  /**
   * @param model its bytes
   * @param trained when the last round ended
   * @param ended when the final model was validated
   */
  private record Outcome(double model, double trained, double ended, List<Metric> metrics) {
    long tokensOf(String worker) {
      return metrics.stream()
          .mapToLong(
              m -> m instanceof Metric.PushRecord p && p.worker().equals(worker) ? p.tokens() : 0)
          .sum();
    }

    List<String> advice() {
      return metrics.stream()
          .flatMap(m ->
              m instanceof Metric.RunEvent e && EventTopic.of(e).orElse(null) == EventTopic.LINK
                  ? Stream.of(e.text())
                  : Stream.empty())
          .toList();
    }

    double firstPush(String worker) {
      return metrics.stream()
          .filter(m -> m instanceof Metric.PushRecord p && p.worker().equals(worker))
          .mapToDouble(m -> ((Metric.PushRecord) m).seconds())
          .min()
          .orElseThrow();
    }
  }

  /** The settings are parted by spaces, and @ stands for the section of the lines. */
  private Outcome run(String settings) throws Exception {
    Map<String, String> keys = new LinkedHashMap<>();
    for (String setting : (COMMON + settings).replace("@", "simulation.lines.").split(" +", 0)) {
      String[] pair = setting.split("=", 2);
      keys.put(pair[0], pair[1]);
    }
    List<Metric> metrics = new ArrayList<>();
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir), keys)) {
      SimulatedRun run =
          new SimulatedRun(parts, new RunMonitor(parts.config().tokens(), metrics::add));
      double trained;
      try (run) {
        run.start();
        run.run(() -> false, _ -> {});
        assertThat(run.finished()).isTrue();
        assertThat(run.cannotResume() || parts.config().simulation().lines() == null).isTrue();
        trained = run.now();
        run.validate();
      }
      assertThat(run.leaks()).isNull();
      double model = (double) Float.BYTES * parts.model().layout().length();
      return new Outcome(model, trained, run.now(), metrics);
    }
  }

  @Test
  void randomWeightsShouldNotTravelWholeUnlessTheSettingsAreReleasedOnes() throws Exception {
    String slow = "exchange.codec=auto outer.rule=sgd @download=1e3 ";

    Outcome seeded = run(slow + "outer.weight=by-agreement");
    Outcome released = run(slow + "outer.weight=by-speed");

    double wholeDownload = seeded.model() / 1e3;
    assertThat(released.firstPush("worker-1") - seeded.firstPush("worker-1"))
        .isGreaterThan(0.8 * wholeDownload);
  }

  @Test
  void workersShouldShareTheLineOfTheServer() throws Exception {
    Outcome free = run("strategy=sync" + HOMES);
    Outcome shared = run("strategy=sync @coordinator-upload=1e4 @coordinator-download=2e4" + HOMES);
    double model = free.model();
    assertThat(free.ended()).isCloseTo(5 * (model / 4e4 + 5 + model / 1e4), within(1e-6));
    assertThat(shared.ended()).isCloseTo(5 * (4 * model / 1e4 + 5 + 4 * model / 2e4), within(1e-6));
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "4-bit", "auto"})
  void linesThatNobodySharesShouldBeAsFastAsLinks(String codec) throws Exception {
    String both = "strategy=sync simulation.latency=100ms exchange.codec=" + codec;
    assertThat(run(both + " @upload=5e3 @download=5e3").ended())
        .isCloseTo(run(both + " simulation.bandwidth=5e3").ended(), within(1e-6));
  }

  @Test
  void theCodecShouldLearnOfASlowCoordinator() throws Exception {
    String slow = "strategy=sync @coordinator-upload=1e4 @coordinator-download=1e4";
    assertThat(run(slow + " exchange.codec=auto").ended()).isLessThan(0.6 * run(slow).ended());
  }

  @Test
  void aWorkerBesideTheServerShouldHaveNoLinkAndANodeItsOwnLine() throws Exception {
    Outcome run =
        run(
            "workers.count=2 @first-beside=true simulation.latency=1s"
                + " simulation.nodes=[{at:3,upload:5e3}]"
                + HOMES);
    double down = run.model() / 4e4;
    assertThat(run.firstPush("worker-0")).isEqualTo(5);
    assertThat(run.firstPush("worker-1")).isCloseTo(3 + down + 5 + run.model() / 1e4, within(1e-6));
    assertThat(run.firstPush("worker-2")).isCloseTo(3 + down + 5 + run.model() / 5e3, within(1e-6));
  }

  @ParameterizedTest
  @ValueSource(strings = {"gossip", "relay"})
  void modelsForTheCoordinatorShouldLoadTheLines(String strategy) throws Exception {
    // The steps are so short that no model can travel unnoticed meanwhile.
    String peers = "workers.step-seconds=0.1 strategy=" + strategy + HOMES;
    Outcome plain = run(peers);
    assertThat(run(peers + "evaluation.every=0.2").trained()).isGreaterThan(plain.trained() + 1);
    assertThat(run(peers + "checkpoint.every=5s").trained()).isGreaterThan(plain.trained() + 1);
    Outcome narrow = run(peers + "@coordinator-download=1e3");
    assertThat(narrow.ended() - narrow.trained())
        .as("the four final models")
        .isCloseTo(4 * narrow.model() / 1e3, within(1e-6));
  }

  @Test
  void aNewcomerShouldWaitForItsModel() throws Exception {
    String peers = "strategy=gossip tokens=9600 gossip.asynchronous=true simulation.nodes=";
    Outcome slow = run(peers + "[{at:7,download:2e3}]");
    assertThat(slow.firstPush("worker-4"))
        .isGreaterThanOrEqualTo(run(peers + "[{at:7}]").firstPush("worker-4") + slow.model() / 2e3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync", "gossip", "relay"})
  void aRunWithDeathsAndFaultsShouldEndAndBeRepeatable(String strategy) throws Exception {
    Path plan =
        Files.writeString(
            dir.resolve("faults.conf"),
            "faults.list = [{ kind = cut, from = worker-0, to = worker-2, at = 3, seconds = 9 }]");
    String settings =
        "strategy="
            + strategy
            + HOMES
            + "@coordinator-upload=2e4 @first-beside=true simulation.jitter=0.2"
            + " simulation.deaths=[{at:7,slot:1,downtime:4}] faults.enabled=true faults.plan=\""
            + plan
            + '"';
    assertThat(run(settings)).isEqualTo(run(settings));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "@upload=1 simulation.bandwidth=1 | set simulation.lines.upload and",
        "@first-beside=true simulation.nodes=[{bandwidth:1}] | give the node an upload",
        "simulation.nodes=[{upload:1,bandwidth:1}] | give the node an upload",
        "simulation.nodes=[{download:-1}] | upload or download = bytes per second >= 0",
      })
  void shouldRefuseWhatContradictsLines(String settings, String advice) {
    assertThatThrownBy(() -> run(settings))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(advice);
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync"})
  void machinesShouldTrainWhileTheirBytesTravel(String strategy) throws Exception {
    String slow =
        SCHEDULED + "simulation.latency=1s @upload=1e4 @download=1e4 strategy=" + strategy;

    assertThat(run(slow + " exchange.overlap=auto").trained())
        .as("100 steps for each of four")
        .isLessThan(122);
    assertThat(run(slow).trained()).isGreaterThan(125);
  }

  @ParameterizedTest
  @ValueSource(strings = {"gossip", "relay"})
  void peersOnSlowLinesShouldBeToldThatAServerCompresses(String strategy) throws Exception {
    String peers = SCHEDULED + "strategy=" + strategy;

    assertThat(run(peers + " @upload=1e4 @download=1e4").advice())
        .singleElement()
        .asString()
        .contains("held back by the lines of", "strategy = async, which compresses");
    assertThat(run(peers + " @upload=1e7 @download=1e7").advice()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync"})
  void aHopelessLineShouldBeNamedAndNotSlowTheOthersDown(String strategy) throws Exception {

    Outcome run =
        run(
            SCHEDULED
                + "tokens=25600 workers.count=2 simulation.nodes=[{upload:8,download:1e5}]"
                + " strategy="
                + strategy
                + " exchange.overlap=auto");

    assertThat(run.trained()).as("400 steps for each of two").isLessThan(440);
    assertThat(run.tokensOf("worker-2")).isLessThan(run.tokensOf("worker-0") / 10);
    assertThat(run.advice()).singleElement().asString().contains("the line of worker-2");
  }

  @Test
  void aMiniatureShouldLoadTheLinesAsItsModelWouldAndPayForItsProcessors() throws Exception {
    Outcome plain = run(HOMES);
    double parameters = plain.model() / Float.BYTES;
    double[] trained = new double[2];
    for (int i = 0; i < trained.length; i++) {
      double scale = i == 0 ? 2 : 1e9 / parameters;
      trained[i] =
          run("simulation.parameters="
                  + scale * parameters
                  + " @upload="
                  + scale * 1e4
                  + " @download="
                  + scale * 4e4)
              .trained();
    }

    assertThat(trained[0]).isCloseTo(plain.trained(), withinPercentage(0.1));
    // Each of a worker's five rounds copies a billion parameters more than ten times.
    assertThat(trained[1]).isGreaterThan(plain.trained() + 5 * 2);
  }

  @Test
  void guestsShouldBeSlowerThanMembersWithRelay() throws Exception {
    String relay = HOMES + "strategy=relay @first-beside=true @coordinator-upload=1e4 ";

    assertThat(run(relay + "@guests=true").trained()).isGreaterThan(1.1 * run(relay).trained());
  }
}
