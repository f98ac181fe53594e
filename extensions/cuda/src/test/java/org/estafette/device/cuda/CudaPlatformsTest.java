package org.estafette.device.cuda;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.platform.Platform;
import org.estafette.platform.cuda.CudaFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The search for CUDA on other platforms, in file systems like theirs. */
class CudaPlatformsTest {
  private final FileSystem windows = Jimfs.newFileSystem(Configuration.windows());

  @AfterEach
  void close() throws IOException {
    windows.close();
  }

  private static String file(FileSystem disk, String name) throws IOException {
    Path file = disk.getPath(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, "no library").toString();
  }

  private CudaLibraries onWindows(Map<String, String> environment) {
    return new CudaLibraries(Platform.WINDOWS_X86_64, environment, windows.getPath("C:/me"), null);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          CUDA_PATH    | C:/cuda           | C:/cuda/bin/cublas64_12.dll
          CUDA_PATH    | C:/cuda           | C:/cuda/bin/x64/cublas64_13.dll
          Path         | a<b;;"C:/my libs" | C:/my libs/cublas64_12.dll
          ProgramFiles | C:/P              | C:/P/NVIDIA GPU Computing Toolkit/CUDA/v12.9/bin/cublas64_12.dll
          VIRTUAL_ENV  | C:/e              | C:/e/Lib/site-packages/nvidia/cublas/bin/cublas64_12.dll
          Path         | C:/e/Scripts      | C:/e/Lib/site-packages/nvidia/cu13/bin/x86_64/cublas64_13.dll
          Path         | C:/;C:/Python313  | C:/Python313/Lib/site-packages/torch/lib/cublas64_12.dll
          CONDA_PREFIX | C:/e              | C:/e/Library/bin/cublas64_12.dll
          APPDATA      | C:/r              | C:/r/Python/Python313/site-packages/torch/lib/cublas64_12.dll
          LOCALAPPDATA | C:/l              | C:/l/Programs/Python/Python313/Lib/site-packages/torch/lib/cublas64_12.dll
          """)
  void windowsShouldFindWhatInstallersAndPipLeave(String variable, String value, String library)
      throws Exception {
    String expected = file(windows, library);
    assertThat(onWindows(Map.of(variable, value)).cublas(13).name()).isEqualTo(expected);
  }

  @Test
  void windowsShouldPreferTheRegularBuildThatTheDriverSupports() throws Exception {
    file(windows, "C:/l/nvrtc64_112_0.dll");
    file(windows, "C:/a/nvrtc64_120_0.alt.dll");
    file(windows, "C:/l/nvrtc-builtins64_129.dll");
    String older = file(windows, "C:/l/nvrtc64_120_0.dll");
    String newer = file(windows, "C:/l/nvrtc64_130_0.dll");
    CudaLibraries libraries = onWindows(Map.of("Path", "C:/a;C:/l"));
    assertThat(libraries.nvrtc(12).name()).isEqualTo(older);
    assertThat(libraries.nvrtc(13).name()).isEqualTo(newer);
    assertThat("nvrtc-builtins64_129.dll").startsWith(libraries.nvrtc(12).companion());
    assertThat(CudaFiles.version("nvrtc-builtins64_129.dll")).hasValue(12);
    assertThat(new CudaFiles(Platform.WINDOWS_X86_64).nvrtc().name(13))
        .isEqualTo("nvrtc64_130_0.dll");
  }

  @Test
  void windowsShouldAskItsLoaderForTheDriver() throws Exception {
    CudaLibraries libraries = onWindows(Map.of());
    assertThat(libraries.driver("nvcuda.dll"::equals, List.of()).name()).isEqualTo("nvcuda.dll");
    assertThatThrownBy(() -> libraries.driver(name -> false, List.of()))
        .hasMessage("There is no NVIDIA driver (nvcuda.dll): training runs on the CPU.");
    assertThat(libraries.management().name()).isEqualTo("nvml.dll");
  }

  @Test
  void linuxOnArmShouldLookIntoItsOwnTarget() throws Exception {
    try (FileSystem disk = Jimfs.newFileSystem(Configuration.unix())) {
      file(disk, "/usr/local/cuda-13/targets/x86_64-linux/lib/libcublas.so.13");
      String own = file(disk, "/usr/local/cuda-13/targets/sbsa-linux/lib/libcublas.so.13");
      CudaLibraries libraries =
          new CudaLibraries(Platform.LINUX_ARM64, Map.of(), disk.getPath("/home/me"), null);
      assertThat(libraries.cublas(13).name()).isEqualTo(own);
    }
  }

  @Test
  void aMacShouldRefuseCudaByName() {
    CudaLibraries libraries = new CudaLibraries(Platform.MACOS_ARM64, Map.of(), Path.of(""), null);
    assertThatThrownBy(() -> libraries.driver(name -> true, List.of()))
        .hasMessage("CUDA cannot work on macos-arm64: NVIDIA has no driver for it.");
    assertThatThrownBy(libraries::nvrtc).hasMessageStartingWith("NVRTC cannot work on macos-arm64");
  }
}
