package org.estafette.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.cli.process.ExitStatus;
import org.estafette.kernel.KernelCheck.Finding;
import org.estafette.kernel.KernelCheck.Verdict;
import org.estafette.training.engine.torch.TorchTrials;
import org.estafette.training.machine.DeviceProof;
import org.estafette.training.machine.DeviceTrial;
import org.estafette.training.python.EnginePython;
import org.estafette.training.python.PlayedMachine;
import org.estafette.training.python.PlayedMachine.Card;
import org.estafette.training.python.PlayedMachine.Fault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SelfTestTest {
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final SelfTestReport report =
      new SelfTestReport(new PrintStream(printed, true, UTF_8), "ann", "/home/ann");

  @Test
  @Tag("nightly")
  void thisMachineShouldPass() {
    InProcessCli.Result result = InProcessCli.call("doctor", "--self-test");
    assertThat(result.status()).as(result.out()).isZero();
    assertThat(result.out())
        .contains(
            "vectors",
            "tokenizer",
            "Java in float32",
            "tokens/s",
            "2 worker processes",
            "all well");
  }

  @Test
  void shouldRefuseOtherArguments() {
    InProcessCli.Result result = InProcessCli.call("doctor", "--self-test", "--port", "1");
    assertThat(result.status()).isEqualTo(ExitStatus.USAGE.code());
    assertThat(result.err()).contains("expected no other argument");
  }

  @Test
  void aWrongKernelShouldFailTheTestAndAMissingLibraryShouldNot() {
    report.add(Verdict.ABSENT, "openblas", "not found");
    assertThat(report.end(Path.of("logs"))).isEqualTo(ExitStatus.OK);
    report.add(Verdict.BAD, "rows", "wrong");
    assertThat(report.end(Path.of("logs"))).isEqualTo(ExitStatus.UNEXPECTED);
    assertThat(printed.toString(UTF_8)).contains("BAD  rows", "1 problem; the logs are in logs");
  }

  @Test
  void aDeviceThatDisagreesOrFailsShouldBeBadAndNotBeTimed() {
    assertThat(row((_, _) -> 1))
        .extracting(Finding::verdict, Finding::found)
        .containsExactly(
            Verdict.BAD,
            "X in float16: loss off by 8.4e-01, gradient by 1.0e+00 (expected at most 3e-03 and"
                + " 3e-02)");
    assertThat(
            row((_, _) -> {
              throw new IllegalStateException("out of memory");
            }))
        .isEqualTo(new Finding(Verdict.BAD, "xpu", "X in float16: out of memory"));
  }

  @Test
  void pyTorchShouldBeMissingOrHaveARowForEachDeviceAndPrecision(@TempDir Path dir)
      throws IOException {
    try (PlayedMachine machine = new PlayedMachine(dir)) {
      List<Finding> rows = new ArrayList<>();
      DeviceProcess.torch(rows::add);
      assertThat(rows).extracting(Finding::verdict).containsExactly(Verdict.ABSENT);

      rows.clear();
      machine.equip(Card.RTX_4060.with(Fault.WRONG));
      try (TorchTrials trials = new TorchTrials(EnginePython.find().ranked().getFirst().path())) {
        assertThat(trials.versions()).isEqualTo("torch 2.16.0+cu132");
        trials.forEach(t ->
            rows.add(
                DeviceProcess.row(
                    new DeviceTrial(t.name(), t.title(), t.proof(), () -> 1, () -> ""))));
      }
      assertThat(rows)
          .extracting(f -> f.verdict() + " " + f.what() + f.found().replaceAll(".* in|:.*", ""))
          .containsExactly(
              "BAD cuda:0 float32", "BAD cuda:0 bfloat16", "BAD cuda:0 float16", "OK cpu float32");
    }
  }

  @Test
  void doctorShouldSayWhichEngineAutoTakesWithoutStartingIt(@TempDir Path dir) throws IOException {
    try (PlayedMachine machine = new PlayedMachine(dir)) {
      machine.plugIn(Card.RTX_4060);
      assertThat(InProcessCli.call("doctor").out())
          .containsPattern("note engine .*`estafette engine install`");
      machine.equip(Card.RTX_4060);
      assertThat(InProcessCli.call("doctor").out())
          .containsPattern("ok +engine .*torch 2.16.*auto uses PyTorch for a pretrained model");
      assertThat(machine.starts()).isZero();
    }
  }

  private static Finding row(DeviceProof.Candidate candidate) {
    DeviceProof proof = new DeviceProof(List.of("a test"), "float16", candidate);
    return DeviceProcess.row(new DeviceTrial("xpu", "X in float16", proof, () -> 1000, () -> ""));
  }

  @Test
  void shouldNotNameTheUser() {
    report.add(
        Verdict.BAD, "run", "/home/ann/a: cannot\n/dev/shm/aeron-ann C:\\Users\\Ann\\b \033[2J");
    assertThat(printed.toString(UTF_8).lines().map(String::strip))
        .containsExactly(
            "BAD  run            ~/a: cannot", "/dev/shm/aeron-USER C:\\Users\\USER\\b \\u001b[2J");
  }

  @Test
  void shouldHideTheHomeFolderInTheMiddleOfAPathToo() {
    report.add(Verdict.BAD, "run", "/mnt/home/ann/a");
    assertThat(printed.toString(UTF_8)).contains("/mnt").doesNotContain("/home");
  }

  @Test
  void aCrashAmongTheKernelsShouldBeAFinding(@TempDir Path dir) {
    String crash =
        "printf 'finding\\tOK\\trows\\tfine\\n# A fatal error has been detected\\n'; exit 134";
    List<Finding> findings =
        KernelProcess.findings(new CheckFolder(dir), "kernels", List.of("sh", "-c", crash));
    assertThat(findings).extracting(Finding::verdict).containsExactly(Verdict.OK, Verdict.BAD);
    assertThat(findings.getLast().found()).contains("status 134", "A fatal error");
  }

  @Test
  void aBadFindingShouldNotGetLostAmongTheLogsOfTheJvm(@TempDir Path dir) {
    String noisy =
        "printf '[gc] finding\\tBAD\\trows\\twrong\\n%20000s\\nfinding\\tOK\\tcodecs\\t\\n' gc";
    assertThat(KernelProcess.findings(new CheckFolder(dir), "kernels", List.of("sh", "-c", noisy)))
        .containsExactly(
            new Finding(Verdict.BAD, "rows", "wrong"), new Finding(Verdict.OK, "codecs", ""));
  }

  @Test
  void aRunShouldPassOnlyIfBothWorkersTrainedAndTheModelLearned() throws IOException {
    assertThat(judge("0.3", "\"a\":1,\"b\":1", 0)).endsWith("validation loss 0.30");
    assertThatThrownBy(() -> judge("5.5", "\"a\":1,\"b\":1", 0)).hasMessageContaining("5.50");
    assertThatThrownBy(() -> judge("null", "\"a\":1,\"b\":1", 0)).hasMessageContaining("NaN");
    assertThatThrownBy(() -> judge("0.3", "\"a\":1", 0)).hasMessageStartingWith("1 worker");
    assertThatThrownBy(() -> judge("0.3", "\"a\":1,\"b\":1", 2)).hasMessageContaining("2 restarts");
  }

  private static String judge(String loss, String workers, int restarts) throws IOException {
    String summary =
        "{\"validation_loss\":%s,\"worker_losses\":{\"each\":{%s}},\"worker_restarts\":%d}"
            .formatted(loss, workers, restarts);
    return SelfTest.judge(new ObjectMapper().readTree(summary));
  }
}
