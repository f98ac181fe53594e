package org.estafette.training.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.estafette.training.run.StageMembers.members;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.format.download.Retries;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.StoredWeights;
import org.estafette.notice.Notices;
import org.estafette.simulation.chain.VirtualChain;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feature.stages.ConfiguredStages;
import org.estafette.training.feature.stages.StageFacts;
import org.estafette.training.feature.stages.StageFiles;
import org.estafette.training.feature.stages.StageParts;
import org.estafette.training.memory.WorkerNeed;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StagedRuns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stage hosts on another disk than the coordinator's. */
@Tag("system")
class StageFilesTest {
  @TempDir Path dir;
  private TwoDisks disks;
  private RunParts parts;
  private ConfiguredStages stages;
  private TwoDisks.Run run;
  private final List<AutoCloseable> open = new ArrayList<>();

  @BeforeEach
  void makeDisks() throws IOException {
    disks = new TwoDisks(dir);
    copyModel(disks.a.resolve("model"));
  }

  private static Path copyModel(Path folder) throws IOException {
    Files.createDirectories(folder);
    try (Stream<Path> files = Files.list(StagedRuns.STORIES)) {
      for (Path file : files.toList()) {
        Files.copy(file, folder.resolve(file.getFileName()));
      }
    }
    return folder;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable one : open.reversed()) {
      one.close();
    }
  }

  private void begin(String... settings) throws IOException {
    try (RunParts plain = StagedRuns.open(disks.a, disks.a.resolve("model"), _ -> {}, settings)) {
      RunConfig recorded = plain.config().with(BaseSettings.digest(plain.config()));
      parts = RunBuilder.open(recorded, ReadProgress.NONE, _ -> {});
    }
    open.add(parts);
    stages = ConfiguredStages.find(parts).orElse(null);
    run = disks.new Run(parts.config(), ServedFiles.of(parts, disks.a.resolve("out")));
    open.add(run.served);
  }

  private Optional<StageFiles> files(RunConfig config) throws IOException {
    Retries retries = CoordinatorPatience.retries(disks.patience, ProtocolException.class, _ -> {});
    return StageFiles.of(
        config, new ExtraFiles(run, disks.cache(), retries, Notices.asLines(disks.notices::add)));
  }

  private StageParts host(String... settings) throws IOException {
    RunConfig config = run.onNode(settings);
    StageParts host =
        StageParts.open(
            config, files(config).orElseThrow(), false, Notices.asLines(disks.notices::add));
    open.add(host);
    return host;
  }

  /** The bytes of weights that a host fetches for a stage of that chain. */
  private long fetched(StageParts host, int index, int... ends) throws IOException {
    long before = cached();
    host.stage(stages.plan(1, members(ends), false), index, false, null).close();
    return cached() - before;
  }

  private long cached() throws IOException {
    try (Stream<Path> all = Files.walk(disks.b)) {
      return all.filter(p -> p.toString().contains("/content/") && Files.isRegularFile(p))
          .mapToLong(p -> p.toFile().length())
          .sum();
    }
  }

  private long bytes(String regex) {
    StoredWeights base = stages.base().orElseThrow();
    return base.layout().tensors().stream()
        .filter(t -> t.name().matches(regex))
        .mapToLong(t -> base.get(t.name()).bytes().byteSize())
        .sum();
  }

  @ParameterizedTest
  @CsvSource({"2, auto", "2, q4_0", "0, auto"})
  void hostsWithoutDataOrModelLearnWhatOneMachineLearns(String rank, String base)
      throws IOException {
    begin("model.lora.rank", rank, "model.base", base, "inner.optimizer", "sgd");
    List<StageParts> hosts = List.of(host(), host(), host());
    ChainPlan plan = stages.plan(1, members(2, 3, 5), false);
    assertThat(plan.microBatches()).as("more than the step's sequences").isGreaterThan(2);
    assertThat(plan.length()).isLessThan(256);
    VirtualChain link =
        new VirtualChain(
            plan,
            (index, sender) -> {
              try {
                // Over a quantized base, kept activations are rounded, and recomputed ones are not.
                boolean recompute = index == 1 && base.equals("auto");
                return hosts.get(index).stage(plan, index, recompute, sender);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
    Float32Vector x = parts.model().initialParameters();
    Float32Vector ofChain = Float32Vector.allocate(x.length());
    Float32Vector ofOne = Float32Vector.allocate(x.length());
    TrainedRound chain = train(stages.newTrainer(plan, 0, null, link), x, ofChain);
    TrainedRound one = train(parts.engine().newTrainer(0, null), x, ofOne);
    assertThat(chain.tokens()).isEqualTo(one.tokens());
    assertThat(chain.meanLoss()).isCloseTo(one.meanLoss(), within(1e-5));
    ofChain.axpy(-1, ofOne);
    assertThat(ofChain.squaredNorm()).isLessThan(1e-8 * ofOne.squaredNorm());
    assertThat(run.asked).as("the manifest, which lists the data").isFalse();
    assertThat(cached()).isEqualTo(rank.equals("0") ? 0 : bytes(".*"));
  }

  private static TrainedRound train(LocalTrainer trainer, Float32Vector x, Float32Vector delta) {
    try (trainer) {
      trainer.load(x);
      TrainedRound round = trainer.train(new TrainOrder(3, 0, 0, 5, 1), () -> false);
      trainer.pseudoGradient(delta);
      return round;
    }
  }

  @Test
  void aHostFetchesItsLayersOnceAndOnlyWhatANewRangeAdds() throws IOException {
    begin("model.base", "q4_0");
    StageParts host = host();
    assertThat(fetched(host, 1, 1, 3, 5)).isPositive().isEqualTo(bytes(".*\\.[12]\\..*"));
    disks.sent.set(0);
    fetched(host, 1, 1, 3, 5);
    assertThat(disks.sent).as("the base of a range that stays is kept").hasValue(0);
    assertThat(fetched(host, 1, 2, 4, 5)).isEqualTo(bytes(".*\\.3\\..*"));
    assertThat(fetched(host(), 1, 1, 4, 5)).isZero();
    assertThat(disks.notices.getLast()).contains("this stage's layers are in the cache");
  }

  @Test
  void aBrokenTransferGoesOnWhereItStopped() throws IOException {
    begin();
    StageParts host = host();
    List<Long> offsets = new CopyOnWriteArrayList<>();
    disks.link =
        (in, from) -> {
          byte[] all = in.readAllBytes();
          offsets.add(from);
          boolean json =
              all.length > 0 && new String(all, StandardCharsets.UTF_8).startsWith("{\"");
          return new ByteArrayInputStream(all, 0, json ? all.length : Math.min(all.length, 30_000));
        };
    assertThat(fetched(host, 1, 1, 2, 5)).isEqualTo(bytes(".*\\.1\\..*"));
    assertThat(offsets).contains(30_000L);
  }

  @Test
  void aTensorThatArrivesDamagedIsRefused() throws IOException {
    begin();
    StageParts host = host();
    disks.link =
        (in, _) -> {
          byte[] all = in.readAllBytes();
          all[all.length - 1] ^= (byte) (all.length == 64 * 64 * 4 ? 1 : 0);
          return new ByteArrayInputStream(all);
        };
    assertThatThrownBy(() -> fetched(host, 1, 1, 2, 5))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("arrived twice with another content");
  }

  @Test
  void aListWhoseSizesDoNotFitTheModelIsRefused() throws IOException {
    begin();
    StageParts host = host();
    disks.link =
        (in, _) ->
            new ByteArrayInputStream(
                new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .replace("FLOAT32", "BFLOAT16")
                    .getBytes(StandardCharsets.UTF_8));
    assertThatThrownBy(() -> fetched(host, 1, 1, 2, 5))
        .hasMessageContaining("description of the model is not valid: it has no ");
    assertThat(cached()).isZero();
  }

  @Test
  void aCopyOfTheModelIsMappedAndAnotherModelIsNot() throws IOException {
    begin();
    Path copy = copyModel(disks.b.resolve("model"));
    assertThat(fetched(host(), 0, 2, 5)).isZero();
    Path weights = copy.resolve("model.safetensors");
    byte[] other = Files.readAllBytes(weights);
    other[other.length - 2] ^= 1;
    Files.delete(weights);
    Files.write(weights, other);
    assertThatThrownBy(() -> host("model.init", "@/model"))
        .hasMessageContaining("--base " + copy + " is not the run's model");
    assertThat(fetched(host(), 0, 2, 5)).isPositive();
    assertThat(disks.notices).anyMatch(line -> line.endsWith("so this stage fetches its layers"));
  }

  @Test
  void aPlanForAnotherModelIsRefusedBeforeAnythingIsFetched() throws IOException {
    begin();
    StageParts host = host();
    assertThatThrownBy(() -> fetched(host, 0, 2, 6)).hasMessageContaining("(expected 5 layers");
    assertThat(cached()).isZero();
  }

  @Test
  void aNodeIsAStageOnlyIfTheRunAsksOrTheWholeModelDoesNotFit() throws IOException {
    begin();
    StageFiles files = files(run.onNode()).orElseThrow();
    assertThat(StageParts.isNeeded(run.onNode(), files.facts())).isFalse();
    assertThat(StageParts.isNeeded(run.onNode("stages.count", "2"), files.facts())).isTrue();
    WorkerNeed need = new WorkerNeed(1L << 40, 0, 0);
    StageFacts large = new StageFacts(512, 1, need, 1 << 20);
    assertThat(StageParts.isNeeded(run.onNode(), large)).isTrue();
    assertThat(StageParts.isNeeded(run.onNode("stages.count", "1"), large)).isFalse();
    assertThat(StageParts.isNeeded(run.onNode("compute.memory", "1MB"), large)).isFalse();
    assertThatThrownBy(() -> host("compute.memory", "1MB"))
        .hasMessageContaining("a stage with one layer needs");
  }

  @Test
  void aRunThatCannotHaveStagesOffersNone() throws IOException {
    begin("stages.count", "1");
    assertThat(files(run.onNode())).isEmpty();
    begin("files.serve-data", "false");
    assertThat(files(run.onNode())).as("a stage would see the data").isEmpty();
  }

  @Test
  void aNodeThatIsTooSmallForAWorkerShouldFetchNothing() throws IOException {
    begin("stages.count", "1");
    assertThatThrownBy(() -> run.join("compute.memory", "1MB").release().run())
        .hasMessageMatching("1 worker needs at least .* of compute.memory\\), so nothing was .*");
    assertThat(disks.sent.get()).isLessThan(1000);
    run.join().release().run();
    assertThat(disks.sent.get()).isGreaterThan(100_000);
  }
}
