package org.estafette.training.python;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.estafette.platform.Platform.LINUX_X86_64;
import static org.estafette.platform.Platform.MACOS_ARM64;
import static org.estafette.platform.Platform.WINDOWS_X86_64;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.platform.Gpu;
import org.estafette.platform.Platform;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The lines of nvidia-smi have names, drivers and sizes that owners have published, put into the
 * form of our query. The other GPUs are what {@code GpuFinderTest} finds.
 */
final class BuildChoiceTest {
  private static final Platform INTEL_MAC = new Platform(Platform.Os.MACOS, Platform.Cpu.X86_64);

  @TempDir Path dir;

  private static Gpu gpu(Gpu.Vendor vendor, String target, boolean integrated) {
    return new Gpu(vendor, "GPU", 8L << 30, "", target, integrated, "");
  }

  private static List<Gpu> mac(String system) {
    return List.of(new Gpu(Gpu.Vendor.APPLE, "Apple M4", 16L << 30, system, "", true, ""));
  }

  private static String torch(Platform platform, Gpu... gpus) {
    return BuildChoice.of(platform, List.of(gpus), null).requirements().getFirst();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          GTX 1080, 580.126.20, 6.1, 8192 | CU126 | 1 |
          RTX 2060, 595.71.05, 7.5, 6144 | CU132 | 1 |
          RTX 3060, 535.247.01, 8.6, 12288 | CU126 | 1 |
          RTX 3060, 470.256.02, 0, 12288 | CPU | 0 | its driver is 470.256.02 (expected 580 or later)
          RTX 4060, 595.91.07, 8.9, 8188 | CU132 | 1 |
          RTX 5070, 580.178.04, 12.0, 12227 | CU132 | 1 |
          RTX 5070, 576.02, 12.0, 12227 | CPU | 0 | (12 GB) cannot be used: its driver is 576.02
          GT 730, 470.256.02, 3.5, 2001 | CPU | 0 | its compute capability is 3.5
          RTX 4060, 580.95.05, 8.9, 8188; GTX 1080, 580.95.05, 6.1, 8192 | CU126 | 2 |
          GTX 1080, 580.95.05, 6.1, 8192; RTX 5070, 580.95.05, 12.0, 12227 | CU132 | 1 |
          """)
  void shouldSuitTheCardAndItsDriver(String cards, TorchBuild build, int served, String caution)
      throws IOException {
    String lines = ("; " + cards).replace("; ", "\nNVIDIA GeForce ");
    Fakes.script(dir.resolve("nvidia-smi"), "echo '" + lines + "'");
    List<Gpu> gpus =
        LINUX_X86_64.gpus(Map.of("PATH", dir.toString())).all().stream()
            .filter(gpu -> gpu.vendor() == Gpu.Vendor.NVIDIA)
            .toList();
    BuildChoice choice = BuildChoice.of(LINUX_X86_64, gpus, null);
    assertThat(choice.build()).isEqualTo(build);
    assertThat(choice.served()).hasSize(served);
    if (caution == null) {
      assertThat(Gpus.cautions(gpus)).isEmpty();
    } else {
      assertThat(Gpus.cautions(gpus)).singleElement().asString().contains(caution);
    }
  }

  @Test
  void windowsShouldNotGetTheWheelOfThePackageIndexWhichLacksCuda() {
    Gpu card = new Gpu(Gpu.Vendor.NVIDIA, "RTX 4060", 8L << 30, "596.49", "8.9", false, "");
    assertThat(torch(LINUX_X86_64, card)).isEqualTo("torch==2.16.0");
    assertThat(torch(WINDOWS_X86_64, card)).isEqualTo("torch==2.16.0+cu132");
  }

  @Test
  void amdShouldGetTheKernelsOfItsCardsOnBothSystems() {
    Gpu integrated = gpu(Gpu.Vendor.AMD, "gfx1036", true);
    assertThat(torch(WINDOWS_X86_64, gpu(Gpu.Vendor.AMD, "gfx1201", false), integrated))
        .isEqualTo("torch[device-gfx1201]==2.15.0+rocm10.2.0");
    assertThat(
            torch(
                LINUX_X86_64,
                gpu(Gpu.Vendor.AMD, "gfx1151", true),
                gpu(Gpu.Vendor.AMD, "gfx1102", false)))
        .startsWith("torch[device-gfx1102,device-gfx1151]==");
    assertThat(Gpus.cautions(List.of(gpu(Gpu.Vendor.AMD, "gfx803", false), integrated)))
        .containsExactly("the GPU (8 GB) cannot be used: no build of PyTorch is known for gfx803");
  }

  @Test
  void integratedGraphicsAndBrokenDriversShouldLeaveTheCpu() {
    Gpu broken = new Gpu(Gpu.Vendor.NVIDIA, "GPU", 0, "", "", false, "nvidia-smi fails");
    Gpu intel = gpu(Gpu.Vendor.INTEL, "", true);
    assertThat(torch(LINUX_X86_64, intel, gpu(Gpu.Vendor.AMD, "gfx1103", true), broken))
        .isEqualTo("torch==2.16.0+cpu");
    assertThat(Gpus.cautions(List.of(intel, broken)))
        .containsExactly("the GPU cannot be used: nvidia-smi fails");
    assertThat(torch(LINUX_X86_64, intel, gpu(Gpu.Vendor.INTEL, "", false))).endsWith("+xpu");
  }

  @Test
  void aMacShouldGetTheBuildOfItsRealProcessorOrTheReason() {
    BuildChoice rosetta = BuildChoice.of(INTEL_MAC, mac("15.6"), null);
    assertThat(rosetta).isEqualTo(new BuildChoice(MACOS_ARM64, TorchBuild.MPS, mac("15.6")));
    assertThatThrownBy(() -> BuildChoice.of(INTEL_MAC, List.of(), null))
        .hasMessageContaining("cannot work on macos-x86_64");
    assertThatThrownBy(() -> BuildChoice.of(MACOS_ARM64, mac("13.7"), null))
        .hasMessageContaining("macOS is 13.7 (expected 14 or later)");
    assertThatThrownBy(() -> BuildChoice.of(MACOS_ARM64, mac("15.6"), TorchBuild.CU132))
        .hasMessage("--build cu132 does not exist for macos-arm64 (expected mps)");
  }

  @Test
  void thePinsShouldBeVersionsThatTheEngineSupports() {
    for (Library library : Library.ALL.subList(1, Library.ALL.size())) {
      assertThat(Pins.common())
          .filteredOn(pin -> pin.startsWith(library.name() + "=="))
          .singleElement()
          .satisfies(pin -> assertThat(library.objection(pin.split("==", -1)[1])).isEmpty());
    }
    assertThat(TorchBuild.values())
        .allSatisfy(build -> assertThat(Library.ALL.getFirst().objection(build.torch())).isEmpty());
    Platform.RELEASED.forEach(platform -> assertThat(Pins.uv(platform).sha256()).hasSize(64));
  }

  @Test
  void theWheelsExtraShouldNameTheSameVersions() throws IOException {
    Path script = Path.of(System.getProperty("estafette.root", ".."), "python/build_wheel.py");
    assertThat(Files.readAllLines(script))
        .filteredOn(line -> line.endsWith("extra == \"torch\""))
        .containsExactlyElementsOf(
            Library.ALL.stream()
                .map(library -> "Requires-Dist: " + library.requirement() + "; extra == \"torch\"")
                .toList());
  }

  @Test
  void radeonsThatWslHidesShouldNotTrainAndOnlyACardShouldGetACaution() {
    List<Gpu> gpus =
        List.of(
            new Gpu(Gpu.Vendor.AMD, "RX 7600", 0, "", "gfx1102", false, "WSL hides it"),
            new Gpu(Gpu.Vendor.AMD, "780M", 0, "", "", true, "WSL hides it"));
    assertThat(Gpus.forTraining(gpus)).isEmpty();
    assertThat(Gpus.cautions(gpus)).containsExactly("the RX 7600 cannot be used: WSL hides it");
  }
}
