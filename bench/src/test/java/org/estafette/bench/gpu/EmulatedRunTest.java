package org.estafette.bench.gpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.estafette.actor.session.OpenedRun;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.Scorer;
import org.estafette.cache.UserCache;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.device.FrozenMatrix;
import org.estafette.device.cuda.EmulatedProvider;
import org.estafette.device.cuda.Emulation;
import org.estafette.memory.StoredWeights;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.ConfigSource;
import org.estafette.training.machine.DeviceCosts;
import org.estafette.training.machine.DeviceProof;
import org.estafette.training.machine.DeviceTrial;
import org.estafette.training.machine.ProofModel;
import org.estafette.training.machine.WorkerChoice;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.memory.MemoryPlan;
import org.estafette.training.memory.NodeMemory;
import org.estafette.training.memory.Placement;
import org.estafette.training.memory.Saving;
import org.estafette.training.memory.WorkerNeed;
import org.estafette.training.python.PlayedMachine;
import org.estafette.training.python.PlayedMachine.Card;
import org.estafette.training.python.PlayedMachine.Fault;
import org.estafette.training.run.FittedInputs;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How runs choose and prove GPUs, and whether what they plan can be allocated. */
class EmulatedRunTest {
  private static final long MIB = 1 << 20;

  /** What the allocator leaves to the driver. */
  private static final long RESERVE = 256 * MIB;

  private static final String AGREES = ", in bfloat16; agrees with the reference";

  /** Shared, because a proof takes the emulator a second. */
  @TempDir static Path verdicts;

  @TempDir Path dir;
  private final List<String> notices = new ArrayList<>();
  private Emulation emulation;

  @BeforeEach
  void install() {
    assumeTrue(Devices.gpus().isEmpty(), "skipped: there is a GPU here");
    emulation = EmulatedGpuTest.emulation(0);
    EmulatedProvider.install(emulation, 1);
    System.setProperty(UserCache.VARIABLE, verdicts.toString());
  }

  @AfterEach
  void remove() {
    EmulatedProvider.install(null, 0);
    System.clearProperty(UserCache.VARIABLE);
  }

  private void forgetVerdicts() {
    System.setProperty(UserCache.VARIABLE, dir.resolve("cache").toString());
  }

  private String describe(String device) {
    try (WorkerDevices devices =
        WorkerDevices.open(new Processors(device, null), Notices.asLines(notices::add))) {
      return devices.describe();
    }
  }

  private RunConfig config(String device) throws IOException {
    Path text = Files.writeString(dir.resolve("text.txt"), "the quick brown fox\n".repeat(2000));
    Map<String, String> settings = new HashMap<>();
    settings.putAll(Map.of("data.path", text.toString(), "device", device, "tuning", "off"));
    settings.putAll(Map.of("model.gpt.layers", "4", "model.gpt.width", "256"));
    settings.putAll(Map.of("model.context", "64", "model.batch", "8", "workers.count", "1"));
    settings.putAll(Map.of("compute.precision", "auto", "run.folder", dir.toString()));
    return ConfigReader.read(null, settings);
  }

  private RunParts fitted(String device) throws IOException {
    return fitted(config(device));
  }

  private RunParts fitted(RunConfig config) throws IOException {
    Set<Saving> savings = Set.of(Saving.BATCH, Saving.RECOMPUTE);
    Placement placement =
        new Placement(new WorkerChoice(1, ""), true, false, 0, savings, savings, false);
    try (FittedInputs fitted =
        OpenedRun.fresh(config, null, ConfigSource.SAME)
            .fit(placement, ReadProgress.NONE, Notices.asLines(notices::add))) {
      return RunBuilder.build(fitted.inputs(), fitted.machine(), Settings.NONE);
    }
  }

  private long planned() throws IOException {
    try (RunParts parts = fitted("auto")) {
      return parts.memory().orElseThrow().need().gpu();
    }
  }

  @Test
  void aGpuShouldProveItselfOnlyOnce() {
    assertThat(describe("auto")).isEqualTo("emulated GPU (1 GB) as emulated:0" + AGREES);
    Map<String, Integer> ran = emulation.ran();
    assertThat(describe("emulated:0")).endsWith(AGREES);
    assertThat(emulation.ran()).isEqualTo(ran);
    assertThat(emulation.used()).isZero();
    assertThat(notices).isEmpty();
  }

  @Test
  @Tag("nightly")
  void theProofShouldUseTheTensorCoresAndLeaveRoomForOtherRounding() {
    forgetVerdicts();
    List<DeviceTrial> trials =
        DeviceTrial.builtIn().stream().filter(trial -> !trial.name().equals("cpu")).toList();
    assertThat(trials).hasSize(2);
    for (DeviceTrial trial : trials) {
      DeviceProof.Verdict verdict = trial.proof().proveAnew();
      assertThat(verdict.gradientError()).isLessThan(verdict.tolerance() / 4);
      assertThat(verdict.lossError()).isLessThan(verdict.tolerance() / 40);
    }
    assertThat(emulation.ran().get("attention_keys_b32")).isPositive();
  }

  @Test
  void aGpuThatComputesWronglyShouldGiveWayOrBeRefused() {
    forgetVerdicts();
    emulation.skip(0, "attention_queries");
    assertThat(describe("auto")).startsWith("cpu");
    assertThat(notices)
        .singleElement()
        .asString()
        .startsWith("caution   emulated GPU (1 GB) as emulated:0 in bfloat16 disagrees with")
        .endsWith("; the CPU takes over");
    assertThatThrownBy(() -> describe("emulated:0"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("disagrees with the reference", "--device cpu");
  }

  @Test
  void aFullGpuShouldGiveWayToTheNextWhetherOrNotItHasBeenProved() {
    EmulatedProvider.install(emulation, 2);
    describe("emulated:0");
    emulation.leaveFree(0, RESERVE);
    assertThat(describe("auto")).isEqualTo("emulated GPU (1 GB) as emulated:1" + AGREES);
    assertThat(notices)
        .singleElement()
        .asString()
        .contains("as emulated:0 cannot be used: ", "bytes are free", "emulated:1 takes over");

    forgetVerdicts();
    assertThatThrownBy(() -> describe("emulated:0"))
        .hasMessageContainingAll("bytes are free", "--device cpu");
  }

  @Test
  void aCompilerThatIsOlderThanTheGpuShouldLeadToTheCpu() {
    emulation.knowsGpus = false;
    assertThat(describe("auto")).startsWith("cpu");
    assertThat(notices).singleElement().asString().contains("does not know", "nvidia-cuda-nvrtc");
    try (Device device = Devices.open("auto")) {
      assertThat(device.name()).isEqualTo("cpu");
    }
  }

  @Test
  void whatIsPlannedShouldBeAllocatedOnAGpuWithNoByteMore() throws Exception {
    long need = planned();
    emulation.leaveFree(0, RESERVE + need);
    long before = emulation.used();
    try (RunParts parts = fitted("emulated:0");
        ExecutorService builder = Executors.newSingleThreadExecutor();
        ExecutorService worker = Executors.newSingleThreadExecutor();
        ExecutorService validator = Executors.newSingleThreadExecutor();
        LocalTrainer trainer = builder.submit(() -> parts.engine().newTrainer(0, null)).get();
        Scorer _ = validator.submit(() -> parts.engine().newScorer()).get()) {
      worker.submit(() -> trainer.load(parts.model().initialParameters())).get();
      assertThat(notices).as("nothing had to be saved").isEmpty();
      assertThat(emulation.used() - before).isBetween(need - 24 * MIB, need);
    }
  }

  @Test
  void thePagesOfAFrozenModelShouldBeCounted() {
    StoredWeights base = ProofModel.forSpeed(false).base();
    try (Device device = emulation.open(ComputePrecision.BFLOAT16)) {
      device.allocate("a workspace", 0).close();
      long before = emulation.used();
      List<FrozenMatrix> frozen =
          base.layout().tensors().stream()
              .filter(tensor -> tensor.shape().size() == 2)
              .map(tensor -> device.freeze(List.of(base.get(tensor.name()))))
              .toList();
      long rounding =
          new DeviceCosts(device)
              .rounding(base.layout(), name -> base.get(name).bytes().byteSize());
      assertThat(emulation.used() - before).isBetween(base.bytes() + MIB, base.bytes() + rounding);
      frozen.forEach(FrozenMatrix::close);
    }
  }

  @Test
  void aGpuThatIsTooSmallShouldLeadToSavingsThenAnotherGpuThenTheCpu() throws IOException {
    long need = planned();
    emulation.leaveFree(0, RESERVE + need - 1);
    assertThat(planned()).isBetween(1L, need - 1);
    assertThat(notices).singleElement().asString().startsWith("memory    is short");

    emulation.leaveFree(0, RESERVE + need / 2);
    EmulatedProvider.install(emulation, 2);
    try (RunParts parts = fitted("auto")) {
      assertThat(parts.engine().facts().get("device")).contains("emulated:1");
    }

    EmulatedProvider.install(emulation, 1);
    notices.clear();
    try (RunParts parts = fitted("auto")) {
      assertThat(parts.engine().facts().get("device")).startsWith("cpu");
      assertThat(parts.config().device().names()).as("for child processes").isEqualTo("cpu");
      assertThat(ConfigWriter.render(parts.config())).as("for a resume").contains("device=auto");
    }
    assertThat(notices)
        .singleElement()
        .asString()
        .matches("caution   the GPU is too small: .* GB are needed .* on the CPU.*");
    assertThatThrownBy(() -> fitted("emulated:0"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("on a GPU (expected at most", "--device cpu");
  }

  @Test
  @Tag("nightly")
  void theBuiltInEngineShouldTakeTheGpuOnWhichPyTorchIsMissingWrongOrTooLarge() throws IOException {
    Path model =
        Path.of(System.getProperty("estafette.root", ".."), "formats/src/test/resources/models")
            .resolve("stories260K");
    Map<String, String> settings = new HashMap<>(Map.of("model.kind", "pretrained"));
    settings.put("model.init", ConfigUtil.quoteString(model.toString()));
    settings.put("data.tokenizer", ConfigUtil.quoteString(model.toString()));
    settings.put(
        "model.pretrained.config",
        ConfigUtil.quoteString(Files.readString(model.resolve("config.json"))));
    RunConfig config = config("auto").with(ConfigReader.set(settings));
    try (PlayedMachine machine = new PlayedMachine(dir.resolve("machine"))) {
      System.setProperty(UserCache.VARIABLE, verdicts.toString());
      machine.plugIn(Card.RTX_4060);
      assertThat(noticeOnEmulatedGpu(config)).startsWith("note").contains("engine install");
      machine.equip(Card.RTX_4060.withFree(100 * MIB).with(Fault.BUSY));
      assertThat(noticeOnEmulatedGpu(config)).endsWith("; the built-in engine takes over");
      machine.equip(Card.RTX_4060.withFree(100 * MIB));
      assertThat(noticeOnEmulatedGpu(config))
          .contains("too small")
          .endsWith(":0 with the built-in engine");
    }
  }

  private String noticeOnEmulatedGpu(RunConfig config) throws IOException {
    notices.clear();
    try (RunParts parts = fitted(config)) {
      assertThat(parts.engine().facts().get("device")).contains("emulated:0");
    }
    notices.removeIf(notice -> notice.contains("model.gpt"));
    assertThat(notices).hasSize(1);
    return notices.getFirst();
  }

  @Test
  void aNodeWithASmallGpuShouldStillFetchARunThatFitsItsCpu() throws IOException {
    MemoryPlan.Machine machine = new MemoryPlan.Machine(4, 0, 32_000 * MIB, 1, 4_000 * MIB, false);
    WorkerNeed worker = new WorkerNeed(8_000 * MIB, 0, 1_000 * MIB);
    assertThat(new NodeMemory(config("auto"), machine).holds(worker)).isTrue();
    assertThat(new NodeMemory(config("cuda:0"), machine).holds(worker)).isFalse();
  }
}
