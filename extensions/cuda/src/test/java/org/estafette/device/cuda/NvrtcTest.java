package org.estafette.device.cuda;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compiles the kernels with NVRTC, if it is installed. Needs no GPU. */
@Tag("acceptance")
class NvrtcTest {
  @BeforeEach
  void look() {
    String missing = KernelReport.missing();
    assumeTrue(missing.isEmpty(), "skipped: " + missing);
  }

  @ParameterizedTest
  @ValueSource(ints = {80, 86, 89, 90, 100, 120})
  @Tag("nightly")
  void everyKernelShouldCompileWithoutSpilling(int architecture) {
    KernelReport report = KernelReport.of(List.of(architecture));
    for (String file : KernelSources.FILES) {
      assertThat(report.rows().keySet()).containsAll(KernelSources.kernels(file));
    }
    report
        .rows()
        .forEach((kernel, row) -> {
          assertThat(row.keySet()).as(kernel).containsExactly(architecture);
          row.forEach((a, r) -> assertThat(r.spilled()).as(kernel + " on sm_" + a).isZero());
        });
  }

  @Test
  void compiledKernelsShouldBeCached(@TempDir Path folder) throws Exception {
    Nvrtc nvrtc = Nvrtc.open(CudaLibraries.ofProcess().nvrtc());
    KernelCompiler compiler = new CachedCompiler(nvrtc, new CudaCache(folder), 13000);
    byte[] compiled = compiler.compile("loss.cu", 90);
    assertThat(new String(compiled, 1, 3, java.nio.charset.StandardCharsets.US_ASCII))
        .isEqualTo("ELF");
    Path entry;
    try (var files = Files.walk(folder)) {
      entry = files.filter(Files::isRegularFile).findFirst().orElseThrow();
    }
    Files.write(entry, new byte[] {1, 2, 3});
    assertThat(compiler.compile("loss.cu", 90)).isEqualTo(compiled);
    assertThat(Files.size(entry)).isGreaterThan(compiled.length);
  }

  @Test
  void compileShouldReportUnsupportedGpus() throws Exception {
    Nvrtc nvrtc = Nvrtc.open(CudaLibraries.ofProcess().nvrtc());
    assertThat(nvrtc.supports(80)).isTrue();
    assertThat(nvrtc.supports(990)).isFalse();
    assertThatThrownBy(() -> nvrtc.compile("loss.cu", 990))
        .isInstanceOf(CudaException.class)
        .hasMessageStartingWith(nvrtc.description())
        .hasMessageContaining(
            " does not support GPUs of compute capability 99.0 (expected a newer");
  }

  @Test
  void compileShouldReportTheCompilersOutput() throws Exception {
    Nvrtc nvrtc = Nvrtc.open(CudaLibraries.ofProcess().nvrtc());
    assertThatThrownBy(
            () -> nvrtc.compile("wrong.cu", "KERNEL void wrong() { x = 1; }", Nvrtc.options(90)))
        .isInstanceOf(CudaException.class)
        .hasMessageContaining("nvrtcCompileProgram: error 6, NVRTC_ERROR_COMPILATION")
        .hasMessageContaining("wrong.cu(1)");
  }
}
