package org.estafette.actor.invitation;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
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
                "docker0 172.17.0.1",
                "tailscale0 100.100.1.2")
            .map(line -> line.split(" "))
            .map(f -> new MachineAddresses.Found(f[0], InetAddress.ofLiteral(f[1])))
            .toList();
    List<String> routes =
        List.of(
            "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT",
            "eth0\t00000000\t0100000A\t0003\t0\t0\t700\t00000000\t0\t0\t0",
            "wlan0\t00000000\t0101A8C0\t0003\t0\t0\t600\t00000000\t0\t0\t0",
            "docker0\t000011AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0");
    List<String> temporary = List.of("20010db80000000000000000000000aa 03 40 00 01    wlan0");
    assertThat(MachineAddresses.choose(laptop, routes, temporary))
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
}
