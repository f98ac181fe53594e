package org.estafette.training.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.estafette.training.python.PlayedMachine.Card.RTX_4060;
import static org.estafette.training.python.PlayedMachine.GB;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.cache.UserCache;
import org.estafette.device.Devices;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.PlainCause;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.reference.Resumed;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feature.stages.ConfiguredStages;
import org.estafette.training.feature.stages.StageFacts;
import org.estafette.training.feature.stages.StageParts;
import org.estafette.training.feed.DataUse;
import org.estafette.training.machine.EngineChoice;
import org.estafette.training.machine.WorkerChoice;
import org.estafette.training.memory.LeastMemory;
import org.estafette.training.memory.MemoryNeed;
import org.estafette.training.memory.Placement;
import org.estafette.training.memory.Saving;
import org.estafette.training.memory.WorkerNeed;
import org.estafette.training.python.EnginePython;
import org.estafette.training.python.PlayedMachine;
import org.estafette.training.python.PlayedMachine.Card;
import org.estafette.training.python.PlayedMachine.Fault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which engine and devices a run takes on machines with GPUs, and what it says about that. */
final class EngineChoiceTest {
  private static final String ON_4060 =
      "NVIDIA GeForce RTX 4060 (8 GB) through PyTorch 2.16, in bfloat16; agrees with the reference";
  private static final String INSTALL = "`estafette engine install`";

  /** Where a machine's workers are. */
  private enum Role {
    TRAIN,
    PROCESSES,
    NODE
  }

  /** What has come of a choice. */
  private record Outcome(
      String device, WorkerChoice workers, RunConfig config, boolean chains, MemoryNeed need) {}

  @TempDir Path dir;
  private final List<String> notices = new ArrayList<>();
  private PlayedMachine machine;
  private Path model = StagedRuns.STORIES;

  @BeforeEach
  void play() throws IOException {
    machine = new PlayedMachine(dir.resolve("machine"));
    assumeTrue(Devices.gpus().isEmpty(), "skipped: there is a GPU here");
  }

  @AfterEach
  void stop() {
    machine.close();
  }

  /** A model that only PyTorch computes. */
  private ModelArchitecture foreign() throws IOException {
    Path folder = Files.createDirectories(dir.resolve("foreign"));
    Files.copy(model.resolve("model.safetensors"), folder.resolve("model.safetensors"));
    String config = Files.readString(model.resolve("config.json"));
    Files.writeString(
        folder.resolve("config.json"), config.replace("llama", "olmo3").replace("Llama", "Olmo3"));
    return ModelFolder.open(folder).form();
  }

  /** As {@code train --model --lora} has it. */
  private RunConfig config(String... settings) throws IOException {
    Path text =
        Files.writeString(
            dir.resolve("text.txt"),
            "Once upon a time. ".repeat(400) + "2 + 2 = 4; 3 < 7. ".repeat(400));
    Map<String, String> all = new HashMap<>();
    Map.of(
            "data.path",
            text,
            "run.folder",
            dir.resolve("runs"),
            "model.init",
            model,
            "data.tokenizer",
            StagedRuns.STORIES,
            "model.pretrained.config",
            Files.readString(model.resolve("config.json")))
        .forEach((key, value) -> all.put(key, ConfigUtil.quoteString(value.toString())));
    all.putAll(Map.of("model.kind", "pretrained", "model.lora.rank", "8", "tuning", "on"));
    all.putAll(Map.of("compute.precision", "auto", "compute.memory", "64GB"));
    for (String setting : settings) {
      all.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    return ConfigReader.read(null, all);
  }

  private Outcome choose(Role role, String... settings) throws IOException {
    notices.clear();
    RunConfig config = config(settings);
    boolean server = role != Role.NODE;
    Placement placement =
        new Placement(
            server ? WorkerChoice.ofCoordinator(config) : WorkerChoice.ofNode(config),
            server,
            role == Role.PROCESSES,
            0,
            Saving.allowed(config, true, server),
            Placement.possible(config, server),
            false);
    Consumer<Notice> once = Notices.once(Notices.asLines(notices::add));
    FittedInputs.Opener opener =
        on -> RunInputs.open(on.apply(config), DataUse.of(config), ReadProgress.NONE, once, null);
    try (FittedInputs fitted = FittedInputs.open(opener, placement, !server);
        RunParts parts = RunBuilder.build(fitted.inputs(), fitted.machine(), Settings.NONE)) {
      return new Outcome(
          parts.engine().facts().get("device"),
          fitted.machine().workers(),
          parts.config(),
          ConfiguredStages.find(parts).isPresent(),
          fitted.machine().memory().need());
    }
  }

  @ParameterizedTest
  @CsvSource({"TRAIN", "NODE"})
  void aGpuShouldComputeThroughPyTorchWithoutAnOption(Role role) throws IOException {
    machine.equip(RTX_4060);
    Outcome outcome = choose(role);
    assertThat(outcome.device()).isEqualTo(ON_4060);
    assertThat(outcome.workers().count()).isOne();
    assertThat(outcome.chains()).as("small nodes may still be stages").isTrue();
    assertThat(notices).isEmpty();
    assertThat(machine.starts()).isOne();
  }

  @Test
  void aCardThatTheUsersOwnPyTorchServesShouldNotBeCalledUnusable() throws IOException {
    machine.equip(RTX_4060);
    machine.plugInUnsupported(RTX_4060);
    assertThat(choose(Role.TRAIN, "engine=torch").device()).isEqualTo(ON_4060);
    assertThat(notices).isEmpty();

    machine.activate("2.16.0");
    choose(Role.TRAIN, "engine=torch");
    assertThat(notices).anyMatch(line -> line.contains("cannot be used: it is hidden"));
  }

  @ParameterizedTest
  @CsvSource({"WRONG_WITH_OPTION, 1", "CRASHES_WITH_OPTION, 2"})
  void aCardShouldDropTheOptionThatFailsAndRememberThat(Fault fault, int firstStarts)
      throws IOException {
    machine.equip(RTX_4060.with(fault));
    for (int run = 0; run < 2; run++) {
      assertThat(choose(Role.TRAIN).device()).isEqualTo(ON_4060);
      assertThat(notices).singleElement().asString().contains("runs without fused attention");
      assertThat(machine.starts()).isEqualTo(firstStarts + run);
    }
  }

  @Test
  void pyTorchShouldNotBeStartedWithoutAGpuOrForTheCpu() throws IOException {
    machine.equip();
    assertThat(choose(Role.TRAIN).device()).startsWith("cpu in");
    machine.equip(RTX_4060);
    assertThat(choose(Role.TRAIN, "device=cpu").device()).startsWith("cpu in");
    assertThat(notices).isEmpty();
    assertThat(machine.starts()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "cuda:*"})
  void twoCardsShouldGetAWorkerEachAndBeNamedToChildProcesses(String asked) throws IOException {
    machine.equip(RTX_4060, RTX_4060);
    Outcome outcome = choose(Role.PROCESSES, "device=" + ConfigUtil.quoteString(asked));
    assertThat(outcome.workers()).isEqualTo(new WorkerChoice(2, "one for each device"));
    assertThat(outcome.device()).isEqualTo("NVIDIA GeForce RTX 4060 (8 GB), " + ON_4060);
    assertThat(outcome.config().device().entries()).containsExactly("cuda:0", "cuda:1");
    assertThat(Resumed.of(outcome.config()).device().names()).as("for a resume").isEqualTo(asked);
    assertThat(notices).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"WRONG, disagrees with the reference", "BUSY, device is busy"})
  @Tag("nightly")
  void aFaultyCardShouldGiveWayToTheNextAndThenToTheCpu(Fault fault, String why)
      throws IOException {
    machine.equip(RTX_4060.with(fault), RTX_4060);
    Outcome outcome = choose(Role.NODE);
    assertThat(outcome.device()).isEqualTo(ON_4060);
    assertThat(outcome.workers().count()).isOne();
    assertThat(notices)
        .singleElement()
        .asString()
        .startsWith("caution   the NVIDIA GeForce RTX 4060 (8 GB) as cuda:0 through PyTorch")
        .contains(why)
        .endsWith("; cuda:1 takes over");

    machine.equip(RTX_4060.with(fault));
    outcome = choose(Role.PROCESSES);
    assertThat(outcome.device()).startsWith("cpu in");
    assertThat(outcome.config().device().engine())
        .as("for child processes")
        .isEqualTo(Processors.Engine.JAVA);
    assertThat(notices)
        .singleElement()
        .asString()
        .contains(why)
        .endsWith("; the CPU takes over")
        .doesNotContain(INSTALL, "pid");

    assertThatThrownBy(() -> choose(Role.NODE, "device=\"cuda:0\""))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(why, "--device auto");
    assertThat(notices).isEmpty();
  }

  @Test
  void whereOnlyPyTorchWillDoItsCpuShouldTakeOver() throws IOException {
    machine.equip(RTX_4060.with(Fault.WRONG));
    assertThat(choose(Role.NODE, "engine=torch").device()).startsWith("cpu through PyTorch");
    assertThat(notices).singleElement().asString().endsWith("; the CPU takes over");
  }

  @Test
  void aMuchSmallerCardShouldBeLeftOutAndNamed() throws IOException {
    machine.equip(RTX_4060, Card.of("RTX 4090", 24, "bfloat16"));
    assertThat(choose(Role.TRAIN).device()).startsWith("RTX 4090 (24 GB) through");
    assertThat(notices).singleElement().asString().contains("4060", "--device cuda:0");
  }

  @ParameterizedTest
  @CsvSource({"2.16.0+cpu, 1", "2.16.0, 2"})
  void ourEngineShouldQuietlyReplaceAPyTorchWithoutCuda(String version, int starts)
      throws IOException {
    machine.plugIn(RTX_4060);
    machine.activate(version);
    assertThat(choose(Role.NODE).device()).startsWith("cpu in");
    assertThat(notices)
        .singleElement()
        .asString()
        .contains("cannot use the NVIDIA GeForce RTX 4060", INSTALL, "the CPU takes over");

    machine.install(RTX_4060);
    long before = machine.starts();
    assertThat(choose(Role.NODE).device()).isEqualTo(ON_4060);
    assertThat(notices).isEmpty();
    assertThat(machine.starts() - before).isEqualTo(starts);
  }

  @Test
  void theGraphicsOfTheProcessorShouldNotStandInForACard() throws IOException {
    machine.plugIn(RTX_4060);
    machine.activate("2.16.0", new Card("Radeon 780M", GB, GB, "bfloat16", true, Fault.NONE));
    machine.install(RTX_4060);
    assertThat(choose(Role.NODE).device()).isEqualTo(ON_4060);
  }

  @Test
  void withoutAnEngineTheCpuShouldGoOnAndTheCommandBeNamed() throws IOException {
    machine.plugIn(RTX_4060, RTX_4060);
    assertThat(choose(Role.TRAIN).device()).startsWith("cpu in");
    assertThat(notices).singleElement().asString().startsWith("caution").contains("4060", INSTALL);
    assertThatThrownBy(() -> choose(Role.NODE, "device=\"cuda:0\"")).hasMessageContaining(INSTALL);
  }

  @Test
  void anOfferThatIsTakenShouldNotBeRepeated() throws IOException {
    machine.plugIn(RTX_4060, RTX_4060);
    List<String> offers = new ArrayList<>();
    EnginePython.offerThrough((why, _) -> {
      try {
        machine.install(RTX_4060, RTX_4060);
      } catch (IOException e) {
        throw new AssertionError(e);
      }
      return offers.add(why);
    });
    assertThat(choose(Role.TRAIN).workers().count()).isEqualTo(2);
    assertThat(offers).containsExactly("this machine has a GPU");
    assertThat(notices).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"Tesla T4, float16", "GeForce GTX 1660, float32"})
  void aCardShouldTakeThePrecisionThatIsFastestOnIt(String card, String precision)
      throws IOException {
    machine.equip(Card.of(card, 6, precision));
    assertThat(choose(Role.NODE).device()).contains("in " + precision + ";");
    assertThat(notices).isEmpty();
  }

  @Test
  void aPrecisionThatDisagreesShouldGiveWayToTheNext() throws IOException {
    machine.equip(RTX_4060.with(Fault.WRONG_WHEN_FAST));
    assertThat(choose(Role.NODE).device()).contains("RTX 4060", "in float16;");
    assertThat(notices).singleElement().asString().contains("in bfloat16 disagrees");
  }

  /** The shapes of Qwen3-4B, in a file that takes no room on the disk. */
  private void useLargeModel() throws IOException {
    String config =
        """
        {"model_type": "qwen3", "architectures": ["Qwen3ForCausalLM"], "vocab_size": 151936,
         "hidden_size": 2560, "intermediate_size": 9728, "num_hidden_layers": 36, "head_dim": 128,
         "num_attention_heads": 32, "num_key_value_heads": 8, "max_position_embeddings": 40960,
         "rms_norm_eps": 1e-6, "rope_theta": 1e6, "tie_word_embeddings": true}
        """;
    model = Files.createDirectory(dir.resolve("large"));
    Files.writeString(model.resolve("config.json"), config);
    ModelArchitecture form = ModelArchitecture.parse(config);
    Map<String, Object> header = new LinkedHashMap<>();
    long end = 0;
    for (TensorSpec tensor : form.layout().tensors()) {
      List<Long> offsets = List.of(end, end + 2 * tensor.size());
      header.put(
          form.savedNames().apply(tensor.name()),
          Map.of("dtype", "BF16", "shape", tensor.shape(), "data_offsets", offsets));
      end = offsets.getLast();
    }
    byte[] text = new ObjectMapper().writeValueAsBytes(header);
    try (var file = new RandomAccessFile(model.resolve("model.safetensors").toFile(), "rw")) {
      file.writeLong(Long.reverseBytes(text.length));
      file.write(text);
      file.setLength(Long.BYTES + text.length + end);
    }
  }

  @Test
  void aNodeWith8GbShouldRoundALargeBaseUnlessTheRunHasNamedIt() throws IOException {
    useLargeModel();
    machine.equip(RTX_4060);
    Outcome outcome = choose(Role.NODE, "model.context=512", "compute.memory=6GB");
    assertThat(outcome.device()).isEqualTo(ON_4060);
    assertThat(outcome.config().model().base().orElseThrow()).hasToString("q8_0");
    assertThat(notices)
        .filteredOn(n -> n.startsWith("caution"))
        .singleElement()
        .asString()
        .contains("model.base=q8_0", "this node validates");
    StageFacts facts = new StageFacts(151936, 1, new WorkerNeed(8 * GB, 0, GB), GB / 2);
    assertThat(StageParts.isNeeded(outcome.config(), facts)).isFalse();

    outcome = choose(Role.NODE, "model.context=512", "model.base=bfloat16");
    assertThat(outcome.device()).startsWith("cpu in");
    assertThat(notices)
        .singleElement()
        .asString()
        .matches("caution   the GPU is too small: .* on the CPU, which is much slower");

    assertThatThrownBy(() -> choose(Role.NODE, "model.base=bfloat16", "device=\"cuda:0\""))
        .hasMessageContainingAll("on a GPU", "--device cpu");
  }

  @Test
  void anIntegratedGpuShouldCountAgainstMainMemoryUnlessItsPartIsSetAside() throws IOException {
    machine.equip(new Card("Radeon 8060S", 2 * GB, 2 * GB, "bfloat16", true, Fault.NONE));
    String device = "device=\"cuda:0\"";
    MemoryNeed shared = choose(Role.NODE, device).need();
    machine.equip(new Card("Radeon 8060S", 1L << 50, 2 * GB, "bfloat16", true, Fault.NONE));
    MemoryNeed setAside = choose(Role.NODE, device).need();
    // What this JVM holds changes meanwhile.
    assertThat(shared.host() - setAside.host()).isGreaterThan(shared.gpu() / 2);
  }

  @Test
  void aTraceShouldBeRememberedUntilTheSizeChanges() throws IOException {
    machine.equip(RTX_4060);
    choose(Role.NODE);
    try (Stream<Path> notes = Files.list(UserCache.folder().resolve("proofs"))) {
      for (Path note : notes.toList()) {
        if (Files.readString(note).contains("weights")) {
          Files.writeString(note, "{\"weights\": 1, \"slow_paths\": [\"remembered\"]}");
        }
      }
    }
    choose(Role.NODE);
    assertThat(notices).containsExactly("note      remembered");
    choose(Role.NODE, "model.context=24");
    assertThat(notices).isEmpty();
  }

  @Test
  void aBatchThatNoArrayHoldsShouldBeRefused() {
    assertThatThrownBy(() -> choose(Role.TRAIN, "model.batch=100000000"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("100,000,000 sequences", "--batch");
  }

  @Test
  void aNodeThatHoldsTheModelNowhereShouldStillBecomeAStage() throws IOException {
    useLargeModel();
    machine.equip(RTX_4060.withFree(GB));
    assertThatThrownBy(() -> choose(Role.NODE, "compute.memory=4GB"))
        .isInstanceOfSatisfying(
            ConfigException.class,
            e -> assertThat(StageParts.wouldHelp(ConfigReader.read(null, Map.of()), e)).isTrue());
  }

  @Test
  void aCardThatIsTooFullShouldGiveWayToTheRoomierOne() throws IOException {
    machine.equip(RTX_4060.withFree(600_000_000), RTX_4060.withFree(GB));
    Outcome outcome = choose(Role.NODE);
    assertThat(outcome.device()).isEqualTo(ON_4060);
    assertThat(outcome.workers().count()).isOne();
    assertThat(notices).singleElement().asString().contains("too small").endsWith("on cuda:1");
  }

  @ParameterizedTest
  @CsvSource({
    "stages.count=2, --stages 2",
    "core.layers=2, a core model",
    "paths.modules=2, --paths 2"
  })
  void settingsThatPyTorchRefusesShouldLeadToTheBuiltInEngine(String setting, String inWords)
      throws IOException {
    machine.equip(RTX_4060);
    assertThat(choose(Role.TRAIN, setting).device()).startsWith("cpu");
    assertThat(notices)
        .anyMatch(n ->
            n.startsWith(
                "note      the built-in engine is used, because PyTorch cannot be used with "
                    + inWords))
        .anyMatch(n -> n.contains("4060 (8 GB) is not used"))
        .noneMatch(n -> n.contains(INSTALL) || n.contains("--engine"));
    assertThat(machine.starts()).isZero();
  }

  @Test
  void whoeverAsksForTheBuiltInEngineShouldGetItOrARefusal() throws IOException {
    machine.equip(RTX_4060);
    assertThat(choose(Role.TRAIN, "engine=java").device()).startsWith("cpu in");
    assertThat(notices).singleElement().asString().contains("4060").doesNotContain(INSTALL);
    assertThatThrownBy(() -> choose(Role.TRAIN, "engine=java", "device=mps"))
        .hasMessageContainingAll("--engine java", "lacks the device mps");
    Processors java = new Processors("auto", null, 0, 0, Processors.Engine.JAVA, 1);
    assertThatThrownBy(() -> EngineChoice.of(java, foreign()))
        .hasMessageContainingAll("--engine java", "olmo3");
    assertThat(machine.starts()).isZero();
  }

  @Test
  void settingsFromAnotherMachineShouldBeRefusedWithTheOptionsThatHelp() throws IOException {
    assertThatThrownBy(() -> choose(Role.NODE, "engine=torch", "device=mps"))
        .hasMessageContainingAll(INSTALL, "; --engine auto --device auto runs without PyTorch");
    machine.equip();
    assertThatThrownBy(() -> choose(Role.NODE, "device=mps"))
        .hasMessageContainingAll("has only cpu", "--device auto");
  }

  @Test
  void aCoordinatorShouldNotLearnWhichPythonsANodeHas() throws IOException {
    assertThat(plainCause("engine=torch")).startsWith("it needs the PyTorch engine");
    machine.activate("2.16.0");
    assertThat(plainCause("device=xpu")).startsWith("the PyTorch engine cannot compute");
    machine.plugIn(Card.RTX_4060);
    assertThat(plainCause("device=\"cuda:0\"")).doesNotContain(dir.toString());
  }

  private String plainCause(String... settings) {
    return PlainCause.of(catchThrowable(() -> choose(Role.NODE, settings))).orElseThrow();
  }

  @Test
  void aNodeThatIsTooSmallShouldFetchNothingUnlessPyTorchIsThere() throws IOException {
    RunConfig run = Resumed.of(config());
    LeastMemory least = new LeastMemory(new WorkerNeed(1L << 40, 0, 0));
    machine.plugIn(Card.RTX_4060);
    assertThatThrownBy(() -> least.check(run)).hasMessageContaining("nothing was fetched");
    machine.equip(Card.RTX_4060);
    least.check(run);
  }
}
