package org.estafette.training.invitation;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which of a machine's addresses go into an invitation. */
final class MachineAddressesTest {
  @Test
  void shouldBeginWithTheDefaultRouteAndOmitWhatLeadsNowhere() {
    List<MachineAddresses.Found> laptop =
        Stream.of(
                "lo 127.0.0.1",
                "eth0 10.0.0.5",
                "wlan0 2001:db8::aa",
                "wlan0 2001:db8::1",
                "wlan0 2001:db8::2",
                "wlan0 fe80::1",
                "wlan0 192.168.1.10",
                "vmnet1 172.17.0.1",
                "tailscale0 100.100.1.2")
            .map(line -> line.split(" "))
            .map(f -> new MachineAddresses.Found(f[0], InetAddress.ofLiteral(f[1]), 24))
            .toList();
    Set<String> temporary = Set.of("20010db80000000000000000000000aa");
    assertThat(MachineAddresses.choose(laptop, "wlan0", temporary))
        .extracting(InetAddress::getHostAddress)
        .containsExactly("192.168.1.10", "10.0.0.5", "100.100.1.2", "2001:db8:0:0:0:0:0:1");
  }

  @Test
  void shouldKnowPrivateAddresses() {
    assertThat(List.of("10.1.1.1", "172.31.0.1", "192.168.0.1", "100.127.0.1", "fd00::1"))
        .allMatch(a -> MachineAddresses.isPrivate(InetAddress.ofLiteral(a)));
    assertThat(List.of("172.32.0.1", "100.128.0.1", "203.0.113.7", "2001:db8::1"))
        .noneMatch(a -> MachineAddresses.isPrivate(InetAddress.ofLiteral(a)));
  }

  @Test
  void aJobShouldPreferItsFastestPrivateNetwork() {
    List<MachineAddresses.Found> node =
        Stream.of("eth0 10.0.0.5", "eth1 203.0.113.7", "ib0 10.8.0.5")
            .map(line -> line.split(" "))
            .map(f -> new MachineAddresses.Found(f[0], InetAddress.ofLiteral(f[1]), 24))
            .toList();
    List<InetAddress> usual = MachineAddresses.choose(node, "eth0", Set.of());

    assertThat(MachineAddresses.fastestFirst(usual, node, d -> d.equals("eth0") ? 1000 : 100_000))
        .extracting(InetAddress::getHostAddress)
        .containsExactly("10.8.0.5", "10.0.0.5", "203.0.113.7");
  }

  @Test
  void anInterfaceShouldStandForItsAddress() {
    MachineAddresses.Found loopback =
        MachineAddresses.all().stream()
            .filter(f -> f.address().getHostAddress().equals("127.0.0.1"))
            .findFirst()
            .orElseThrow();

    assertThat(MachineAddresses.ofHostOrInterface(loopback.device())).isEqualTo("127.0.0.1");
    assertThat(MachineAddresses.ofHostOrInterface("example.org")).isEqualTo("example.org");
  }
}
