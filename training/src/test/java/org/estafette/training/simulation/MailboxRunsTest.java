package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.StepNumbers;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.PendingCopy;
import org.estafette.history.HistoryListener;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.feed.DataUse;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whatever a mailbox does, a run ends with each sample in its model once. */
final class MailboxRunsTest {
  private static final int CONTEXT = 8;
  private static final int BATCH = 4;
  private static final int STEPS = 60;

  private static final String COMMON =
      "model.gpt.layers=1 model.gpt.width=16 model.gpt.heads=2 model.context=8 model.batch=4"
          + " epochs=1 evaluation.every=1 evaluation.batches=1 guard.norm-factor=off"
          + " guard.outliers=false simulation.jitter=0.2 workers.count=3 workers.speeds=[1,0.7,0.3]"
          + " exchange.codec=none simulation.deaths=[{at:9,slot:1,downtime:12},{at:30,slot:0}]"
          + " mailbox=own mailboxes.own.policy="
          + FickleMailbox.class.getName();

  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({
    "tuning=on exchange.overlap=off",
    "tuning=on exchange.overlap=on simulation.latency=300ms",
    "tuning=off outer.rule=sgd local-steps.count=3",
    "tuning=off outer.rule=sgd local-steps.count=2 grace.quorum=2 grace.window=1s"
  })
  void eachSampleShouldBeInTheModelOnce(String settings) throws Exception {
    for (int seed = 0; seed < 5; seed++) {
      try (RunParts parts = open(settings + " mailboxes.own.seed=" + seed);
          SimulatedRun run =
              new SimulatedRun(
                  parts,
                  new RunMonitor(parts.config().tokens(), _ -> {}),
                  null,
                  HistoryListener.NONE,
                  null,
                  () -> new Marker(parts.model().layout().length()),
                  false)) {
        FlatVector x = run.server().parameters();
        double[] before = LongStream.range(0, x.length()).mapToDouble(x::get).toArray();
        run.start();
        run.run(() -> false, _ -> {});
        assertThat(run.finished()).as("seed %d", seed).isTrue();
        FlatVector after = run.server().parameters();
        assertThat(
                LongStream.range(0, STEPS * BATCH)
                    .map(i -> Math.round(before[(int) i] - after.get(i))))
            .as("seed %d", seed)
            .containsOnly(1L);
      }
    }
  }

  private RunParts open(String more) throws IOException {
    StringBuilder text = new StringBuilder();
    new SplittableRandom(1)
        .ints(STEPS * BATCH * CONTEXT + 1, 'A', 'z')
        .forEach(text::appendCodePoint);
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("data.path", Files.writeString(dir.resolve("text.txt"), text).toString());
    settings.put("data.cache", dir.resolve("cache").toString());
    settings.put(
        "data.validation",
        Files.writeString(dir.resolve("other.txt"), "Another text. ".repeat(20)).toString());
    for (String setting : (COMMON + " " + more).split(" ", 0)) {
      settings.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    return RunBuilder.open(
        ConfigReader.read(null, settings), DataUse.NEW, ReadProgress.NONE, _ -> {});
  }

  /** Its update is 1 at the numbers of its samples, and 0 elsewhere. */
  private static final class Marker implements LocalTrainer {
    private final long dimension;
    private long first;
    private long samples;

    Marker(long dimension) {
      this.dimension = dimension;
    }

    @Override
    public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
      first = StepNumbers.firstSample(order.shardStep(), BATCH);
      samples = order.steps() * Math.round(order.share() * BATCH);
      return new TrainedRound(order.steps(), samples * CONTEXT, 1, 1, 1e-3 * order.steps());
    }

    @Override
    public void pseudoGradient(FlatVector into) {
      into.fill(0);
      LongStream.range(first, first + samples).forEach(i -> into.set(i, 1));
    }

    @Override
    public long dimension() {
      return dimension;
    }

    @Override
    public Precision precision() {
      return Precision.FLOAT32;
    }

    @Override
    public void load(FlatVector parameters) {}

    @Override
    public void startOverlap() {}

    @Override
    public PendingCopy startBaseUpload(FlatVector x) {
      return PendingCopy.DONE;
    }

    @Override
    public void endOverlap() {}

    @Override
    public TrainerState state() {
      return new TrainerState(0, List.of());
    }

    @Override
    public void restore(TrainerState state) {}

    @Override
    public void close() {}
  }
}
