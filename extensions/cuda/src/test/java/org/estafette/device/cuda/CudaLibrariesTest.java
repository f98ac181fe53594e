package org.estafette.device.cuda;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.estafette.platform.Platform.LINUX_X86_64;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "uses Linux's paths on the real disk")
class CudaLibrariesTest {
  @TempDir Path home;

  private Path file(String name) throws IOException {
    Path file = home.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, "no library");
  }

  /**
   * cuda-compat puts a newer driver library into the loader's path than the system's folder has.
   */
  @Test
  void theDriverOfTheLoaderShouldPrecedeThatOfTheSystem() throws Exception {
    Path system = file("system/libcuda.so.1");
    CudaLibraries libraries = new CudaLibraries(LINUX_X86_64, Map.of(), home, null);
    List<Path> folders = List.of(home.resolve("none"), system.getParent());
    assertThat(libraries.driver(name -> true, folders).name()).isEqualTo("libcuda.so.1");
    assertThat(libraries.driver(name -> false, folders).name()).isEqualTo(system.toString());
    assertThatThrownBy(() -> libraries.driver(name -> false, List.of()))
        .isInstanceOf(CudaUnavailableException.class);
  }

  @Test
  void cudaHomeShouldPrecedeLdLibraryPath() throws Exception {
    Path first = file("toolkit/lib64/libcublas.so.13");
    file("elsewhere/libcublas.so.13");
    Map<String, String> environment =
        Map.of(
            "CUDA_HOME", home.resolve("toolkit").toString(),
            "LD_LIBRARY_PATH", home.resolve("elsewhere").toString());
    assertThat(
            new CudaLibraries(LINUX_X86_64, environment, home, null)
                .cublas(CudaLibraries.ANY)
                .name())
        .isEqualTo(first.toString());
  }

  @Test
  void theConfiguredFolderShouldComeFirst() throws Exception {
    Path first = file("named/libcublas.so.12");
    file("toolkit/lib64/libcublas.so.13");
    Map<String, String> environment = Map.of("CUDA_HOME", home.resolve("toolkit").toString());
    CudaLibraries libraries =
        new CudaLibraries(LINUX_X86_64, environment, home, home.resolve("named").toString());
    assertThat(libraries.cublas(CudaLibraries.ANY).name()).isEqualTo(first.toString());
  }

  @Test
  void theNewestRegularBuildShouldBePreferred() throws Exception {
    file("l/libnvrtc.so.12");
    Path newer = file("l/libnvrtc.so.13");
    file("l/libnvrtc.alt.so.13");
    file("l/libnvrtc-builtins.so.13.1");
    Map<String, String> environment = Map.of("LD_LIBRARY_PATH", home.resolve("l").toString());
    assertThat(new CudaLibraries(LINUX_X86_64, environment, home, null).nvrtc().name())
        .isEqualTo(newer.toString());
  }

  @Test
  void pipPackagesShouldBeFoundInAVirtualEnvironment() throws Exception {
    Path found = file("env/lib/python3.12/site-packages/nvidia/cublas/lib/libcublas.so.12");
    Map<String, String> environment = Map.of("VIRTUAL_ENV", home.resolve("env").toString());
    assertThat(
            new CudaLibraries(LINUX_X86_64, environment, home, null)
                .cublas(CudaLibraries.ANY)
                .name())
        .isEqualTo(found.toString());
  }

  /** For programs started without activating the environment that contains PyTorch. */
  @Test
  void pipPackagesShouldBeFoundThroughThePythonOnThePath() throws Exception {
    Path python = file("torch/.venv/bin/python3");
    Path found = file("torch/.venv/lib/python3.12/site-packages/nvidia/cu13/lib/libcublas.so.13");
    file("tools/bin/other");
    Files.createSymbolicLink(home.resolve("tools/bin/python3"), python);
    for (String bin : new String[] {"torch/.venv/bin", "tools/bin"}) {
      Map<String, String> environment = Map.of("PATH", "/nowhere/bin:" + home.resolve(bin) + ":");
      assertThat(
              new CudaLibraries(LINUX_X86_64, environment, home, null)
                  .cublas(CudaLibraries.ANY)
                  .name())
          .as(bin)
          .isEqualTo(found.toString());
    }
  }

  @Test
  void versionsThatTheDriverSupportsShouldBePreferred() throws Exception {
    file("new/libnvrtc.so.13");
    Files.createSymbolicLink(home.resolve("new/libnvrtc.so"), home.resolve("new/libnvrtc.so.13"));
    file("ancient/libnvrtc.so.11.2");
    Path known = file("old/libnvrtc.so.12");
    String path = home.resolve("new") + ":" + home.resolve("ancient") + ":" + known.getParent();
    CudaLibraries libraries =
        new CudaLibraries(LINUX_X86_64, Map.of("LD_LIBRARY_PATH", path), home, null);
    assertThat(libraries.nvrtc(12).name()).isEqualTo(known.toString());
    assertThat(libraries.nvrtc(13).name()).endsWith("/new/libnvrtc.so.13");
    Files.delete(known);
    assertThat(libraries.nvrtc(12).name())
        .as("returned if there is no other")
        .endsWith("/new/libnvrtc.so.13");
  }

  /** An RTX 50 with its distribution's toolkit, and PyTorch in the active environment. */
  @Test
  void librariesThatKnowTheGpuShouldPrecedeAnOlderToolkit() throws Exception {
    Path old = file("toolkit/lib64/libnvrtc.so.12");
    Path oldBlas = file("toolkit/lib64/libcublas.so.12");
    String pip = "env/lib/python3.12/site-packages/nvidia/";
    Path newer = file(pip + "cuda_nvrtc/lib/libnvrtc.so.12");
    Path newerBlas = file(pip + "cublas/lib/libcublas.so.12");
    Map<String, String> environment =
        Map.of("CUDA_HOME", home + "/toolkit", "VIRTUAL_ENV", home + "/env");
    CudaLibraries libraries = new CudaLibraries(LINUX_X86_64, environment, home, null);

    CudaLibraries.Found nvrtc = libraries.nvrtc(12, found -> found.name().contains("/env/"));
    assertThat(nvrtc.name()).isEqualTo(newer.toString());
    assertThat(libraries.cublas(12, nvrtc).name()).isEqualTo(newerBlas.toString());

    CudaLibraries.Found any = libraries.nvrtc(12, _ -> false);
    assertThat(any.name()).as("to say what is wrong with it").isEqualTo(old.toString());
    assertThat(libraries.cublas(12, any).name()).isEqualTo(oldBlas.toString());
  }

  @Test
  void theAdviceShouldSuitTheDriver() {
    assertThat(CudaLibraries.remedy(11)).startsWith("update the driver");
    assertThat(CudaLibraries.remedy(12)).endsWith("nvidia-cuda-nvrtc-cu12 and nvidia-cublas-cu12");
    assertThat(CudaLibraries.remedy(13)).endsWith("nvidia-cuda-nvrtc and nvidia-cublas");
  }

  @Test
  void openShouldReportALibraryThatCannotBeLoaded() throws Exception {
    file("l/libcublas.so.13");
    Map<String, String> environment = Map.of("LD_LIBRARY_PATH", home.resolve("l").toString());
    CudaLibraries.Found found =
        new CudaLibraries(LINUX_X86_64, environment, home, null).cublas(CudaLibraries.ANY);
    assertThatThrownBy(found::open)
        .isInstanceOf(CudaUnavailableException.class)
        .hasMessageStartingWith(home + "/l/libcublas.so.13 cannot be loaded (")
        .hasMessageEndingWith(").");
  }

  @Test
  void javaCppJarsShouldBeFoundInTheLocalRepository() throws Exception {
    Path jar =
        home.resolve(
            ".m2/repository/org/bytedeco/cuda-redist/13.1/cuda-redist-13.1-linux-x86_64.jar");
    Files.createDirectories(jar.getParent());
    try (OutputStream out = Files.newOutputStream(jar);
        ZipOutputStream zip = new ZipOutputStream(out)) {
      zip.putNextEntry(new ZipEntry("org/bytedeco/cuda/linux-x86_64/libcublas.so.13"));
      zip.write(new byte[] {1, 2, 3});
      zip.closeEntry();
    }
    String before = System.getProperty("estafette.cache");
    System.setProperty("estafette.cache", home.resolve("cache").toString());
    try {
      CudaLibraries.Found found =
          new CudaLibraries(LINUX_X86_64, Map.of(), home, null).cublas(CudaLibraries.ANY);
      assertThat(found.where()).endsWith("(of cuda-redist-13.1-linux-x86_64.jar)");
      assertThat(Files.size(Path.of(found.name()))).isEqualTo(3);
    } finally {
      if (before == null) {
        System.clearProperty("estafette.cache");
      } else {
        System.setProperty("estafette.cache", before);
      }
    }
  }
}
