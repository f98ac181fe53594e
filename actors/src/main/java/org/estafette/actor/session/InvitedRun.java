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
import org.estafette.training.config.section.GatewaySection;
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
 * A run with {@code gateway.enabled}, whose folder is ready for the gateway to open.
 *
 * @param config with the cluster's address and keys. They are not recorded, because the machine may
 *     have another address when the run is resumed, and the folder another path.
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
    if (!config.network().gateway().enabled()) {
      return Optional.empty();
    }
    int former = 0;
    if (folder != null) {
      checkOutsideData(config, folder);
      former = Invitations.ofRun(folder).map(Invitations::port).orElse(0);
    }
    return Optional.of(GatewayPlan.of(config, former, MachineAddresses.find()));
  }

  /**
   * Makes what the folder lacks: the certificate, the invitation and the keys of the cluster.
   *
   * @return empty if the run has no gateway
   */
  public static Optional<InvitedRun> prepare(RunConfig config, RunFolder folder)
      throws IOException {
    GatewayPlan plan = plan(config, folder.path()).orElse(null);
    return plan == null ? Optional.empty() : Optional.of(prepare(config, folder, plan));
  }

  /**
   * The same for a coordinator whose nodes read the invitation from the folder, so that any port
   * will do. Other users share its machine, and its owner sits at another, so the management gets
   * TLS and a password.
   */
  public static InvitedRun prepareJob(RunConfig config, RunFolder folder) throws IOException {
    checkOutsideData(config, folder.path());
    GatewayPlan plan = GatewayPlan.of(config, 0, MachineAddresses.fastestFirst());
    if (!config.network().security().keys().isEmpty()) {
      return prepare(config, folder, plan);
    }
    String host =
        plan.clusterOnLoopback() && config.network().gateway().hosts().isEmpty()
            ? plan.addresses().getFirst().host()
            : plan.clusterHost();
    boolean given = config.isSet("management.host");
    var _ = Invitations.open(Invitations.folderOf(folder.path())); // Makes it for its owner only.
    KeyFolderGenerator.renewFor(
        keys(folder), given ? List.of(host, config.network().management().host()) : List.of(host));
    Settings open =
        Settings.NONE.withTemporary(
            "management.host", host, "a job is watched from another machine");
    return prepare(given ? config : config.with(open), folder, plan);
  }

  private static InvitedRun prepare(RunConfig config, RunFolder folder, GatewayPlan plan)
      throws IOException {
    Invitations invitations = Invitations.open(Invitations.folderOf(folder.path()));
    Path file = InvitationFile.in(folder.path());
    Invitation invitation =
        InvitationFile.announce(file, invitations, plan.port(), plan.addresses());
    if (invitation == null && (invitations.all().isEmpty() || config.isSet("gateway.enabled"))) {
      invitation = invitations.issue(plan.addresses(), null, "");
      InvitationFile.write(file, invitation);
    }
    if (needsKeys(config, plan.clusterHost()) && !Files.exists(keys(folder))) {
      KeyFolderGenerator.createForCluster(keys(folder));
    }
    return new InvitedRun(at(config, folder, plan.clusterHost()), plan, invitation);
  }

  /**
   * The configuration for a server of a prepared run; that of any other run stays as it is.
   *
   * @param host the address of the server's machine in the cluster
   */
  public static RunConfig at(RunConfig config, RunFolder folder, String host) {
    if (!config.network().gateway().enabled()) {
      return config;
    }
    Settings settings = Settings.NONE;
    if (GatewayPlan.choosesHost(config)) {
      settings =
          settings.withTemporary("cluster.host", host, "invited machines reach this address");
    }
    if (config.network().security().keys().isEmpty() && Files.exists(keys(folder))) {
      settings =
          settings.withTemporary(
              "security.keys",
              keys(folder).toAbsolutePath().normalize(),
              "made for the invitation");
    }
    return config.with(settings);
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

  /** Without members from elsewhere, keys would only slow down this machine's own processes. */
  private static boolean needsKeys(RunConfig config, String clusterHost) {
    return config.network().security().keys().isEmpty()
        && (config.network().gateway().direct() != GatewaySection.Direct.NEVER
            || !clusterHost.equals(GatewayPlan.LOOPBACK));
  }

  private static Path keys(RunFolder folder) {
    return Invitations.folderOf(folder.path()).resolve("keys");
  }
}
