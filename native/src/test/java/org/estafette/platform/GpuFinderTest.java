package org.estafette.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.estafette.platform.Gpu.Vendor.AMD;
import static org.estafette.platform.Gpu.Vendor.APPLE;
import static org.estafette.platform.Gpu.Vendor.INTEL;
import static org.estafette.platform.Gpu.Vendor.NVIDIA;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Machines made of files and scripts. None was recorded here: the RX 7600 and the registry's
 * numbers for the RX 9070 XT follow what their owners have published, and the rest the
 * documentation.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the tools are shell scripts")
final class GpuFinderTest {
  private static final String TWO_CARDS =
      """
      NVIDIA GeForce RTX 4060, 595.91.07, 8.9, 8188, GPU-4a1f
      NVIDIA GeForce GTX 1080, 595.91.07, 6.1, 8192, GPU-9c2e
      """;
  private static final String ADAPTER =
      "HKEY_LOCAL_MACHINE\\SYSTEM\\CurrentControlSet\\Control\\Class\\{4d36e968-e325-11ce-bfc1-08002be10318}";

  @TempDir Path root;
  private final Map<String, String> environment = new HashMap<>();
  private Duration timeout = Duration.ofMinutes(1);

  private List<Gpu> on(Platform platform) {
    environment.put("PATH", root.resolve("bin").toString());
    return new GpuFinder(platform, platform.tools(environment), root, timeout).all();
  }

  private List<Gpu> onLinux() {
    return on(Platform.LINUX_X86_64);
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).resolveSibling(""));
    return Files.writeString(root.resolve(name), text + "\n");
  }

  private void script(String name, String text) throws IOException {
    assertThat(write(name, "#!/bin/sh\n" + text).toFile().setExecutable(true)).isTrue();
  }

  private void tool(String name, String output, int status) throws IOException {
    script(name, "/bin/cat '" + write(name + ".out", output) + "'; exit " + status);
  }

  private String pci(String address, String kind, String vendor, String id) throws IOException {
    String folder = "sys/bus/pci/devices/0000:" + address + "/";
    write(folder + "class", kind);
    write(folder + "vendor", vendor);
    write(folder + "device", id);
    return folder;
  }

  @Test
  void aServersVgaChipAndOtherDevicesOfTheVendorsShouldBeNoGpus() throws IOException {
    pci("03:00.0", "0x030000", "0x1a03", "0x2000");
    pci("04:00.0", "0x020000", "0x8086", "0x1533");
    pci("05:00.1", "0x040300", "0x10de", "0x22be");
    assertThat(onLinux()).isEmpty();
  }

  @Test
  void shouldListNvidiasCardsDespiteWarningsAndABrokenOne() throws IOException {
    String broken = "Unable to determine the device handle for GPU0000:03:00.0: Unknown Error\n";
    tool("bin/nvidia-smi", broken + TWO_CARDS + "NVIDIA GB10, 580.95.05, 12.1, [N/A], GPU-1", 15);
    assertThat(onLinux())
        .containsExactly(
            new Gpu(NVIDIA, "NVIDIA GeForce RTX 4060", 8188L << 20, "595.91.07", "8.9", false, ""),
            new Gpu(NVIDIA, "NVIDIA GeForce GTX 1080", 8192L << 20, "595.91.07", "6.1", false, ""),
            new Gpu(NVIDIA, "NVIDIA GB10", 0, "580.95.05", "12.1", true, ""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"''|''", "-1|''", "1|6.1", "1,0|6.1 8.9", "GPU-4a|8.9", "0,7,1|8.9", "none|''"})
  void shouldListOnlyVisibleCards(String visible, String expected) throws IOException {
    tool("bin/nvidia-smi", TWO_CARDS, 0);
    environment.put("CUDA_VISIBLE_DEVICES", visible);
    assertThat(String.join(" ", onLinux().stream().map(Gpu::architecture).toList()))
        .isEqualTo(expected);
  }

  @Test
  void shouldAskAnOldDriverWithoutTheCapability() throws IOException {
    script(
        "bin/nvidia-smi",
        """
        case $1 in *compute_cap*) echo 'Field "compute_cap" is not a valid field to query.'; exit 2; esac
        echo 'NVIDIA GeForce RTX 3060, 470.256.02, 0, 12053, GPU-1'
        """);
    assertThat(onLinux())
        .containsExactly(
            new Gpu(NVIDIA, "NVIDIA GeForce RTX 3060", 12053L << 20, "470.256.02", "", false, ""));
  }

  @Test
  void shouldSayWhyAnNvidiaCardCannotBeUsed() throws IOException {
    tool("bin/nvidia-smi", "No devices were found", 6);
    assertThat(onLinux()).isEmpty();
    pci("01:00.0", "0x030000", "0x10de", "0x2882");
    assertThat(onLinux().getFirst().problem()).contains("No devices were found");
    String mismatch = "Failed to initialize NVML: Driver/library version mismatch";
    tool("bin/nvidia-smi", mismatch + "\nNVML library version: 580.95", 18);
    assertThat(onLinux().getFirst().problem()).contains(mismatch, "restart the machine");
    Files.delete(root.resolve("bin/nvidia-smi"));
    assertThat(onLinux().getFirst().problem()).contains("install NVIDIA's driver");
  }

  @Test
  void shouldGiveUpOnAToolThatHangs() throws IOException {
    script("bin/nvidia-smi", "/bin/sleep 600");
    timeout = Duration.ofMillis(200);
    assertThat(onLinux().getFirst().problem()).contains("did not answer");
  }

  @Test
  void shouldFindAmdOnLinuxWithoutTheToolsOfRocm() throws IOException {
    write(pci("03:00.0", "0x030000", "0x1002", "0x7480") + "mem_info_vram_total", "8573157376");
    write(pci("0e:00.0", "0x030000", "0x1002", "0x164e") + "mem_info_vram_total", "4294967296");
    pci("0f:00.0", "0x038000", "0x1002", "0x740f");
    pci("10:00.0", "0x030000", "0x1002", "0x515e");
    String nodes = "sys/class/kfd/kfd/topology/nodes/";
    write(nodes + "0/properties", "cpu_cores_count 16\ngfx_target_version 0\ndevice_id 0");
    write(nodes + "1/properties", "simd_count 64\ngfx_target_version 110002\ndevice_id 29824");
    write(nodes + "2/properties", "simd_count 4\ngfx_target_version 100306\ndevice_id 5710");
    write(nodes + "3/properties", "simd_count 416\ngfx_target_version 90010\ndevice_id 29711");
    assertThat(onLinux().getFirst().problem()).contains("/dev/kfd is missing");
    write("dev/kfd", "");
    assertThat(onLinux())
        .containsExactly(
            new Gpu(AMD, "AMD GPU gfx1102", 8573157376L, "", "gfx1102", false, ""),
            new Gpu(AMD, "AMD GPU gfx1036", 4L << 30, "", "gfx1036", true, ""),
            new Gpu(AMD, "AMD GPU gfx90a", 0, "", "gfx90a", false, ""),
            new Gpu(AMD, "AMD GPU", 0, "", "", true, ""));
    environment.put("CUDA_VISIBLE_DEVICES", "");
    assertThat(onLinux()).isEmpty();
  }

  @Test
  void shouldTellIntelsCardsFromItsIntegratedGraphics() throws IOException {
    pci("00:02.0", "0x030000", "0x8086", "0x7d55");
    pci("03:00.0", "0x030000", "0x8086", "0x56a0");
    pci("07:00.0", "0x030000", "0x8086", "0xe20b");
    assertThat(onLinux()).extracting(Gpu::integrated).containsExactly(true, false, false);
  }

  @Test
  void shouldReadTheAdaptersOfWindowsFromItsRegistry() throws IOException {
    String listing =
        """

        @\\0000
            DriverDesc    REG_SZ    AMD Radeon RX 9070 XT
            DriverVersion    REG_SZ    32.0.21025.10016
            MatchingDeviceId    REG_SZ    pci\\ven_1002&dev_7550&rev_c0
            HardwareInformation.qwMemorySize    REG_QWORD    0x3f0000000

        @\\0000\\UMD
            Main3D    REG_BINARY    3100

        @\\0001
            DriverDesc    REG_SZ    AMD Radeon(TM) Graphics
            MatchingDeviceId    REG_SZ    PCI\\VEN_1002&DEV_13C0
            HardwareInformation.qwMemorySize    REG_QWORD    0x20000000

        @\\0002
            DriverDesc    REG_SZ    Intel(R) Arc(TM) Graphics
            MatchingDeviceId    REG_SZ    PCI\\VEN_8086&DEV_7D55

        @\\0003
            DriverDesc    REG_SZ    Microsoft Remote Display Adapter
            MatchingDeviceId    REG_SZ    RdpIdd_IndirectDisplay
        """;
    tool("Windows/System32/reg.exe", listing.replace("@", ADAPTER).replace("\n", "\r\n"), 0);
    assertThat(on(Platform.WINDOWS_X86_64)).as("without their drivers").isEmpty();
    write("Windows/System32/atiadlxx.dll", "");
    tool("Windows/System32/nvidia-smi.exe", "NVIDIA GeForce RTX 2060, 591.86, 7.5, 6144, G\r", 0);
    assertThat(on(Platform.WINDOWS_X86_64))
        .containsExactly(
            new Gpu(NVIDIA, "NVIDIA GeForce RTX 2060", 6L << 30, "591.86", "7.5", false, ""),
            new Gpu(
                AMD,
                "AMD Radeon RX 9070 XT",
                0x3f0000000L,
                "32.0.21025.10016",
                "gfx1201",
                false,
                ""),
            new Gpu(AMD, "AMD Radeon(TM) Graphics", 512 << 20, "", "", true, ""),
            new Gpu(INTEL, "Intel(R) Arc(TM) Graphics", 0, "", "", true, ""));
  }

  @Test
  void shouldSeeAppleSiliconAlsoUnderRosetta() throws IOException {
    Platform intel = new Platform(Platform.Os.MACOS, Platform.Cpu.X86_64);
    String rest = "\nhw.memsize: 17179869184\nkern.osproductversion: 15.6";
    String arm = "hw.optional.arm64: 1\nmachdep.cpu.brand_string: ";
    tool("usr/sbin/sysctl", arm + "Apple M4" + rest, 0);
    assertThat(on(Platform.MACOS_ARM64))
        .containsExactly(new Gpu(APPLE, "Apple M4", 16L << 30, "15.6", "", true, ""));
    tool("usr/sbin/sysctl", arm + "VirtualApple @ 2.50GHz processor" + rest, 0);
    assertThat(on(intel)).extracting(Gpu::describe).containsExactly("Apple silicon (16 GB)");
    String unknown = "sysctl: unknown oid 'hw.optional.arm64'\nmachdep.cpu.brand_string: Intel(R)";
    tool("usr/sbin/sysctl", unknown + rest, 1);
    assertThat(on(intel)).isEmpty();
  }

  private void windowsHas(String name, String ids, String library) throws IOException {
    String values = "\r\n DriverDesc REG_SZ " + name + "\r\n MatchingDeviceId REG_SZ " + ids;
    tool("mnt/c/Windows/System32/reg.exe", ADAPTER + values, 0);
    write("mnt/c/Windows/System32/" + library, "");
  }

  @Test
  void inWslARadeonShouldBeSentToWindowsUnlessAnotherCardWorks() throws IOException {
    windowsHas("AMD Radeon RX 7600", "ven_1002&dev_7480", "atiadlxx.dll");
    assertThat(onLinux()).as("with only the disk of a Windows").isEmpty();
    write("dev/dxg", "");
    assertThat(onLinux()).extracting(Gpu::name).containsExactly("AMD Radeon RX 7600");
    assertThat(onLinux().getFirst().problem()).endsWith("run Estafette on Windows itself");
    tool("usr/lib/wsl/lib/nvidia-smi", TWO_CARDS, 0);
    assertThat(onLinux()).extracting(Gpu::vendor).containsOnly(NVIDIA);
    environment.put("CUDA_VISIBLE_DEVICES", "");
    assertThat(onLinux()).isEmpty();
  }

  @Test
  void aWslWithoutACardShouldShowNone() throws IOException {
    write("dev/dxg", "");
    assertThat(onLinux()).isEmpty();
    windowsHas("Intel(R) Arc(TM) Graphics", "ven_8086&dev_7d55", "ze_loader.dll");
    assertThat(onLinux()).isEmpty();
    windowsHas("AMD Radeon(TM) Graphics", "ven_1002&dev_13c0", "atiadlxx.dll");
    assertThat(onLinux()).extracting(Gpu::integrated).containsExactly(true);
  }
}
