package org.estafette.training.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.table.TableDataset;
import org.estafette.algorithm.table.TableSchema;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.TensorSpec;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Workers that cover different parameters, with the other features of a run. */
public class SimulatedSitesTest {
  private static final int ROWS = 12_800;

  @TempDir Path dir;

  /** The class is the sign of x0 + x1. Site 0 has x0, site 1 has x1, and nobody has x2. */
  public static final class Sites implements DatasetProvider {
    @Override
    public Dataset open(DatasetRequest request) {
      return TableDataset.ofSites(TableSchema.numeric(3, List.of(), 2), rows(false), rows(true), 1);
    }

    private static RowTable rows(boolean heldOut) {
      Random random = new Random(heldOut ? 1 : 2);
      RowTable table = new RowTable(3, new float[3 * 512], new int[512], new int[512]);
      for (int r = 0; r < table.rows(); r++) {
        float first = (float) random.nextGaussian();
        float second = (float) random.nextGaussian();
        table.labels()[r] = first + second > 0 ? 1 : 0;
        table.sources()[r] = r % 2;
        table.features()[3 * r] = heldOut || r % 2 == 0 ? first : Float.NaN;
        table.features()[3 * r + 1] = heldOut || r % 2 == 1 ? second : Float.NaN;
        table.features()[3 * r + 2] = Float.NaN;
      }
      return table;
    }
  }

  private static RunParts parts(String settings) throws Exception {
    Map<String, String> all = new LinkedHashMap<>();
    all.put("data.kind", Sites.class.getName());
    all.put("model.kind", "modn");
    all.put("model.batch", "32");
    all.put("workers.count", "2");
    all.put("workers.speeds", "[1, 0.7]");
    all.put("tokens", String.valueOf(ROWS));
    all.put("simulation.bandwidth", "50000");
    for (String setting : settings.split(" ", -1)) {
      all.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    return RunBuilder.open(ConfigReader.read(null, all), ReadProgress.NONE, notice -> {});
  }

  private static SimulatedRun start(RunParts parts) {
    SimulatedRun run = new SimulatedRun(parts, new RunMonitor(ROWS, m -> {}));
    run.start();
    return run;
  }

  private static Float32Vector copy(SimulatedRun run) {
    Float32Vector x = Float32Vector.allocate(run.server().parameters().length());
    x.copyFrom(run.server().parameters());
    return x;
  }

  private static Float32Vector finish(SimulatedRun run) {
    run.run(() -> false, at -> {});
    assertThat(run.finished()).isTrue();
    return copy(run);
  }

  private static double[] numbers(Float32Vector x) {
    return LongStream.range(0, x.length()).mapToDouble(x::get).toArray();
  }

  @ParameterizedTest
  @CsvSource({
    "strategy=async",
    "strategy=sync",
    "exchange.codec=1-bit",
    "exchange.codec=top-k exchange.overlap=on",
    "strategy=sync exchange.codec=fragments",
    "inner.optimizer=muon shards.choice=proportional",
    "tuning=off local-steps.count=5 mailbox=delayed-nesterov exchange.overlap=off"
  })
  void sitesShouldLearnWhatNeitherKnowsAndLeaveTheRest(String settings) throws Exception {
    try (RunParts parts = parts(settings);
        SimulatedRun run = start(parts);
        DeviceTrainer judge = parts.javaEngine().newTrainer()) {
      Float32Vector first = copy(run);
      Float32Vector last = finish(run);
      judge.load(last);
      assertThat(judge.score(16).accuracy()).as("one column gives 0.75").isGreaterThan(0.85);
      TensorSpec nobodys = judge.model().layout().get("encoders.2.hidden.weight");
      assertThat(numbers(last.view(nobodys))).isEqualTo(numbers(first.view(nobodys)));
    }
  }

  @ParameterizedTest
  @CsvSource({"strategy=async", "strategy=sync", "exchange.codec=8-bit outer.rule=nesterov"})
  void shouldResumeBitForBitFromACheckpoint(String settings) throws Exception {
    try (RunParts parts = parts("exchange.overlap=off " + settings)) {
      Float32Vector whole;
      try (SimulatedRun run = start(parts)) {
        whole = finish(run);
      }
      StateCheckpoints checkpoints = parts.checkpoints(dir, 2, "sites");
      try (SimulatedRun run = start(parts)) {
        run.run(() -> run.server().version() >= 3, at -> {});
        run.runToRest();
        assertThat(run.finished()).isFalse();
        checkpoints.write(run.state());
      }
      try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(ROWS, m -> {}))) {
        run.restore(
            checkpoints.readSimulation(
                requireNonNull(checkpoints.latest().checkpoint()), run::lease));
        assertThat(numbers(finish(run))).isEqualTo(numbers(whole));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "strategy=gossip, a run without a server",
    "strategy=relay, a run without a server",
    "strategy=sync outer.aggregation.rule=median workers.count=3 workers.speeds=[], whole pushes",
    "strategy=sync privacy.secure-aggregation=true, the server sees only the sum"
  })
  void whatCannotWorkShouldBeRefusedWithTheReason(String settings, String reason) {
    assertThatThrownBy(
            () -> {
              try (RunParts parts = parts(settings)) {
                start(parts).close();
              }
            })
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("only some of the parameters")
        .hasMessageContaining(reason);
  }
}
