package org.estafette.training.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.device.ComputePrecision;
import org.estafette.kernel.GemmBfloat16;
import org.estafette.kernel.GemmProviders;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.platform.Gpu;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.api.Test;

class WorkerDevicesTest {
  private final List<String> notices = new ArrayList<>();

  private WorkerDevices open(String names, ComputePrecision precision) {
    return WorkerDevices.open(new Processors(names, precision), Notices.asLines(notices::add));
  }

  @Test
  void workersShouldTakeTheDevicesInTurn() {
    try (WorkerDevices devices = open("cpu, cpu", ComputePrecision.FLOAT32)) {
      assertThat(devices.of(0)).isNotSameAs(devices.of(1));
      assertThat(devices.of(2)).isSameAs(devices.of(0));
      assertThat(devices.of(5)).isSameAs(devices.of(1));
      assertThat(devices.describe()).isEqualTo("cpu, cpu");
      assertThat(notices).isEmpty();
    }
  }

  @Test
  void aMissingDeviceShouldBeAConfigurationError() {
    assertThatThrownBy(() -> open("cuda:999", ComputePrecision.FLOAT32))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith("estafette.device: device=cuda:999: ");
  }

  @Test
  void bfloat16ShouldBeChosenWhereItIsFasterAndBeWarnedOfElsewhere() {
    boolean units = GemmBfloat16.of(GemmProviders.get()).orElseThrow().accelerated();
    try (WorkerDevices devices =
        WorkerDevices.open(
            ConfigReader.read(null, Map.of("device", "cpu", "compute.precision", "auto")).device(),
            Notices.asLines(notices::add))) {
      assertThat(devices.describe()).isEqualTo(units ? "cpu in bfloat16" : "cpu in float32");
      assertThat(notices).isEmpty();
    }
    try (WorkerDevices devices = open("cpu", ComputePrecision.BFLOAT16)) {
      assertThat(devices.of(0).description()).contains("bfloat16");
      assertThat(notices).hasSize(units ? 0 : 1).allMatch(n -> n.contains("emulates"));
    }
    try (WorkerDevices devices = open("auto", ComputePrecision.BFLOAT16)) {
      assertThat(devices.of(0).description()).doesNotContain("emulated");
    }
  }

  @Test
  void anIdleGpuShouldBeNamedOnceWithItsRemedy() {
    Gpu old = new Gpu(Gpu.Vendor.NVIDIA, "GTX 1660", 6L << 30, "580.65", "7.5", false, "");
    assertThat(UnusedGpus.cautions(List.of(old, old), List.of(), "; a remedy"))
        .singleElement()
        .asString()
        .startsWith("caution   the GTX 1660 (6 GB) is not used")
        .endsWith("; a remedy");
    assertThat(UnusedGpus.cautions(List.of(old), List.of("no driver"), ""))
        .map(Notice::line)
        .satisfiesExactly(
            line -> assertThat(line).endsWith("says why)"),
            line -> assertThat(line).isEqualTo("caution   no driver"));
    try (WorkerDevices devices = open("cpu", ComputePrecision.FLOAT32)) {
      assertThat(devices.foundNoGpu()).as("the user has chosen the CPU").isFalse();
    }
  }

  @Test
  void precisionShouldBeReadFromTheConfiguration() {
    assertThat(ConfigReader.read(null, Map.of("compute.precision", "bfloat16")).device())
        .isEqualTo(new Processors("auto", ComputePrecision.BFLOAT16));
    assertThatThrownBy(() -> ConfigReader.read(null, Map.of("compute.precision", "float16")))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("compute.precision")
        .hasMessageContaining("bfloat16");
  }
}
