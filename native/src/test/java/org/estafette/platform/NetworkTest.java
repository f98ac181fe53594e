package org.estafette.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NetworkTest {
  @TempDir Path root;

  private Network network(Platform platform, String output) {
    return new Network(platform, root, _ -> output.lines().toList());
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  @Test
  void onlyAMacShouldBeToldOfItsPermissionForTheLocalNetwork() {
    assertThat(network(Platform.MACOS_ARM64, "").noRouteAdvice()).contains("Local Network");
    assertThat(network(Platform.LINUX_X86_64, "").noRouteAdvice()).isEmpty();
  }

  @Test
  void linuxShouldBeReadFromItsTables() throws IOException {
    write(
        "proc/net/route",
        """
        Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
        eth0\t00000000\t0100000A\t0003\t0\t0\t700\t00000000\t0\t0\t0
        wlan0\t00000000\t0101A8C0\t0003\t0\t0\t600\t00000000\t0\t0\t0
        docker0\t000011AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0
        """);
    write(
        "proc/net/if_inet6",
        """
        20010db80000000000000000000000aa 03 40 00 01    wlan0
        20010db8000000000000000000000001 03 40 00 80    wlan0
        """);
    Network linux = network(Platform.LINUX_X86_64, "");
    assertThat(linux.defaultInterface()).isEqualTo("wlan0");
    assertThat(linux.shortLivedAddresses()).containsExactly("20010db80000000000000000000000aa");
    assertThat(linux.isBridge("docker0")).isTrue();
  }

  @Test
  void aMacShouldBeAskedForItsRoute() {
    Network mac =
        network(
            Platform.MACOS_ARM64,
            """
               route to: default
                gateway: 192.168.1.1
              interface: en1
                  flags: <UP,GATEWAY,DONE,STATIC,PRCLONING,GLOBAL>
            """);
    assertThat(mac.defaultInterface()).isEqualTo("en1");
    assertThat(mac.isBridge("bridge100")).isTrue();
    assertThat(mac.isBridge("bridge0")).isFalse();
    assertThat(network(Platform.MACOS_ARM64, "").defaultInterface()).isEmpty();
  }

  @Test
  void theRoutesOfWindowsShouldBeReadInAnyLanguage() throws IOException {
    Network windows =
        network(
            Platform.WINDOWS_X86_64,
            """
            Aktive Routen:
                 Netzwerkziel    Netzwerkmaske          Gateway    Schnittstelle Metrik
                      0.0.0.0          0.0.0.0        192.0.2.1       192.0.2.77    281
                      0.0.0.0          0.0.0.0   Auf Verbindung        127.0.0.1     35
            Ständige Routen:
                      0.0.0.0          0.0.0.0        192.0.2.1       1
            """);
    NetworkInterface own = NetworkInterface.getByInetAddress(InetAddress.ofLiteral("127.0.0.1"));
    assertThat(windows.defaultInterface()).isEqualTo(own.getDisplayName());
    assertThat(windows.isBridge("Hyper-V Virtual Ethernet Adapter #2")).isTrue();
    assertThat(windows.isBridge("Intel(R) Wi-Fi 6 AX201 160MHz")).isFalse();
  }

  @Test
  void aContainerThatHidesTheSettingsShouldGetTheBufferThatASocketIsGranted() {
    Network linux = network(Platform.LINUX_X86_64, "");
    assertThat(linux.receiveBuffer(150_000)).isEqualTo(150_000);
    assertThat(linux.sendBuffer(150_000)).isEqualTo(150_000);
  }

  @Test
  void aBufferShouldBeTheLimitOfLinuxAndNotTwiceThat() throws IOException {
    Path setting = Path.of("/proc/sys/net/core/rmem_max");
    assumeThat(setting).matches(Files::isReadable);
    int limit = Integer.parseInt(KernelSetting.read(setting));
    assertThat(network(Platform.LINUX_X86_64, "").receiveBuffer(1 << 29))
        .isEqualTo(Math.min(limit, 1 << 29));
  }

  @Test
  void aServiceOnAMacShouldBeToldToAllowJava() {
    Network mac = network(Platform.MACOS_ARM64, "");
    assertThat(mac.noRouteAdvice(Map.of())).contains("allow your terminal");
    assertThat(mac.noRouteAdvice(Map.of(Network.LAUNCHD_AGENT, "1")))
        .contains("allow Java", "`estafette node` in Terminal");
  }
}
