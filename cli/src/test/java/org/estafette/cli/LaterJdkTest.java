package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.estafette.kernel.KernelCheck.Finding;
import org.estafette.kernel.KernelCheck.Verdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LaterJdkTest {
  @TempDir Path cache;
  private int checks;

  private LaterJdk jdk(Verdict verdict) {
    return new LaterJdk(
        cache.resolve("jdks/key"),
        _ -> {
          checks++;
          return List.of(
              new Finding(Verdict.OK, "vectors", ""), new Finding(verdict, "rows", "why"));
        });
  }

  @Test
  void shouldCheckOnlyUntilTheKernelsHavePassed() {
    assertThat(jdk(Verdict.BAD).refusal().orElseThrow())
        .contains("JDK " + Runtime.version(), "rows: why", "ESTAFETTE_JAVA_HOME");
    assertThat(jdk(Verdict.ABSENT).refusal()).isEmpty();
    assertThat(jdk(Verdict.OK).refusal()).isEmpty();
    assertThat(checks).isEqualTo(2);
  }

  @Test
  void shouldAdmitAJdkWithoutACache() throws Exception {
    Files.writeString(cache.resolve("jdks"), "no folder");
    assertThat(jdk(Verdict.OK).refusal()).isEmpty();
    assertThat(jdk(Verdict.BAD).refusal()).isPresent();
  }

  @Test
  void helpAndTheDoctorShouldNotWait() {
    assertThat(LaterJdk.concerns("train", "--plain")).isTrue();
    assertThat(LaterJdk.concerns("train", "--", "python3", "train.py", "-h")).isTrue();
    assertThat(LaterJdk.concerns("train", "--help")).isFalse();
    assertThat(LaterJdk.concerns("doctor", "--self-test")).isFalse();
    assertThat(LaterJdk.concerns()).isFalse();
  }
}
