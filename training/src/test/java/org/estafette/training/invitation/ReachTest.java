package org.estafette.training.invitation;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReachTest {
  /** Interfaces such as {@code eth0=10.0.0.1/24}. */
  private static Reach of(String interfaces) {
    return new Reach(
        Stream.of(interfaces.split(" "))
            .filter(one -> !one.isEmpty())
            .map(one -> one.split("[=/]"))
            .map(f ->
                new MachineAddresses.Found(
                    f[0], InetAddress.ofLiteral(f[1]), Integer.parseInt(f[2])))
            .toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          eth0=192.168.1.2/24                          | behind a router.*needs a VPN.*ssh -R.*
          eth0=192.168.1.2/24 eth0=2001:db8::2/64      | behind a router.*needs a VPN.*
          eth0=203.0.113.7/24 eth1=10.0.0.2/24         | is public[^;]*
          en0=192.168.1.2/24 utun4=100.101.1.2/32      | in a VPN .utun4.*this network reach it
          eth0=2001:db8::2/64                          | of IPv6.*
          ''                                           | no address.*
          """)
  void shouldSayWhoReachesThisMachine(String interfaces, String expected) {
    assertThat(String.join("; ", of(interfaces).fromOthers())).matches(".*" + expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          eth0=192.168.1.2/24                           | 192.168.1.200   | this machine's network
          eth0=192.168.1.2/25                           | 192.168.1.200   | in another network
          eth0=192.168.1.2/24 wg0=10.99.0.2/24          | 10.99.0.1       | VPN (wg0)
          eth0=192.168.1.2/24 tailscale0=100.101.1.2/32 | 100.70.3.4      | VPN (tailscale0)
          eth0=192.168.1.2/24                           | 100.70.3.4      | must join
          eth0=192.168.1.2/24                           | vps.example.org | GatewayPorts
          eth0=192.168.1.2/24                           | localhost       | ssh -L
          eth0=192.168.1.2/24                           | desktop         | own network
          """)
  void shouldSayWhatAnAddressIs(String interfaces, String address, String expected) {
    assertThat(of(interfaces).towards(GatewayAddress.parse(address, 25444))).contains(expected);
  }
}
