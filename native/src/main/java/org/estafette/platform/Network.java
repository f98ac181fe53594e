package org.estafette.platform;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the system knows about its interfaces, routes and sockets. Nothing is sent. */
public final class Network {
  /** The variable that marks a process which launchd has started as an agent. */
  public static final String LAUNCHD_AGENT = "ESTAFETTE_LAUNCHD_AGENT";

  private static final String LINUX_BRIDGES =
      "(docker|virbr|podman|lxcbr|lxdbr|cni|vmnet|vboxnet)[0-9]+|br-[0-9a-f]{12}|flannel.*";

  /** A Mac's bridge0 is Thunderbolt, which does lead to other machines. */
  private static final String MAC_BRIDGES = "bridge1[0-9][0-9]|(vmnet|vboxnet)[0-9]+";

  private static final String WINDOWS_BRIDGES =
      "(Hyper-V Virtual|VirtualBox Host-Only|VMware Virtual) Ethernet Adapter.*";

  /** The flags of Linux for an IPv6 address that is temporary or deprecated. */
  private static final int SHORT_LIVED = 0x01 | 0x20;

  private static final long INFINIBAND_MEGABITS = 40_000;

  /** Every system allows socket buffers of this size. */
  private static final int SMALL_BUFFER = 128 << 10;

  private final Platform.Os os;
  private final Path root;
  private final Function<List<String>, List<String>> outputOf;

  /**
   * @param root contains {@code proc}
   * @param outputOf runs a command and returns its lines
   */
  Network(Platform platform, Path root, Function<List<String>, List<String>> outputOf) {
    this.os = platform.os();
    this.root = root;
    this.outputOf = outputOf;
  }

  /** The proxy for HTTPS in the system's settings; Linux has none. */
  public Optional<SystemProxy> proxy() {
    return SystemProxy.of(os, outputOf);
  }

  /** The types of Java's key stores that hold the authorities which the system trusts. */
  public List<String> certificateStores() {
    return switch (os) {
      case WINDOWS -> List.of("Windows-ROOT");
      case MACOS -> List.of("KeychainStore", "KeychainStore-ROOT");
      default -> List.of();
    };
  }

  /** Ends the advice after "no route to host", which macOS 15 also says to a program it blocks. */
  public String noRouteAdvice() {
    return noRouteAdvice(System.getenv());
  }

  String noRouteAdvice(Map<String, String> environment) {
    if (os != Platform.Os.MACOS) {
      return "";
    }
    String where = " in System Settings > Privacy & Security > Local Network";
    return environment.containsKey(LAUNCHD_AGENT)
        ? "; for a service on a Mac, also allow Java"
            + where
            + ", or start `estafette node` in Terminal instead"
        : "; on a Mac, also allow your terminal or editor" + where;
  }

  /** The name of an interface. On Windows only the long one says what it is. */
  public String name(NetworkInterface device) {
    return os == Platform.Os.WINDOWS && device.getDisplayName() != null
        ? device.getDisplayName()
        : device.getName();
  }

  /**
   * Whether the interface of this {@link #name} leads only to this machine's containers or virtual
   * machines. Many machines have the same address there.
   */
  public boolean isBridge(String name) {
    return name.matches(
        switch (os) {
          case MACOS -> MAC_BRIDGES;
          case WINDOWS -> WINDOWS_BRIDGES;
          case LINUX, OTHER -> LINUX_BRIDGES;
        });
  }

  /** The {@link #name} of the interface with the default route for IPv4; empty if there is none. */
  public String defaultInterface() {
    return switch (os) {
      case MACOS ->
          fields(outputOf.apply(List.of("/sbin/route", "-n", "get", "default")))
              .filter(f -> f.length == 2 && f[0].equals("interface:"))
              .map(f -> f[1])
              .findFirst()
              .orElse("");
      // Destination, mask, gateway, own address and metric. The words around them are translated.
      case WINDOWS ->
          fields(outputOf.apply(List.of("route", "print", "-4", "0.0.0.0")))
              .filter(f -> f.length >= 5 && f[0].equals("0.0.0.0") && f[1].equals("0.0.0.0"))
              .filter(f -> f[f.length - 1].matches("[0-9]{1,9}"))
              .min(Comparator.comparingLong(f -> Long.parseLong(f[f.length - 1])))
              .map(f -> interfaceWith(f[f.length - 2]))
              .orElse("");
      case LINUX, OTHER ->
          table("route")
              .filter(f -> f.length > 7 && f[1].equals("00000000") && f[7].equals("00000000"))
              .min(Comparator.comparingLong(f -> Long.parseLong(f[6])))
              .map(f -> f[0])
              .orElse("");
    };
  }

  /**
   * The Mbit/s of the interface of this {@link #name}. If Linux does not tell, it is a guess for
   * InfiniBand, and otherwise 0.
   */
  public long megabits(String name) {
    try {
      Path speed = root.resolve("sys/class/net").resolve(name).resolve("speed");
      long told = Long.parseLong(KernelSetting.read(speed));
      if (told > 0) {
        return told;
      }
    } catch (IOException | IllegalArgumentException e) {
      // Older drivers of InfiniBand do not tell, nor do tunnels.
    }
    return name.matches("ib[a-z]*[0-9].*") ? INFINIBAND_MEGABITS : 0;
  }

  /** The IPv6 addresses that will soon be gone, in hexadecimal. Only Linux tells. */
  public Set<String> shortLivedAddresses() {
    return table("if_inet6")
        .filter(f -> f.length > 4 && (Integer.parseInt(f[4], 16) & SHORT_LIVED) != 0)
        .map(f -> f[0])
        .collect(Collectors.toSet());
  }

  /** The largest receive buffer of a UDP socket, up to {@code wanted} bytes. */
  public int receiveBuffer(int wanted) {
    return granted(wanted, StandardSocketOptions.SO_RCVBUF);
  }

  /** The send buffer that the system grants a socket which asks for this size. */
  public int sendBuffer(int wanted) {
    return granted(wanted, StandardSocketOptions.SO_SNDBUF);
  }

  /**
   * Tries it on an unbound socket, because many containers do not show the kernel's settings. Linux
   * reports twice the size, which Java halves again. macOS refuses a size above its limit instead
   * of reducing it.
   */
  private static int granted(int wanted, SocketOption<Integer> option) {
    try (DatagramChannel socket = DatagramChannel.open()) {
      return Math.min(wanted, socket.setOption(option, wanted).getOption(option));
    } catch (IOException e) {
      return wanted <= SMALL_BUFFER ? wanted : granted(wanted / 2, option);
    }
  }

  private String interfaceWith(String address) {
    try {
      NetworkInterface device = NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address));
      return device == null ? "" : name(device);
    } catch (IOException | IllegalArgumentException e) {
      return "";
    }
  }

  private Stream<String[]> table(String name) {
    try {
      return fields(Files.readAllLines(root.resolve("proc/net").resolve(name)));
    } catch (IOException e) {
      return Stream.of();
    }
  }

  private static Stream<String[]> fields(List<String> lines) {
    return lines.stream().map(line -> line.strip().split("\\s+"));
  }
}
