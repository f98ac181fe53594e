package org.estafette.actor.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.actor.discovery.MulticastDns;
import org.estafette.notice.Texts;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.InvitationFile;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.invitation.MachineAddresses;
import org.jspecify.annotations.Nullable;

/**
 * Follows the addresses of a gateway's machine. When they change, it says so, gives them to new
 * invitations, and announces them by mDNS. Not thread-safe.
 */
final class AddressWatch implements AutoCloseable {
  private final Invitations invitations;
  private final @Nullable Path invitationFile;
  private final int port;
  private final Supplier<List<InetAddress>> machine;
  private final Consumer<String> notes;
  private final MulticastDns names;
  private List<InetAddress> known;

  /** Whether the invitations hold this machine's addresses, and not ones that the user named. */
  private boolean follows;

  /**
   * @param invitationFile that of a run; null for paired machines, whose lines may be of any age,
   *     so that their gateway is always announced
   * @param machine the addresses at which the gateway listens now
   */
  AddressWatch(
      Invitations invitations,
      @Nullable Path invitationFile,
      int port,
      Supplier<List<InetAddress>> machine,
      Consumer<String> notes) {
    this.invitations = invitations;
    this.invitationFile = invitationFile;
    this.port = port;
    this.machine = machine;
    this.notes = notes;
    this.names = new MulticastDns(invitations.serviceName());
    // The lines of paired machines know the addresses of an earlier day.
    this.known =
        invitationFile != null
            ? machine.get()
            : invitations.addresses().stream()
                .map(GatewayAddress::ip)
                .filter(Objects::nonNull)
                .toList();
  }

  void check() throws IOException {
    List<InetAddress> now = machine.get();
    // Between two addresses a machine has none for a moment.
    if (!now.isEmpty() && !now.equals(known)) {
      // With gateway.bind-host, it has addresses at which the gateway does not listen.
      List<GatewayAddress> gone = without(known, MachineAddresses.find());
      known = now;
      boolean renewed = renew(gone);
      if (!gone.isEmpty()) {
        notes.accept(describe(gone, renewed));
      }
    }
    if (invitationFile == null || invitations.moved()) {
      names.announce(now, port);
    }
  }

  /** Returns whether the run's invitation has changed. */
  private boolean renew(List<GatewayAddress> gone) throws IOException {
    List<GatewayAddress> current = without(known, List.of());
    if (invitationFile == null) {
      invitations.announce(invitations.port(), current); // The user may have chosen another.
      return false;
    }
    List<GatewayAddress> held = invitations.addresses();
    // With several interfaces, one may lose its address long before it gets the next.
    follows |= held.stream().anyMatch(gone::contains);
    if (!follows) {
      return false;
    }
    List<GatewayAddress> all =
        Stream.concat(current.stream(), held.stream().filter(a -> !gone.contains(a)))
            .distinct()
            .limit(Invitation.MAX_ADDRESSES)
            .toList();
    InvitationFile.announce(invitationFile, invitations, port, all);
    return true;
  }

  private String describe(List<GatewayAddress> gone, boolean renewed) {
    return Texts.format(
        "this machine is no longer at %s, but at %s; nodes in its network find it by mDNS%s",
        hosts(gone),
        hosts(without(known, List.of())),
        renewed ? ", and others need the new " + invitationFile : ", or by its name");
  }

  private List<GatewayAddress> without(List<InetAddress> some, List<InetAddress> others) {
    return some.stream()
        .filter(address -> !others.contains(address))
        .map(address -> GatewayAddress.of(address.getHostAddress(), port))
        .toList();
  }

  private static String hosts(List<GatewayAddress> addresses) {
    return addresses.stream().map(GatewayAddress::host).collect(Collectors.joining(" and "));
  }

  @Override
  public void close() {
    names.close();
  }
}
