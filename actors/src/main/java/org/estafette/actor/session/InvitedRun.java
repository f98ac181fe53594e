package org.estafette.actor.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ClusterSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.InvitationFile;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.invitation.MachineAddresses;
import org.estafette.training.invitation.PairedMachines;
import org.estafette.training.record.RunFolder;
import org.estafette.training.security.KeyFolderGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A run that {@linkplain RunConfig#hasInvitation has an invitation}, whose folder is ready for the
 * gateway to open.
 *
 * @param config with the cluster's address. That is not recorded, because the machine may have
 *     another one when the run is resumed.
 * @param invitation that of {@code invitation.txt}; null if its owner has revoked or deleted it
 */
public record InvitedRun(RunConfig config, GatewayPlan plan, @Nullable Invitation invitation) {
  /**
   * What {@link #prepare} would do now; this writes nothing.
   *
   * @param folder of the run, which need not exist; null for a new one below {@code run.folder}
   * @return empty if the run has no gateway
   */
  public static Optional<GatewayPlan> plan(RunConfig config, @Nullable Path folder)
      throws IOException {
    RunSecrets.check(config);
    if (!config.hasInvitation()) {
      return Optional.empty();
    }
    int former = 0;
    if (folder != null) {
      checkOutsideData(config, folder);
      former = Invitations.ofRun(folder).map(Invitations::port).orElse(0);
    }
    return Optional.of(GatewayPlan.of(withGateway(config), former, MachineAddresses.find()));
  }

  /**
   * Makes what the folder lacks: the certificate and the invitation.
   *
   * @return empty if the run has no gateway
   */
  public static Optional<InvitedRun> prepare(RunConfig config, RunFolder folder)
      throws IOException {
    GatewayPlan plan = plan(config, folder.path()).orElse(null);
    return plan == null
        ? Optional.empty()
        : Optional.of(prepare(config, folder, plan, config.network().gateway().members()));
  }

  /**
   * The same for a coordinator whose nodes read the invitation from the folder, so that any port
   * will do, and are members. Other users share its machine, and its owner sits at another, so the
   * management gets TLS and a password.
   */
  public static InvitedRun prepareJob(RunConfig config, RunFolder folder) throws IOException {
    checkOutsideData(config, folder.path());
    GatewayPlan plan = GatewayPlan.of(config, 0, MachineAddresses.fastestFirst());
    if (!config.network().security().keys().isEmpty()) {
      return prepare(config, folder, plan, true);
    }
    String host =
        plan.clusterOnLoopback() && config.network().gateway().hosts().isEmpty()
            ? plan.addresses().getFirst().host()
            : plan.clusterHost();
    boolean given = config.isSet("management.host");
    var _ = Invitations.open(Invitations.folderOf(folder.path())); // Makes it for its owner only.
    KeyFolderGenerator.renewFor(
        Invitations.keysOf(folder.path()),
        given ? List.of(host, config.network().management().host()) : List.of(host));
    Settings open =
        Settings.NONE.withTemporary(
            "management.host", host, "a job is watched from another machine");
    return prepare(given ? config : config.with(open), folder, plan, true);
  }

  private static InvitedRun prepare(
      RunConfig config, RunFolder folder, GatewayPlan plan, boolean members) throws IOException {
    Invitations invitations = Invitations.open(Invitations.folderOf(folder.path()));
    Path file = InvitationFile.in(folder.path());
    Invitation invitation =
        InvitationFile.announce(file, invitations, plan.port(), plan.addresses());
    // Those who have the former invitation keep its rights, and gain no others.
    if (invitation == null
        ? invitations.all().isEmpty() || config.isSet("gateway.enabled")
        : invitations.grantsMembership(invitation.id()) != members) {
      invitation = invitations.issue(plan.addresses(), null, "", members);
      InvitationFile.write(file, invitation);
    }
    return new InvitedRun(at(config, plan.clusterHost()), plan, invitation);
  }

  /**
   * The configuration for a server of a prepared run; that of any other run stays as it is.
   *
   * @param host the address of the server's machine in the cluster
   */
  public static RunConfig at(RunConfig config, String host) {
    if (!config.hasInvitation()) {
      return config;
    }
    RunConfig invited = withGateway(config);
    return GatewayPlan.choosesHost(config)
        ? invited.with(
            Settings.NONE.withTemporary(
                "cluster.host", host, "invited machines reach this address"))
        : invited;
  }

  /** Without {@code --invite}, the gateway listens only where the user has put the cluster. */
  private static RunConfig withGateway(RunConfig config) {
    if (config.network().gateway().enabled()) {
      return config;
    }
    ClusterSection cluster = config.network().cluster();
    String why = "other machines need a secret to join";
    return config.with(
        Settings.NONE
            .withTemporary("gateway.enabled", true, why)
            .withTemporary("gateway.host", cluster.host(), why)
            .withTemporary(
                "gateway.bind-host",
                cluster.bindHost().isEmpty() ? cluster.host() : cluster.bindHost(),
                why)
            .withTemporary("gateway.direct", "always", why)
            .filter(s -> config.hasDefault(s.key()) && !config.isSet(s.key())));
  }

  /**
   * After a failover to another machine: adds its address to {@code invitation.txt}, and to the
   * invitations that are made from here on. Addresses that the user has named stay as they are.
   *
   * @return the invitation, if it has changed
   */
  public static Optional<Invitation> moveHere(RunConfig config, RunFolder folder)
      throws IOException {
    Invitations invitations = Invitations.ofRun(folder.path()).orElse(null);
    if (invitations == null
        || !config.network().gateway().enabled()
        || !config.network().gateway().hosts().isEmpty()
        || config.network().cluster().host().equals(GatewayPlan.LOOPBACK)) {
      return Optional.empty();
    }
    GatewayAddress here =
        GatewayAddress.parse(config.network().cluster().host(), invitations.port());
    if (invitations.addresses().contains(here)) {
      return Optional.empty();
    }
    List<GatewayAddress> all =
        Stream.concat(Stream.of(here), invitations.addresses().stream())
            .limit(Invitation.MAX_ADDRESSES)
            .toList();
    return Optional.ofNullable(
        InvitationFile.announce(
            InvitationFile.in(folder.path()), invitations, invitations.port(), all));
  }

  /** Invited nodes fetch the files of the data, of which only {@code run.folder} is left out. */
  static void checkOutsideData(RunConfig config, Path folder) throws IOException {
    Path secrets = real(folder);
    Path runs = real(Path.of(config.output().runFolder()));
    boolean paired = folder.equals(PairedMachines.folder());
    List<String> values = new ArrayList<>(config.data().paths());
    values.add(config.source().getString("estafette.data.validation"));
    for (String value : values) {
      if (value.isEmpty() || DataSetName.of(value) != null || !Files.isDirectory(Path.of(value))) {
        continue;
      }
      Path data = real(Path.of(value));
      boolean leftOut = secrets.startsWith(runs) && runs.startsWith(data) && !runs.equals(data);
      if (secrets.startsWith(data) && !leftOut) {
        throw new ConfigException(
            (paired
                    ? "--machines with the paired machines' folder "
                    : "--invite with the run's folder ")
                + folder
                + " inside its data "
                + value
                + " (expected it elsewhere: invited nodes would fetch its keys with the data)");
      }
    }
  }

  /** The path without links, although its last names may not exist yet. */
  private static Path real(Path path) throws IOException {
    Path absolute = path.toAbsolutePath().normalize();
    Path parent = absolute.getParent();
    return parent == null || Files.exists(absolute)
        ? absolute.toRealPath()
        : real(parent).resolve(parent.relativize(absolute));
  }
}
