package org.estafette.device.cuda;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.estafette.device.Device;
import org.estafette.device.DeviceProvider;
import org.estafette.device.Devices;
import org.junit.jupiter.api.Test;

/** The core finds this provider as a service, with or without a GPU. */
class CudaProviderTest {
  private static DeviceProvider cuda() {
    return Devices.providers().stream()
        .filter(p -> p.kind().equals("cuda"))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void openShouldExplainWhyAGpuIsMissing() {
    assertThatThrownBy(() -> Devices.open("cuda:99"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("device=cuda:99: " + cuda().reason())
        .hasMessageContaining("(expected ");
  }

  @Test
  void autoShouldSelectAGpuOrTheCpuAndExplainTheChoice() {
    try (Device taken = Devices.open("auto")) {
      assertThat(taken.name()).isEqualTo(cuda().count() > 0 ? "cuda:0" : "cpu");
      assertThat(Devices.autoReason())
          .startsWith("auto selects " + (cuda().count() > 0 ? "cuda:0" : "the CPU") + ": ")
          .endsWith(cuda().reason());
    }
  }

  @Test
  void aDeviceListShouldKeepItsOrder() {
    assertThat(Devices.named("cuda:1, cuda:0,cpu")).containsExactly("cuda:1", "cuda:0", "cpu");
    if (cuda().count() == 0) {
      assertThatThrownBy(() -> Devices.named("cuda:*"))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage("device=cuda:*: " + cuda().reason());
    } else {
      assertThat(Devices.named("cuda:*")).hasSize(cuda().count()).startsWith("cuda:0");
    }
  }

  @Test
  void findingsShouldCoverAllCudaLibraries() {
    assertThat(cuda().findings())
        .extracting(DeviceProvider.Finding::what)
        .contains("NVIDIA driver", "NVRTC", "cuBLAS");
    assertThat(cuda().findings()).allSatisfy(f -> assertThat(f.found()).isNotBlank());
  }

  @Test
  void openShouldRejectUnknownDevices() {
    assertThatThrownBy(() -> Devices.open("tpu"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("device=tpu (expected auto, cpu or cuda:N)");
  }
}
