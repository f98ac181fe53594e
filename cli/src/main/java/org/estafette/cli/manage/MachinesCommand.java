package org.estafette.cli.manage;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.estafette.actor.session.GatewayPlan;
import org.estafette.cli.client.TextTable;
import org.estafette.cli.process.ExitStatus;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.Issued;
import org.estafette.training.invitation.MachineAddresses;
import org.estafette.training.invitation.PairedMachines;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.record.PlainText;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code estafette machines}: pairs machines with this one, and lists and removes them. */
@Command(
    name = "machines",
    description =
        "Lists the machines that join every run with --machines, or pairs or removes one.",
    mixinStandardHelpOptions = true,
    subcommands = {MachinesCommand.Invite.class, MachinesCommand.Remove.class},
    footer = {
      "",
      "Examples:",
      "  estafette machines invite",
      "  estafette machines",
      "  estafette machines remove laptop",
    })
public final class MachinesCommand implements Callable<Integer> {
  @Override
  public Integer call() throws IOException {
    PairedMachines paired = PairedMachines.in(PairedMachines.folder()).orElse(null);
    if (paired == null || (paired.machines().isEmpty() && paired.lines().isEmpty())) {
      System.out.println(
          "no machine is paired; `estafette machines invite` prints the command that pairs one");
      if (paired != null) {
        printExpired(paired);
      }
      return ExitStatus.OK.code();
    }
    Map<String, PairedMachines.Seen> seen = paired.seen();
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("name", "device", "last seen", "last speed", "invitation"));
    for (Issued machine : paired.machines()) {
      rows.add(row(machine.label(), seen.get(machine.id()), machine.line()));
    }
    // A node without --stay keeps no secret of its own.
    paired.lines().stream()
        .filter(line -> seen.containsKey(line.id()))
        .forEach(line -> rows.add(row("(not paired)", seen.get(line.id()), line.id())));
    if (rows.size() == 1) {
      System.out.println(
          "  no machine has connected yet; a machine is paired when it joins its first run");
    } else {
      TextTable.aligned(rows, rows.getFirst().size()).forEach(r -> System.out.println("  " + r));
    }
    for (Issued machine : paired.machines()) {
      PairedMachines.Seen last = seen.get(machine.id());
      if (last != null && !last.twins().isEmpty()) {
        System.out.println(
            Notice.caution(PairedMachines.explainTwins(machine, last.twins())).indented());
      }
    }
    printLines(paired);
    printExpired(paired);
    return ExitStatus.OK.code();
  }

  /** Only a line that has paired nobody can have left a machine waiting. */
  private static void printExpired(PairedMachines paired) {
    for (Issued line : paired.expiredLines()) {
      if (paired.invitations().all().stream().noneMatch(one -> one.line().equals(line.id()))) {
        System.out.println(
            Texts.format(
                "  invitation %s expired on %s, before a run had paired a machine with it",
                line.id(), InviteCommand.time(line.expires())));
      }
    }
  }

  private static void printLines(PairedMachines paired) {
    for (Issued line : paired.lines()) {
      System.out.println(
          Texts.format(
              "  invitation %s of %s can pair further machines%s; `estafette machines remove %s`"
                  + " revokes it",
              line.id(),
              InviteCommand.time(line.made()),
              line.expires() == null ? "" : " until " + InviteCommand.time(line.expires()),
              line.id()));
    }
  }

  private static List<String> row(String name, PairedMachines.@Nullable Seen seen, String line) {
    if (seen == null) {
      return List.of(name, "–", "–", "–", line);
    }
    Double speed = seen.tokensPerSecond();
    return List.of(
        name,
        seen.device() == null ? "–" : PlainText.line(seen.device(), PlainText.NAME),
        InviteCommand.time(Instant.ofEpochSecond(seen.at())),
        speed == null ? "–" : NumberFormats.count(speed) + " tokens/s",
        line);
  }

  @Command(
      name = "invite",
      description = "Prints the invitation with which other machines pair with this one.",
      mixinStandardHelpOptions = true,
      footer = {
        "",
        "Examples:",
        "  estafette machines invite",
        "  estafette machines invite --host vps.example.org    the far end of ssh -R",
      })
  static final class Invite implements Callable<Integer> {
    /** The line's last address marks it as one for pairing. */
    private static final int MAX_HOSTS = Invitation.MAX_ADDRESSES - 1;

    @Option(
        names = "--host",
        paramLabel = "H",
        split = ",",
        description =
            "Address to dial: HOST, HOST:PORT or the https:// URL of a reverse proxy. Default: this"
                + " machine's addresses and name.")
    List<String> hosts = new ArrayList<>();

    @Option(
        names = "--port",
        paramLabel = "N",
        description =
            "Port at which runs listen for all paired machines from now on. Default: as before, at"
                + " first "
                + PairedMachines.DEFAULT_PORT
                + ".")
    @Nullable Integer port;

    @Option(
        names = "--expires",
        paramLabel = "TIME",
        description =
            "How long the invitation can pair machines, such as 2h, 30d or never. Paired machines"
                + " stay. Default: ${DEFAULT-VALUE}.")
    String expires = "7d";

    @Mixin InvitationOutput out = new InvitationOutput();

    @Override
    public Integer call() throws IOException {
      Instant expiry = InviteCommand.expiry(expires);
      out.check();
      if (port != null && (port < 1 || port > 0xFFFF)) {
        throw new ConfigException("--port " + port + " (expected 1 … 65535)");
      }
      if (hosts.size() > MAX_HOSTS) {
        throw new ConfigException(
            hosts.size() + " addresses in --host (expected at most " + MAX_HOSTS + ")");
      }
      PairedMachines paired = PairedMachines.open(PairedMachines.folder());
      int former = paired.invitations().port();
      int number = port != null ? port : paired.port();
      List<GatewayAddress> own =
          MachineAddresses.find().stream()
              .map(address -> GatewayAddress.of(address.getHostAddress(), number))
              .toList();
      List<GatewayAddress> addresses =
          hosts.isEmpty() ? withName(own, number) : GatewayPlan.parse(hosts, number);
      paired.invitations().announce(number, own);
      Invitation line = paired.invite(addresses, expiry);
      System.out.println(
          "  gateway   "
              + addresses.stream().map(GatewayAddress::toString).collect(Collectors.joining(", "))
              + (hosts.isEmpty() ? "" : ", which must lead to port " + number + " here"));
      if (former != 0 && former != number) {
        System.out.println(
            Notice.caution("earlier invitations name port " + former + ", which is not used")
                .indented());
      }
      out.deliver(line);
      System.out.println(
          "            run that command once on each machine; the machines then join"
              + " every `train --machines`");
      System.out.println(
          "            keep it secret: `estafette machines remove " + line.id() + "` revokes it");
      if (expiry != null) {
        System.out.println(
            "  expires   "
                + InviteCommand.time(expiry)
                + "; a machine that has found a run by then stays paired");
      }
      return ExitStatus.OK.code();
    }

    /** Many routers resolve the names of their machines, whatever address they have given them. */
    private static List<GatewayAddress> withName(List<GatewayAddress> own, int port) {
      List<GatewayAddress> all = new ArrayList<>(own.stream().limit(MAX_HOSTS - 1).toList());
      if (all.isEmpty()) {
        all.add(GatewayAddress.of("127.0.0.1", port));
      }
      try {
        Platform.current()
            .machine()
            .name()
            .filter(name -> !name.startsWith("localhost"))
            .ifPresent(name -> all.add(GatewayAddress.of(name, port)));
      } catch (IllegalArgumentException e) {
        // No resolver would know such a name.
      }
      return all;
    }
  }

  @Command(
      name = "remove",
      description = "Removes a machine, also from an active run, or an invitation.",
      mixinStandardHelpOptions = true,
      footer = {"", "Example:", "  estafette machines remove laptop"})
  static final class Remove implements Callable<Integer> {
    @Parameters(
        paramLabel = "WHICH",
        description = "A machine's name, or an invitation's id or text.")
    String which = "";

    @Override
    public Integer call() throws IOException {
      String name = Invitation.looksLike(which) ? Invitation.parse(which).id() : which;
      PairedMachines paired = PairedMachines.in(PairedMachines.folder()).orElse(null);
      List<Issued> removed = paired == null ? List.of() : paired.remove(name);
      if (paired == null || removed.isEmpty()) {
        throw new ConfigException(
            "no machine or invitation is called "
                + name
                + " (expected a name or an id that `estafette machines` shows)");
      }
      for (Issued one : removed) {
        String machine = (one.replaced() ? "the earlier secret of " : "") + one.label();
        String line =
            "invitation " + one.id() + "; a machine that has it but is not listed needs a new one";
        System.out.println("  removed   " + (one.isMachine() ? machine : line));
      }
      List<String> left = paired.machines().stream().map(Issued::label).toList();
      System.out.println(
          "  paired    " + (left.isEmpty() ? "no machine" : String.join(", ", left)));
      Issued named = removed.getFirst();
      for (Issued twin : paired.machines()) {
        if (paired.hasHad(named, twin)) {
          System.out.println(
              Notice.caution(
                      Texts.format(
                          "%s once had the secret that %s uses, and may have kept a copy; a new"
                              + " invitation for %s ends that secret",
                          named.label(), twin.label(), twin.label()))
                  .indented());
        }
      }
      printLines(paired);
      return ExitStatus.OK.code();
    }
  }
}
