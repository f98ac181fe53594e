package org.estafette.actor.session;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.GatewaySection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.MachineAddresses;

/**
 * Where the gateway and the cluster of a run with invitations listen on this machine.
 *
 * @param clusterHost the address of control messages and tensors
 * @param notes what the user should know about them, a sentence each
 */
public record GatewayPlan(
    int port, List<GatewayAddress> addresses, String clusterHost, List<String> notes) {
  static final String LOOPBACK = "127.0.0.1";

  /**
   * Finds the port and the addresses.
   *
   * @param formerPort that of a resumed run's gateway; 0 for none
   * @param found the addresses of this machine, the best first
   * @throws ConfigException if a setting cannot be used
   * @throws PortInUseException if the run needs a port that is taken
   */
  static GatewayPlan of(RunConfig config, int formerPort, List<InetAddress> found) {
    GatewaySection gateway = config.network().gateway();
    List<String> notes = new ArrayList<>();
    InetAddress bind = bindAddress(gateway);
    List<InetAddress> listening = bind.isAnyLocalAddress() ? found : List.of(bind);
    int port = port(gateway, bind, formerPort, notes);
    List<GatewayAddress> named = parse(gateway.hosts(), port);
    List<InetAddress> namedHere = new ArrayList<>();
    for (GatewayAddress address : named) {
      Optional<InetAddress> here = address.proxy() ? Optional.empty() : own(address.host());
      here.ifPresent(namedHere::add);
      if (here.isEmpty() || address.port() != port) {
        notes.add(address + " must lead to port " + port + " of this machine, with TLS");
      }
    }
    // Debian resolves a machine's own name to a loopback address, which was not meant.
    boolean onlyHere = !named.isEmpty() && named.stream().allMatch(GatewayPlan::staysOnThisMachine);
    Stream<InetAddress> candidates =
        onlyHere
            ? Stream.of()
            : Stream.concat(namedHere.stream(), listening.stream())
                .filter(address -> !address.isLoopbackAddress());
    return new GatewayPlan(
        port,
        named.isEmpty() ? unnamed(listening, port, notes) : named,
        clusterHost(config, candidates),
        List.copyOf(notes));
  }

  /**
   * Reads the addresses that a user has named.
   *
   * @param port that of a host without one
   * @throws ConfigException if they do not fit into an invitation
   */
  public static List<GatewayAddress> parse(List<String> hosts, int port) {
    if (hosts.size() > Invitation.MAX_ADDRESSES) {
      throw ConfigException.formatted(
          "%s addresses in --host (expected at most %s)", hosts.size(), Invitation.MAX_ADDRESSES);
    }
    return hosts.stream().map(host -> GatewayAddress.parse(host, port)).distinct().toList();
  }

  static InetAddress bindAddress(GatewaySection gateway) {
    return own(gateway.bindHost())
        .orElseThrow(() ->
            new ConfigException(
                "estafette.gateway.bind-host = "
                    + gateway.bindHost()
                    + " (expected an address of this machine, or 0.0.0.0 for all)"));
  }

  public String describe() {
    return addresses.stream().map(GatewayAddress::toString).collect(Collectors.joining(", "));
  }

  /** Whether no other machine can be a member. */
  public boolean clusterOnLoopback() {
    return clusterHost.equals(LOOPBACK);
  }

  /** Whether the user has left the cluster's address to the run. */
  static boolean choosesHost(RunConfig config) {
    return config.network().cluster().host().equals(LOOPBACK) && !config.isSet("cluster.host");
  }

  private static boolean staysOnThisMachine(GatewayAddress address) {
    InetAddress ip = address.ip();
    return ip == null ? address.host().equals("localhost") : ip.isLoopbackAddress();
  }

  private static String clusterHost(RunConfig config, Stream<InetAddress> candidates) {
    if (!choosesHost(config)) {
      return config.network().cluster().host();
    }
    return candidates
        .filter(address ->
            switch (config.network().gateway().direct()) {
              case PRIVATE -> MachineAddresses.isPrivate(address);
              case ALWAYS -> true;
              case NEVER -> false;
            })
        .map(address -> HostPort.canonical(address.getHostAddress()))
        .findFirst()
        .orElse(LOOPBACK);
  }

  private static List<GatewayAddress> unnamed(
      List<InetAddress> listening, int port, List<String> notes) {
    if (listening.stream().allMatch(InetAddress::isLoopbackAddress)) {
      notes.add("no other machine can reach this address; --host names one that they can");
    } else if (listening.stream().allMatch(MachineAddresses::isPrivate)) {
      notes.add(
          "this machine has only private addresses; for nodes outside its network, forward TCP"
              + " port "
              + port
              + " to it and run `estafette invite --host PUBLIC-ADDRESS`");
    }
    return listening.isEmpty()
        ? List.of(GatewayAddress.of(LOOPBACK, port))
        : listening.stream()
            .limit(Invitation.MAX_ADDRESSES)
            .map(address -> GatewayAddress.of(address.getHostAddress(), port))
            .toList();
  }

  private static int port(
      GatewaySection gateway, InetAddress bind, int former, List<String> notes) {
    int asked = gateway.port().orElseGet(() -> namedPort(gateway));
    int needed = asked > 0 ? asked : former;
    if (needed > 0) {
      if (tryPort(bind, needed) < 0) {
        throw new PortInUseException(
            "port "
                + needed
                + " for the gateway is in use (expected a free one); "
                + (needed == former
                    ? "this run's invitations name it, so end the program that has it, or choose"
                        + " another with --port and hand out the invitation again"
                    : "choose another with --port, or 0 for any free port"));
      }
      if (former > 0 && needed != former) {
        notes.add("the gateway moves from port " + former + ", which earlier invitations name");
      }
      return needed;
    }
    if (gateway.port().isEmpty() && tryPort(bind, GatewaySection.DEFAULT_PORT) > 0) {
      return GatewaySection.DEFAULT_PORT;
    }
    int free = tryPort(bind, 0);
    if (gateway.port().isEmpty()) {
      notes.add("port " + GatewaySection.DEFAULT_PORT + " is in use, so the gateway has " + free);
    }
    return free;
  }

  /** The port that the user has written after an address of this machine; 0 for none. */
  private static int namedPort(GatewaySection gateway) {
    return gateway.hosts().stream()
        .flatMap(host -> HostPort.parse(host).stream())
        .filter(address -> own(address.host()).isPresent())
        .mapToInt(HostPort::port)
        .findFirst()
        .orElse(0);
  }

  /** Binds a port and releases it. Returns its number, or -1 if it is in use. */
  static int tryPort(InetAddress bind, int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(bind, port));
      return socket.getLocalPort();
    } catch (IOException e) {
      if (e instanceof BindException && port > 0 && !isDenied(e)) {
        return -1;
      }
      throw new ConfigException(
          Texts.format(
              "the gateway cannot listen on port %s (%s); choose one above 1023 with --port",
              port, e.getMessage()),
          e);
    }
  }

  private static boolean isDenied(IOException e) {
    return String.valueOf(e.getMessage()).contains("Permission denied");
  }

  /** The address of this machine that a host stands for, if any. */
  private static Optional<InetAddress> own(String host) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (address.isAnyLocalAddress()
            || address.isLoopbackAddress()
            || NetworkInterface.getByInetAddress(address) != null) {
          return Optional.of(address);
        }
      }
    } catch (UnknownHostException | SocketException e) {
      // The name may be known only where the nodes are.
    }
    return Optional.empty();
  }
}
