package org.estafette.cli.manage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.actor.session.GatewayPlan;
import org.estafette.cli.client.ManagementFile;
import org.estafette.cli.client.TextTable;
import org.estafette.cli.print.JoinLines;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.train.FolderChoice;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.InvitationFile;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.invitation.Issued;
import org.estafette.training.record.RunFolder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.ScopeType;

/** {@code estafette invite}: makes, lists and revokes invitations in a run's folder. */
@Command(
    name = "invite",
    description = "Makes another invitation to a run that has --invite, or lists or revokes them.",
    mixinStandardHelpOptions = true,
    subcommands = {InviteCommand.ListAll.class, InviteCommand.Revoke.class},
    footer = {
      "",
      "Examples:",
      "  estafette invite --label anna --expires 2h",
      "  estafette invite --host 203.0.113.7    the address of your router",
      "  estafette invite list",
      "  estafette invite revoke anna",
    })
public final class InviteCommand implements Callable<Integer> {
  private static final Pattern DURATION = Pattern.compile("([0-9]{1,5}(?:\\.[0-9]+)?)([smhd])");
  private static final Map<String, Integer> SECONDS =
      Map.of("s", 1, "m", 60, "h", 3600, "d", 86_400);

  @Option(
      names = "--run",
      paramLabel = "DIR",
      scope = ScopeType.INHERIT,
      description = "Folder of the run. Default: the newest active run below runs/, or the newest.")
  @Nullable Path run;

  @Option(names = "--label", paramLabel = "NAME", description = "Whom the invitation is for.")
  String label = "";

  @Option(
      names = "--expires",
      paramLabel = "TIME",
      description =
          "When the invitation's nodes must leave, such as 30m, 2h or 7d from now. Default: never.")
  @Nullable String expires;

  @Option(
      names = "--host",
      paramLabel = "H",
      split = ",",
      description =
          "Address to dial: HOST, HOST:PORT or the https:// URL of a reverse proxy. Default: those"
              + " of the run.")
  List<String> hosts = new ArrayList<>();

  @Option(
      names = "--members",
      description =
          "It makes members, and not guests. They exchange directly, and can do all that the"
              + " coordinator can, so it is for your own machines.")
  boolean members;

  @Mixin InvitationOutput out = new InvitationOutput();

  @Override
  public Integer call() throws IOException {
    Instant expiry = expires == null ? null : expiry(expires);
    out.check();
    RunFolder folder = folder();
    RunConfig config = ConfigReader.recorded(folder.config());
    if (!config.hasInvitation()) {
      throw noGateway(folder);
    }
    Invitations invitations = invitations(folder);
    if (invitations.port() == 0) {
      throw noGateway(folder);
    }
    List<GatewayAddress> addresses =
        hosts.isEmpty() ? invitations.addresses() : GatewayPlan.parse(hosts, invitations.port());
    Invitation made = invitations.issue(addresses, expiry, label, members);
    System.out.println("  run       " + folder.path());
    System.out.println("  id        " + made.id() + (label.isEmpty() ? "" : ", for " + label));
    System.out.println(
        "  rights    " + (members ? JoinLines.MEMBERS : "a guest's; --members gives more"));
    System.out.println("  expires   " + time(expiry));
    System.out.println(
        "  gateway   "
            + String.join(", ", addresses.stream().map(GatewayAddress::toString).toList())
            + (hosts.isEmpty() ? "" : ", which must lead to port " + invitations.port()));
    out.deliver(made);
    JoinLines.terms(config).forEach(System.out::println);
    return ExitStatus.OK.code();
  }

  @Command(
      name = "list",
      description = "Lists a run's invitations, without their secrets.",
      mixinStandardHelpOptions = true,
      footer = {"", "Example:", "  estafette invite list"})
  static final class ListAll implements Callable<Integer> {
    @ParentCommand InviteCommand parent = new InviteCommand();

    @Override
    public Integer call() throws IOException {
      RunFolder folder = parent.folderOf("list");
      Path file = InvitationFile.in(folder.path());
      String printed = InvitationFile.read(file).map(Invitation::id).orElse("");
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("id", "state", "rights", "made", "expires", "label"));
      for (Issued one : invitations(folder).all()) {
        rows.add(
            List.of(
                one.id(),
                one.revoked() ? "revoked" : one.validAt(Instant.now()) ? "valid" : "expired",
                one.members() ? "member" : "guest",
                time(one.made()),
                time(one.expires()),
                one.id().equals(printed) ? "(" + file.getFileName() + ")" : one.label()));
      }
      System.out.println(folder.path());
      TextTable.aligned(rows, rows.getFirst().size()).forEach(r -> System.out.println("  " + r));
      return ExitStatus.OK.code();
    }
  }

  @Command(
      name = "revoke",
      description = "Revokes an invitation. The nodes that have joined with it must leave.",
      mixinStandardHelpOptions = true,
      footer = {"", "Example:", "  estafette invite revoke anna"})
  static final class Revoke implements Callable<Integer> {
    @ParentCommand InviteCommand parent = new InviteCommand();

    @Parameters(
        paramLabel = "WHICH",
        description = "An invitation's id or text, or a label for all invitations that have it.")
    String which = "";

    @Override
    public Integer call() throws IOException {
      RunFolder folder = parent.folderOf("revoke");
      Invitations invitations = invitations(folder);
      String name = Invitation.looksLike(which) ? Invitation.parse(which).id() : which;
      List<Issued> meant =
          invitations.all().stream()
              .filter(one -> !name.isEmpty() && (one.id().equals(name) || one.label().equals(name)))
              .toList();
      if (meant.isEmpty()) {
        throw new ConfigException(
            folder.path()
                + " has no invitation "
                + name
                + " (expected an id or a label that `estafette invite list` shows)");
      }
      Path file = InvitationFile.in(folder.path());
      for (Issued one : meant) {
        invitations.revoke(one.id());
        if (InvitationFile.read(file).filter(kept -> kept.id().equals(one.id())).isPresent()) {
          Files.delete(file);
        }
        System.out.println(
            "  revoked   " + one.id() + (one.label().isEmpty() ? "" : ", for " + one.label()));
      }
      return ExitStatus.OK.code();
    }
  }

  /** The run of a command that makes no invitation. */
  private RunFolder folderOf(String command) throws IOException {
    if (!label.isEmpty() || expires != null || !hosts.isEmpty() || members || out.file != null) {
      throw new ConfigException(
          "--label, --expires, --host, --members or --out with `invite "
              + command
              + "` (expected only --run: they describe a new invitation)");
    }
    return folder();
  }

  private RunFolder folder() throws IOException {
    Path path = run;
    if (path == null) {
      Path runs = Path.of(ConfigReader.read(null, Map.of()).output().runFolder());
      path = ManagementFile.newest(runs).orElse(null);
      path = path != null ? path : FolderChoice.newestIn(runs).orElse(null);
      if (path == null) {
        throw new ConfigException(
            "no run in "
                + runs
                + " (expected one of `estafette train --invite`); select another with --run DIR");
      }
    }
    try {
      return RunFolder.open(path);
    } catch (IOException e) {
      throw new ConfigException("--run: " + e.getMessage());
    }
  }

  private static Invitations invitations(RunFolder folder) throws IOException {
    return Invitations.ofRun(folder.path()).orElseThrow(() -> noGateway(folder));
  }

  private static ConfigException noGateway(RunFolder folder) {
    return ConfigException.formatted(
        "%s has no gateway (expected a run with --invite); stop it, and continue it with"
            + " `estafette train --resume --invite --out %s`",
        folder.path(), folder.path());
  }

  /** The time that a value of {@code --expires} stands for; null for never. */
  static @Nullable Instant expiry(String text) {
    if (text.equals("never")) {
      return null;
    }
    Matcher m = DURATION.matcher(text);
    double seconds =
        m.matches() ? Double.parseDouble(m.group(1)) * SECONDS.getOrDefault(m.group(2), 0) : 0;
    if (seconds < 1) {
      throw new ConfigException(
          "--expires "
              + text
              + " (expected a time with its unit, such as 30m, 2h or 7d, or never)");
    }
    return Instant.now().plusSeconds((long) seconds);
  }

  static String time(@Nullable Instant time) {
    return time == null
        ? "never"
        : DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm", Locale.ROOT)
            .format(time.truncatedTo(ChronoUnit.MINUTES).atZone(ZoneId.systemDefault()));
  }
}
