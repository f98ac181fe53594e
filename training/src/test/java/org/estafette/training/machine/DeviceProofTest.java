package org.estafette.training.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Batch;
import org.estafette.cache.UserCache;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;
import org.estafette.device.DeviceMemoryException;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.estafette.training.machine.DeviceProof.Candidate;
import org.estafette.training.machine.DeviceProof.Verdict;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeviceProofTest {
  private static final List<String> GPU = List.of("java", "a GPU", "driver 1");

  @TempDir Path cache;
  private int asked;

  @BeforeEach
  void useOwnCache() {
    System.setProperty(UserCache.VARIABLE, cache.toString());
  }

  @AfterEach
  void restore() {
    System.clearProperty(UserCache.VARIABLE);
  }

  private double right(ProofModel model, Float32Vector gradient) {
    asked++;
    try (Device device = Devices.open("cpu")) {
      return model.lossAndGradient(device, gradient);
    }
  }

  private double wrong(ProofModel model, Float32Vector gradient) {
    return 1.02 * right(model, gradient);
  }

  private static Verdict inBfloat16(Candidate candidate) {
    return new DeviceProof(GPU, "bfloat16", candidate).proveAnew();
  }

  @Test
  void roundingToBfloat16ShouldStayWellWithinItsTolerance() {
    Verdict verdict =
        inBfloat16((model, gradient) -> {
          try (Device device = Devices.open("cpu", ComputePrecision.BFLOAT16)) {
            return model.lossAndGradient(device, gradient);
          }
        });
    assertThat(verdict.sentence()).isEqualTo("agrees with the reference");
    assertThat(verdict.gradientError()).isLessThan(verdict.tolerance() / 4);
  }

  @Test
  void examplesThatSeeEachOtherShouldFailEvenInBfloat16() {
    Verdict verdict =
        inBfloat16((model, gradient) -> {
          int[] targets = model.batch().targets();
          assertThat(targets[70]).isEqualTo(Batch.Tokens.END);
          targets[70] = Batch.Tokens.IGNORED;
          double loss = right(model, gradient);
          targets[70] = Batch.Tokens.END;
          return loss;
        });
    assertThat(verdict.gradientError()).isGreaterThan(2 * verdict.tolerance());
    assertThat(verdict.sentence()).startsWith("disagrees").contains("doctor --self-test");
  }

  @Test
  void oneWrongTensorOrOneNanShouldFail() {
    for (double factor : new double[] {0, 1.2, Double.NaN}) {
      Verdict verdict =
          inBfloat16((model, gradient) -> {
            double loss = right(model, gradient);
            gradient.view(model.adapters().adapters().tensors().get(3)).scale(factor);
            return loss;
          });
      assertThat(verdict.agrees()).as("times %s", factor).isFalse();
    }
    assertThat(inBfloat16((model, gradient) -> Double.NaN * right(model, gradient)).agrees())
        .isFalse();
  }

  @Test
  void aVerdictShouldHoldUntilSomethingChangesOrItIsProvedAnew() {
    assertThat(new DeviceProof(GPU, "float32", this::wrong).verdict().agrees()).isFalse();
    DeviceProof mended = new DeviceProof(GPU, "float32", this::right);
    assertThat(mended.verdict().agrees()).isFalse();
    assertThat(asked).isEqualTo(1);

    assertThat(new DeviceProof(GPU, "float16", this::right).verdict().agrees()).isTrue();
    assertThat(new DeviceProof(List.of("driver 2"), "float32", this::right).verdict().agrees())
        .isTrue();
    assertThat(mended.proveAnew().agrees()).isTrue();
    assertThat(mended.verdict().agrees()).isTrue();
    assertThat(asked).isEqualTo(4);
  }

  @Test
  void aFullGpuShouldNotBeRemembered() {
    DeviceProof full =
        new DeviceProof(
            GPU,
            "float32",
            (_, _) -> {
              throw new DeviceMemoryException("full");
            });
    assertThatThrownBy(full::verdict).hasMessage("full");
    assertThat(new DeviceProof(GPU, "float32", this::right).verdict().agrees()).isTrue();
  }

  @Test
  void aDamagedOrUnwritableCacheShouldOnlyCostAnotherProof() throws IOException {
    new DeviceProof(GPU, "float32", this::right).verdict();
    Path note;
    try (Stream<Path> notes = Files.list(cache.resolve("proofs"))) {
      note = notes.findAny().orElseThrow();
    }
    Files.writeString(note, "0.0 3.1");
    assertThat(new DeviceProof(GPU, "float32", this::right).verdict().agrees()).isTrue();

    System.setProperty(UserCache.VARIABLE, note.toString());
    assertThat(new DeviceProof(GPU, "float32", this::right).verdict().agrees()).isTrue();
    assertThat(asked).isEqualTo(3);
  }

  @Test
  void aVerdictShouldEndWithTheCodeThatItWasAbout(@TempDir Path lib) throws IOException {
    Path jar = Files.writeString(lib.resolve("training.jar"), "one build");
    Runnable start = () -> new DeviceProof(GPU, "float32", this::right, List.of(jar)).verdict();
    start.run();
    start.run();
    assertThat(asked).isOne();
    Files.writeString(jar, "another build");
    start.run();
    assertThat(asked).isEqualTo(2);
  }

  @Test
  void aTimeShouldBeRememberedForItsPrecisionUntilItIsTakenAnew() {
    DeviceProof half = new DeviceProof(GPU, "float16", this::right);
    assertThat(half.seconds(() -> Double.POSITIVE_INFINITY)).isInfinite();
    assertThat(new DeviceProof(GPU, "float16", this::right).seconds(() -> 1)).isInfinite();
    assertThat(new DeviceProof(GPU, "float32", this::right).seconds(() -> 2)).isEqualTo(2);
    half.timeAnew(() -> 3);
    assertThat(half.seconds(() -> 4)).isEqualTo(3);
  }
}
