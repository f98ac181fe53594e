package org.estafette.actor.invitation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the addresses at which other machines may reach this one. It sends nothing. */
public final class MachineAddresses {
  /** These lead only to this machine's containers, and many machines have the same address. */
  private static final String BRIDGES =
      "(docker|virbr|podman|lxcbr|lxdbr|cni|vmnet|vboxnet)[0-9]+|br-[0-9a-f]{12}|flannel.*";

  /** The flags of Linux for an IPv6 address that is temporary or deprecated. */
  private static final int SHORT_LIVED = 0x01 | 0x20;

  /** An address with the name of its interface. */
  record Found(String device, InetAddress address) {}

  private MachineAddresses() {}

  /** The plausible ones, that of the default route first; empty without a network. */
  public static List<InetAddress> find() {
    List<Found> all = new ArrayList<>();
    try {
      for (NetworkInterface device :
          NetworkInterface.networkInterfaces()
              .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
              .toList()) {
        if (device.isUp()) {
          device.inetAddresses().forEach(a -> all.add(new Found(device.getName(), unscoped(a))));
        }
      }
    } catch (SocketException e) {
      return List.of(); // The JDK's way to say that there is no interface.
    }
    return choose(all, table("route"), table("if_inet6"));
  }

  /**
   * @param routes the lines of Linux's table of IPv4 routes; none on other systems
   * @param ip6 those of its table of IPv6 addresses
   */
  static List<InetAddress> choose(List<Found> all, List<String> routes, List<String> ip6) {
    String usual =
        routes.stream()
            .map(line -> line.split("\\s+"))
            .filter(f -> f.length > 7 && f[1].equals("00000000") && f[7].equals("00000000"))
            .min(Comparator.comparingLong(f -> Long.parseLong(f[6])))
            .map(f -> f[0])
            .orElse("");
    Set<String> shortLived =
        ip6.stream()
            .map(line -> line.split("\\s+"))
            .filter(f -> f.length > 4 && (Integer.parseInt(f[4], 16) & SHORT_LIVED) != 0)
            .map(f -> f[0])
            .collect(Collectors.toSet());
    Set<String> hasIp6 = new HashSet<>();
    return all.stream()
        .filter(f -> !f.address().isLoopbackAddress() && !f.address().isLinkLocalAddress())
        .filter(f -> f.device().equals(usual) || !f.device().matches(BRIDGES))
        .filter(f -> !shortLived.contains(HexFormat.of().formatHex(f.address().getAddress())))
        // Each makes the invitation much longer, and those of one network lead the same way.
        .filter(f -> !isIp6(f) || hasIp6.add(f.device() + " " + isPrivate(f.address())))
        .sorted(
            Comparator.comparing(MachineAddresses::isIp6)
                .thenComparing(f -> !f.device().equals(usual)))
        .map(Found::address)
        .distinct()
        .toList();
  }

  /** Whether the internet does not route to an address: that of a home, an office or a VPN. */
  public static boolean isPrivate(InetAddress address) {
    byte[] b = address.getAddress();
    return address.isLoopbackAddress()
        || address.isLinkLocalAddress()
        || address.isSiteLocalAddress()
        || (address instanceof Inet6Address
            ? (b[0] & 0xFE) == 0xFC
            : b[0] == 100 && (b[1] & 0xC0) == 64); // 100.64.0.0/10, as in Tailscale
  }

  private static boolean isIp6(Found found) {
    return found.address() instanceof Inet6Address;
  }

  private static InetAddress unscoped(InetAddress address) {
    try {
      return InetAddress.getByAddress(address.getAddress());
    } catch (UnknownHostException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> table(String name) {
    try {
      return Files.readAllLines(Path.of("/proc/net", name));
    } catch (IOException e) {
      return List.of();
    }
  }
}
