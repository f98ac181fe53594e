package org.estafette.training.invitation;

import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.estafette.platform.Network;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/** Finds the addresses at which other machines may reach this one. It sends nothing. */
public final class MachineAddresses {
  private static final Network NETWORK = Platform.current().network();

  /** The last answer of {@link #find}, and what it was chosen from. */
  private record Choice(List<Found> all, Set<String> shortLived, List<InetAddress> chosen) {}

  private static volatile @Nullable Choice last;

  /** An address, the name of its interface, and the length of its network prefix in bits. */
  record Found(String device, InetAddress address, int prefix) {
    boolean covers(InetAddress other) {
      int bits = 8 * address.getAddress().length;
      return other.getClass() == address.getClass()
          && new BigInteger(1, address.getAddress())
                  .xor(new BigInteger(1, other.getAddress()))
                  .bitLength()
              <= bits - prefix;
    }
  }

  private MachineAddresses() {}

  /** The plausible ones, that of the default route first; empty without a network. */
  public static List<InetAddress> find() {
    List<Found> all = all();
    Set<String> shortLived = NETWORK.shortLivedAddresses();
    Choice choice = last;
    // This is asked every few seconds, and some systems tell the route only through a program.
    if (choice == null || !choice.all().equals(all) || !choice.shortLived().equals(shortLived)) {
      choice = new Choice(all, shortLived, choose(all, NETWORK.defaultInterface(), shortLived));
      last = choice;
    }
    return choice.chosen();
  }

  /**
   * The same for a cluster whose machines all have the same networks: private addresses first, and
   * among them that of the fastest interface.
   */
  public static List<InetAddress> fastestFirst() {
    return fastestFirst(find(), all(), NETWORK::megabits);
  }

  static List<InetAddress> fastestFirst(
      List<InetAddress> chosen, List<Found> all, ToLongFunction<String> megabits) {
    Map<InetAddress, Long> speeds = new HashMap<>();
    all.forEach(f -> speeds.put(f.address(), megabits.applyAsLong(f.device())));
    return chosen.stream()
        .sorted(
            Comparator.comparing((InetAddress a) -> !isPrivate(a))
                .thenComparing(a -> a instanceof Inet6Address)
                .thenComparingLong(a -> -speeds.getOrDefault(a, 0L)))
        .toList();
  }

  /** The address of the interface with this name; any other host stays as it is. */
  public static String ofHostOrInterface(String host) {
    return all().stream()
        .filter(f -> f.device().equals(host) && !f.address().isLinkLocalAddress())
        .min(Comparator.comparing(MachineAddresses::isIp6))
        .map(f -> f.address().getHostAddress())
        .orElse(host);
  }

  static List<Found> all() {
    List<Found> all = new ArrayList<>();
    try {
      for (NetworkInterface device :
          NetworkInterface.networkInterfaces()
              .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
              .toList()) {
        if (device.isUp()) {
          for (InterfaceAddress one : device.getInterfaceAddresses()) {
            all.add(
                new Found(
                    NETWORK.name(device),
                    unscoped(one.getAddress()),
                    one.getNetworkPrefixLength()));
          }
        }
      }
    } catch (SocketException e) {
      return List.of(); // The JDK's way to say that there is no interface.
    }
    return all;
  }

  /**
   * @param usual the interface of the default route
   * @param shortLived addresses to omit, in hexadecimal
   */
  static List<InetAddress> choose(List<Found> all, String usual, Set<String> shortLived) {
    Set<String> hasIp6 = new HashSet<>();
    return all.stream()
        .filter(f -> !f.address().isLoopbackAddress() && !f.address().isLinkLocalAddress())
        .filter(f -> f.device().equals(usual) || !NETWORK.isBridge(f.device()))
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
    return address.isLoopbackAddress()
        || address.isLinkLocalAddress()
        || address.isSiteLocalAddress()
        || isShared(address)
        || (address instanceof Inet6Address && (address.getAddress()[0] & 0xFE) == 0xFC);
  }

  /** Whether it is in 100.64.0.0/10, as those of Tailscale are. */
  static boolean isShared(InetAddress address) {
    byte[] b = address.getAddress();
    return b.length == 4 && b[0] == 100 && (b[1] & 0xC0) == 64;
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
}
