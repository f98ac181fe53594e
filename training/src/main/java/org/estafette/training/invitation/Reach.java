package org.estafette.training.invitation;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Says from the addresses alone who can reach this machine, and whether it can reach a gateway. It
 * sends nothing, and so knows nothing of firewalls.
 */
public final class Reach {
  private static final String ELSEWHERE =
      "a VPN such as Tailscale or WireGuard, or `ssh -R` to a machine that both can reach"
          + " (docs/guides/train-with-a-friend.md)";
  private static final Pattern VPN =
      Pattern.compile("(?i)(wg|u?tun|tap|zt|nebula).*|.*(tailscale|wireguard|wintun|zerotier).*");

  private final List<MachineAddresses.Found> own;

  Reach(List<MachineAddresses.Found> own) {
    this.own = own;
  }

  /** For this machine as it is now. */
  public static Reach here() {
    List<InetAddress> plausible = MachineAddresses.find();
    return new Reach(
        MachineAddresses.all().stream().filter(f -> plausible.contains(f.address())).toList());
  }

  /** Who can reach a gateway on this machine, a sentence for each kind of address that it has. */
  public List<String> fromOthers() {
    List<String> cases = new ArrayList<>();
    Optional<MachineAddresses.Found> open =
        own.stream()
            .filter(f -> f.address() instanceof Inet4Address)
            .filter(f -> !MachineAddresses.isPrivate(f.address()))
            .findFirst();
    open.ifPresent(f ->
        cases.add(
            text(f) + " is public: anybody can reach it, if firewalls let the gateway's port in"));
    Optional<MachineAddresses.Found> vpn = vpn();
    vpn.ifPresent(f ->
        cases.add(
            text(f) + " is in a VPN (" + f.device() + "): its machines reach it from anywhere"));
    own.stream()
        .filter(f -> open.isEmpty() && !isVpn(f) && MachineAddresses.isPrivate(f.address()))
        .findFirst()
        .ifPresent(f ->
            cases.add(
                text(f)
                    + " is behind a router: only machines of this network reach it"
                    + (vpn.isPresent() ? "" : "; another home needs " + ELSEWHERE)));
    if (cases.isEmpty()) {
      cases.add(
          own.isEmpty()
              ? "this machine has no address that others can reach; connect it to a network"
              : text(own.getFirst()) + " is of IPv6: only machines that have IPv6 reach it");
    }
    return cases;
  }

  /** What an address of an invitation is to this machine. */
  public String towards(GatewayAddress gateway) {
    InetAddress ip = gateway.ip();
    if (gateway.proxy()) {
      return gateway + " is a reverse proxy, which must forward to the gateway";
    }
    if (ip == null ? gateway.host().equals("localhost") : ip.isLoopbackAddress()) {
      return gateway + " is this machine, or a tunnel from it such as `ssh -L`";
    }
    if (ip == null && !gateway.host().contains(".")) {
      return gateway + " is a name that only the coordinator's own network or VPN may know";
    }
    if (ip == null || !MachineAddresses.isPrivate(ip)) {
      return gateway
          + " is the coordinator, a forwarded port or a tunnel; `ssh -R` must be running there,"
          + " and the SSH server needs GatewayPorts";
    }
    Optional<MachineAddresses.Found> shared = own.stream().filter(f -> f.covers(ip)).findFirst();
    // Tailscale gives each machine a network of one address.
    Optional<MachineAddresses.Found> tunnel =
        MachineAddresses.isShared(ip) ? vpn() : shared.filter(Reach::isVpn);
    if (tunnel.isPresent()) {
      return gateway + " is in this machine's VPN (" + tunnel.get().device() + ")";
    }
    if (shared.isPresent()) {
      return gateway
          + " is in this machine's network, unless another network uses the same address range";
    }
    return MachineAddresses.isShared(ip)
        ? gateway + " is in a VPN such as Tailscale, which this machine must join"
        : gateway
            + " is private, in another network; unless a router links the two, you need "
            + ELSEWHERE;
  }

  private Optional<MachineAddresses.Found> vpn() {
    return own.stream().filter(Reach::isVpn).findFirst();
  }

  private static boolean isVpn(MachineAddresses.Found found) {
    return VPN.matcher(found.device()).matches();
  }

  private static String text(MachineAddresses.Found found) {
    return GatewayAddress.of(found.address().getHostAddress(), 1).host();
  }
}
