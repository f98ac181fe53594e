package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.FlatVector;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feed.DataUse;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.Tally;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs by epochs in virtual time; {@link Tally} says which examples are in the model. */
final class EpochsTest {
  private static final String UNEQUAL = "workers.count=4 workers.speeds=[1,0.75,0.5,0.25] ";

  @TempDir Path dir;

  private static RunParts open(String settings) throws Exception {
    return open(ConfigReader.read(null, Tally.settings(settings)));
  }

  private static RunParts open(RunConfig config) throws Exception {
    return RunBuilder.open(config, DataUse.NEW, ReadProgress.NONE, notice -> {});
  }

  private record Ended(
      long[] counts, RunMonitor.Snapshot now, double seconds, List<Metric> metrics) {}

  private static Ended run(String settings) throws Exception {
    try (RunParts parts = open(settings)) {
      List<Metric> metrics = new ArrayList<>();
      RunMonitor monitor = new RunMonitor(parts.config().tokens(), metrics::add);
      try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
        run.start();
        run.run(() -> run.now() > 600, at -> {});
        assertThat(run.finished()).as("finished: %s", settings).isTrue();
        // Without a server, the model is the workers' mean.
        int scale = parts.config().withoutServer() ? parts.config().workers().count() : 1;
        FlatVector model = run.model().vectors().get(ServerState.PARAMETERS);
        return new Ended(Tally.counts(model, scale), monitor.now(), run.now(), metrics);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "strategy=async",
        "strategy=async local-steps.schedule=by-cost grace.window=auto",
        "strategy=async exchange.overlap=true simulation.latency=1s",
        "strategy=async staleness.max=2",
        "strategy=sync",
        "strategy=sync local-steps.schedule=by-cost data.order=short-first data.pack-tokens=8"
      })
  void everyExampleShouldEnterTheModelOncePerEpochWhateverTheSpeeds(String settings)
      throws Exception {
    Ended ended = run(UNEQUAL + "epochs=2 " + settings);
    assertThat(ended.counts()).containsOnly(2);
    assertThat(ended.now().tokens()).isEqualTo(ended.now().budgetTokens());
  }

  @ParameterizedTest
  @ValueSource(strings = {"strategy=async", "exchange.overlap=true", "strategy=sync"})
  void lostRoundsShouldBeHandedOutAgain(String settings) throws Exception {
    // Synchronous workers have no timeout, so their rounds do not survive a lost message.
    String lost = settings.equals("strategy=sync") ? "" : ", cut, lose, corrupt";
    long losses = 0;
    for (int seed = 0; seed < 4; seed++) {
      Path plan =
          Files.writeString(
              dir.resolve("plan.conf"),
              String.format(
                  Locale.ROOT,
                  """
                  faults {
                    seed = %d
                    list = [
                      { kind = kill, who = server, at = %d, downtime = 2 }
                      { kind = poison, who = worker-0, venom = nan, at = 3, seconds = 5 }
                    ]
                    random {
                      from = 1s, for = 60s, mean-between = 3s, least = 1s, most = 5s
                      kinds = [kill, freeze, slow, delay, duplicate, reorder%s]
                    }
                  }
                  """,
                  seed,
                  8 + seed,
                  lost));
      Ended ended =
          run(
              UNEQUAL
                  + "seed="
                  + seed
                  + " epochs=3 workers.step-seconds=0.5 workers.timeout=2s checkpoint.every=3s"
                  + " faults.enabled=true faults.plan=\""
                  + plan
                  + "\" "
                  + settings);
      assertThat(ended.counts()).as("seed %d", seed).containsOnly(3);
      losses +=
          ended.metrics().stream()
              .filter(m -> m instanceof Metric.WorkerEvent e && e.kind() == Metric.Kind.LOST)
              .count();
    }
    assertThat(losses).isPositive();
  }

  @Test
  void aPartOfAnEpochShouldRepeatNoExample() throws Exception {
    long[] counts = run(UNEQUAL + "epochs=1.5").counts();
    assertThat(counts).containsOnly(1, 2);
    assertThat(Arrays.stream(counts).average().orElseThrow()).isBetween(1.4, 1.6);
  }

  @Test
  void tokensOfExamplesShouldBeCountedWithoutPadding() throws Exception {
    Ended ended = run(UNEQUAL + "tokens=1000 data.pack-tokens=8");
    assertThat(ended.counts()).containsOnly(1, 2);
    assertThat(ended.now().tokens()).isEqualTo(ended.now().budgetTokens()).isBetween(1000L, 1024L);
  }

  @Test
  void nobodyShouldWaitLongForASlowWorker() throws Exception {
    Ended ended = run(UNEQUAL + "epochs=1 workers.step-seconds=1 local-steps.count=8");
    double ideal = ended.now().localSteps() / 2.5;
    // A step of the slowest takes 4 s, and a whole round would take it 32 s.
    assertThat(ended.seconds()).isLessThan(ideal + 2 * 4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"strategy=async", "strategy=sync"})
  void aResumedSimulationShouldKeepTheRoundsInProgress(String strategy) throws Exception {
    try (RunParts parts = open(UNEQUAL + "epochs=2 " + strategy)) {
      StateCheckpoints checkpoints = parts.checkpoints(dir, 1, "tally");
      try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(1, m -> {}))) {
        run.start();
        run.run(() -> run.server().version() >= 2, at -> {});
        run.runToRest();
        assertThat(run.server().state().open()).isNotEmpty();
        checkpoints.write(run.state());
      }
      try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(1, m -> {}))) {
        run.restore(checkpoints.readSimulation(checkpoints.latest().checkpoint(), run::lease));
        run.run(() -> false, at -> {});
        assertThat(Tally.counts(run.server().parameters(), 1)).containsOnly(2);
      }
    }
  }

  @Test
  void workersWithoutAServerShouldTakeEachExampleOnce() throws Exception {
    Ended ended =
        run(
            UNEQUAL
                + "epochs=1 strategy=gossip topology.kind=complete local-steps.schedule=by-cost"
                + " local-steps.count=1");
    assertThat(ended.counts()).containsOnly(1);
    assertThat(ended.now().tokens()).isEqualTo(ended.now().budgetTokens());
  }

  @ParameterizedTest
  @CsvSource({"20000, 3", "50000, 2", "122000, 1"})
  void theLengthShouldFollowTheSizeOfAText(int size, int passes) throws Exception {
    Path text = Files.writeString(dir.resolve("text.txt"), "0123456789".repeat(size / 10));
    Map<String, String> settings = TinyRuns.settings(text, "epochs", "auto");
    settings.remove("tokens");
    try (RunParts parts = open(ConfigReader.read(null, settings))) {
      RunConfig config = parts.config();
      assertThat(config.epochs().count()).isEqualTo(passes);
      assertThat(config.tokens() - passes * config.data().size()).isBetween(-3L, 80L);
      assertThat(parts.overview().facts().get("length")).startsWith(passes + " pass");
    }
  }

  @Test
  void anAutomaticLengthShouldBecomeTokensWhereWorkersKeepTheirShards() throws Exception {
    try (RunParts parts = open("epochs=auto workers.count=2 data.partition=dirichlet")) {
      assertThat(parts.config().epochs().off()).isTrue();
      assertThat(parts.dataset().shards()).isEqualTo(2);
      assertThat(parts.overview().facts().get("length")).startsWith("3 passes");
    }
  }

  @Test
  void aNodeWithOtherDataShouldBeRefused() throws Exception {
    try (RunParts parts = open("epochs=1")) {
      RunConfig node =
          ConfigReader.joined(
              ConfigWriter.renderForNodes(parts.config()),
              ConfigReader.set(Map.of("data.options.examples", "95")));
      assertThatThrownBy(() -> RunBuilder.open(node, ReadProgress.NONE, notice -> {}))
          .hasMessageContaining("needs the same data on every node");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "epochs=1 tokens=500 | both epochs and tokens",
        "epochs=0 | above 0",
        "epochs=1 shards.count=3 | shards.count = 3 with epochs",
        "epochs=1 data.partition=dirichlet | data.partition = dirichlet with epochs",
        "data.partition=by-source | examples have none",
        "data.kind=mixture data.mixture=local-methods model.kind=mlp data.order=short-first |"
            + " equally long",
        "data.kind=mixture data.mixture=local-methods model.kind=mlp data.transform=token-noise |"
            + " expected text or chats"
      })
  void whatCannotBeKeptShouldBeRefused(String settings, String reason) {
    assertThatThrownBy(() -> open(settings))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason);
  }
}
