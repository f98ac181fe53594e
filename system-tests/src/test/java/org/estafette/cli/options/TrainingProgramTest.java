package org.estafette.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.cli.InProcessCli;
import org.estafette.cli.Programs;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.safetensors.SafetensorsFile;
import org.estafette.format.safetensors.StoredTensor;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.process.Python;
import org.estafette.training.record.summary.Summary;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs whose workers are processes of the user's own: here the standard library's client. */
@Timeout(150)
@Tag("system")
final class TrainingProgramTest {
  private static final Layout LINE = Layout.builder().add("slope", 1).add("offset", 1).build();

  /** Intervals that a cluster waits for when nodes join and leave. */
  private static final List<String> QUICK =
      List.of(
          "gossip-interval",
          "leader-actions-interval",
          "singleton.hand-over-retry-interval",
          "singleton-proxy.singleton-identification-interval");

  @TempDir Path dir;
  private final String log = System.getProperty("estafette.log", "");
  private Programs programs;

  @BeforeEach
  void prepare() {
    programs = new Programs(dir);
    System.setProperty("estafette.log", dir.resolve("node.log").toString());
  }

  @AfterEach
  void endAll() {
    programs.close();
    if (log.isEmpty()) {
      System.clearProperty("estafette.log");
    } else {
      System.setProperty("estafette.log", log);
    }
  }

  private Path run() {
    return dir.resolve("run");
  }

  private static String[] with(List<String> program, String... args) {
    Stream<String> quick =
        QUICK.stream().flatMap(key -> Stream.of("--set", "akka.cluster." + key + "=200ms"));
    return Stream.of(Stream.of(args), quick, Stream.of("--"), program.stream())
        .flatMap(part -> part)
        .toArray(String[]::new);
  }

  /** In this JVM, which saves the start of another. */
  private InProcessCli.Result call(List<String> program, String... args) throws Exception {
    return InProcessCli.call(dir, with(program, args));
  }

  private Process start(String name, List<String> program, String... args) throws IOException {
    return programs.start(programs.prepare(name, List.of(), List.of(with(program, args))));
  }

  private int status(String name, Process p) throws Exception {
    assertThat(p.waitFor(100, TimeUnit.SECONDS)).as(programs.output(name)).isTrue();
    return p.exitValue();
  }

  private Float32Vector saved() throws IOException {
    StoredCheckpoint newest =
        new CheckpointStore(run().resolve("checkpoints"), 3).latest().checkpoint();
    assertThat(newest).isNotNull();
    Float32Vector model = Float32Vector.allocate(LINE.length());
    newest.readModel(LINE, model, UnaryOperator.identity());
    return model;
  }

  @Test
  void shouldTrainAndResumeTheModelOfTheFirstProcess() throws Exception {
    List<String> program = Python.example("protocol.py");
    String out = run().toString();
    InProcessCli.Result first = call(program, "train", "--plain", "--out", out, "--tokens", "4000");
    assertThat(first.status()).as(first.err()).isZero();
    assertThat(first.out()).contains("process   " + String.join(" ", program), "validation 0.0");
    Summary summary = Summary.read(run().resolve("summary.json"));
    assertThat(summary.workers()).isEqualTo(2);
    assertThat(summary.tokens()).isBetween(4000L, 4100L);
    assertThat(summary.validationLoss()).isLessThan(0.001);
    assertThat(saved().get(0)).isCloseTo(3, offset(0.05));
    assertThat(saved().get(Layout.ALIGNMENT)).isCloseTo(1, offset(0.05));

    // Without its program the run cannot train.
    assertThat(InProcessCli.call(dir, "train", "--resume", "--out", out).status())
        .isEqualTo(ExitStatus.USAGE.code());

    // This copy stands for a program with other validation data, on which all losses are higher.
    String code = Files.readString(Path.of(program.getLast()));
    Path harder =
        Files.writeString(dir.resolve("harder.py"), code.replace("{\"loss\": ", "{\"loss\": 3 + "));
    List<String> changed = Python.command("", harder);
    InProcessCli.Result second =
        call(changed, "train", "--plain", "--out", out, "--resume", "--tokens", "6000");
    assertThat(second.status()).as(second.err()).isZero();
    assertThat(second.out())
        .contains("resumed from", "validation 3.0")
        .doesNotContain("has become worse");
    assertThat(Summary.read(run().resolve("summary.json")).tokens()).isBetween(6000L, 6100L);
  }

  @Test
  @Tag("acceptance")
  void shouldOverlapRoundsOfTheNumpyExample() throws Exception {
    InProcessCli.Result train =
        call(
            Python.command("numpy", Python.HOME.resolve("python/examples/linear.py")),
            "train",
            "--plain",
            "--out",
            run().toString(),
            "--tokens",
            "60000",
            "--set",
            "exchange.overlap=true");
    assertThat(train.status()).as(train.err()).isZero();
    assertThat(Summary.read(run().resolve("summary.json")).validationAccuracy())
        .isGreaterThan(0.95);
  }

  /** A script with the client that trains the tensors of {@link #LINE} in {@code loop}. */
  private List<String> numpyScript(String loop) throws IOException {
    String script =
        """
        import os, sys
        import estafette, numpy as np
        os.chdir(os.path.dirname(__file__))
        index = os.environ["ESTAFETTE_INDEX"]
        model = {"slope": np.zeros(1, "f4"), "offset": np.zeros(1, "f4")}
        def note(name, value):
            with open(name, "a") as file:
                print(value, file=file)
        worker = estafette.join(model)
        """
            + loop
            + "note('final', float(model['slope'][0]))\n";
    return Python.command("numpy", Files.writeString(dir.resolve("script.py"), script));
  }

  private void assertScriptsEndedWithTheCheckpointsModel() throws IOException {
    assertThat(saved().get(0)).isPositive();
    assertThat(Files.readAllLines(dir.resolve("final")).stream().map(Double::valueOf))
        .containsExactly(saved().get(0), saved().get(0));
  }

  @Test
  @Tag("acceptance")
  void shouldDealEachBatchOnceThoughAProcessIsReplacedAndReportsNoLoss() throws Exception {
    List<String> program =
        numpyScript(
            """
            import time
            replaces = os.path.exists("died-" + index)
            for epoch in range(2):
                for batch in worker.share(range(101)):
                    if (epoch, batch) == (1, 20) and not os.path.exists("died"):
                        note("died", batch)
                        note("died-" + index, batch)
                        os._exit(1)
                    if replaces:
                        note("back", batch)
                    # Otherwise the data might end before the replacement has started.
                    while (epoch, batch) == (1, 60) and not os.path.exists("back"):
                        time.sleep(0.01)
                    note("seen", 101 * epoch + batch)
                    model["slope"] += 0.01
                    worker.step()
            """);
    // With overlap, the round that is on its way dies with the process and is trained again.
    InProcessCli.Result train =
        call(
            program,
            "train",
            "--plain",
            "--out",
            run().toString(),
            "--set",
            "local-steps.count=1",
            "--set",
            "local-steps.schedule=auto",
            "--set",
            "exchange.overlap=false");
    assertThat(train.status()).as(train.err()).isZero();
    assertThat(Files.readAllLines(dir.resolve("seen"))).hasSize(202).doesNotHaveDuplicates();
    Summary summary = Summary.read(run().resolve("summary.json"));
    assertThat(summary.tokens()).isEqualTo(202);
    assertThat(summary.workerRestarts()).isEqualTo(1);
    assertScriptsEndedWithTheCheckpointsModel();
  }

  @Test
  @Tag("acceptance")
  void aRunWithoutAServerShouldEndWithItsScriptsData() throws Exception {
    List<String> program =
        numpyScript(
            """
            for batch in worker.share(range(20)):
                model["slope"] += 0.01
                worker.step()
            """);
    InProcessCli.Result train =
        call(program, "train", "--plain", "--out", run().toString(), "--set", "strategy=relay");
    assertThat(train.status()).as(train.err()).isZero();
    assertScriptsEndedWithTheCheckpointsModel();
  }

  @Test
  @Tag("acceptance")
  void shouldWarnOfIdenticalLossesAndGiveScriptsTheFinalModel() throws Exception {
    List<String> program =
        numpyScript(
            """
            while not worker.should_stop:
                model["slope"] += 0.01
                worker.step(1 / (3 + worker.position))
            """);
    InProcessCli.Result train =
        call(
            program,
            "train",
            "--plain",
            "--out",
            run().toString(),
            "--tokens",
            "200",
            "--set",
            "strategy=gossip");
    assertThat(train.status()).as(train.err()).isZero();
    assertThat(train.out()).containsOnlyOnce("report identical losses");
    assertScriptsEndedWithTheCheckpointsModel();

    InProcessCli.Result evaluate = InProcessCli.call(dir, "evaluate", run().toString());
    assertThat(evaluate.status()).isEqualTo(ExitStatus.USAGE.code());
    assertThat(evaluate.err()).contains("trained by your own script", "estafette.load_into");
  }

  @Test
  @Tag("acceptance")
  void shouldSaveAndResumeAnAdapterWithTheScriptsFiles() throws Exception {
    List<String> program =
        numpyScript(
            """
            for batch in worker.share(range(10**6)):
                model["slope"] += 0.01
                worker.step()
            """);
    Path script = dir.resolve("script.py");
    Files.writeString(
        script,
        Files.readString(script)
            .replace(
                "worker = estafette.join(model)",
                """
                class Saver:
                    def save_pretrained(self, folder):
                        note(folder + "/adapter_names.json", '{"slope": "lora_A"}')
                        header = b'{"base": {"dtype": "I8", "shape": [1], "data_offsets": [0, 1]}}'
                        with open(folder + "/frozen.safetensors", "wb") as file:
                            file.write(len(header).to_bytes(8, "little") + header + b"x")
                worker = estafette.join(model, tokenizer=Saver())
                note("first", float(model["slope"][0]))\
                """));
    String[] train = {"train", "--plain", "--workers", "1", "--out", run().toString(), "--tokens"};
    for (List<String> more : List.of(List.of("40"), List.of("80", "--resume"))) {
      InProcessCli.Result result =
          call(program, Stream.concat(Stream.of(train), more.stream()).toArray(String[]::new));
      assertThat(result.status()).as(result.err()).isZero();
    }
    assertThat(Files.readAllLines(dir.resolve("first")))
        .containsExactly("0.0", Files.readAllLines(dir.resolve("final")).getFirst());
    Path checkpoint = run().resolve(Summary.read(run().resolve("summary.json")).checkpoint());
    try (SafetensorsFile adapter =
        SafetensorsFile.open(checkpoint.resolve("adapter_model.safetensors"))) {
      assertThat(adapter.tensors())
          .extracting(StoredTensor::name)
          .containsExactly("lora_A", "offset", "base");
    }
  }

  @Test
  void shouldReplaceAKilledProcessAndEndAllAtCtrlC() throws Exception {
    Process train =
        start(
            "train",
            Python.example("protocol.py"),
            "train",
            "--plain",
            "--out",
            run().toString(),
            "--tokens",
            "100000000",
            "--set",
            "evaluation.every=0.00001");
    Duration timeout = Duration.ofSeconds(60);
    await().atMost(timeout).until(() -> programs.output("train").contains("validation 0"));
    ProcessHandle killed = Programs.working(train.children()).getFirst();
    assertThat(killed.destroyForcibly()).isTrue();
    await().atMost(timeout).until(() -> programs.output("train").contains("restarted"));
    assertThat(programs.output("train"))
        .contains("(pid " + killed.pid() + ") was killed (signal 9");
    List<ProcessHandle> children = Programs.working(train.children());
    assertThat(children).hasSize(2).doesNotContain(killed);
    new ProcessBuilder("kill", Programs.interrupt(), Long.toString(train.pid())).start().waitFor();
    assertThat(status("train", train)).isEqualTo(ExitStatus.INTERRUPTED.code());
    assertThat(children).noneMatch(ProcessHandle::isAlive);
    assertThat(Summary.read(run().resolve("summary.json")).workerRestarts()).isEqualTo(1);
  }

  @Test
  @Tag("nightly")
  void shouldJoinFromAnotherNodeAndMeasureTheModelThere() throws Exception {
    List<String> program = Python.example("protocol.py");
    Process train =
        start(
            "train",
            program,
            "train",
            "--plain",
            "--nodes-only",
            "--workers",
            "1",
            "--out",
            run().toString(),
            "--tokens",
            "4000");
    Pattern join = Pattern.compile("node --join (\\S+)");
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> join.matcher(programs.output("train")).find());
    Matcher address = join.matcher(programs.output("train"));
    assertThat(address.find()).isTrue();
    InProcessCli.Result without = InProcessCli.call(dir, "node", "--join", address.group(1));
    assertThat(without.status()).isEqualTo(ExitStatus.USAGE.code());
    assertThat(without.err()).contains("-- python3 train.py");

    InProcessCli.Result node = call(program, "node", "--join", address.group(1));
    assertThat(node.status()).as(node.err()).isZero();
    assertThat(status("train", train)).as(programs.output("train")).isZero();
    assertThat(Summary.read(run().resolve("summary.json")).validationLoss()).isLessThan(0.01);
  }

  @Test
  void shouldSayWhyTheFirstProcessFailedAndLeaveNoFolder() throws Exception {
    Path script = Files.writeString(dir.resolve("wrong.py"), "import nothing_like_this\n");
    InProcessCli.Result train =
        call(Python.command("", script), "train", "--out", run().toString());
    assertThat(train.status()).isEqualTo(ExitStatus.RUN.code());
    assertThat(train.err())
        .contains("ended with status 1: ModuleNotFoundError: No module named 'nothing_like_this'");
    assertThat(run()).doesNotExist();
  }
}
