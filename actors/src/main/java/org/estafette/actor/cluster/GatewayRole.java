package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.typed.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.estafette.actor.config.ClusterSection;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.files.FileSource;
import org.estafette.actor.gateway.Gateway;
import org.estafette.actor.gateway.Greeting;
import org.estafette.actor.host.HostInfo;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.https.HttpsPort;
import org.estafette.actor.https.PortLimits;
import org.estafette.actor.https.Services;
import org.estafette.actor.invitation.GatewayAddress;
import org.estafette.actor.invitation.Invitation;
import org.estafette.actor.invitation.InvitationFile;
import org.estafette.actor.invitation.Invitations;
import org.estafette.actor.invitation.MachineAddresses;
import org.estafette.actor.invitation.PairedMachines;
import org.estafette.actor.protocol.ProtocolVersions;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.record.EventTopic;
import org.estafette.actor.record.LongWait;
import org.estafette.actor.record.Metric;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.transport.TensorPort;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The role of offering the run to invited nodes and paired machines, at the node that has the run's
 * actor. Each kind has a port, whose number, certificate and invitations come from a folder: the
 * run's, or the user's. So a server that takes over opens the same gateway.
 */
final class GatewayRole extends Role {
  private static final Duration BIND_INTERVAL = Duration.ofMillis(500);
  private static final Duration STANDBY_INTERVAL = Duration.ofSeconds(2);
  private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);
  private static final int CHECKS_PER_SAVE = 10;
  private static final Logger LOG = LoggerFactory.getLogger(GatewayRole.class);

  private final RunConfig config;
  private final TensorPort tensors;
  private final Hosts hosts;
  private final FileSource files;
  private final CompletableFuture<RunResult> result;
  private final CompletableFuture<Serving> serving = new CompletableFuture<>();
  private final CompletableFuture<ActorRef<ServerMessage>> server = new CompletableFuture<>();
  private final CompletableFuture<Integer> bound = new CompletableFuture<>();

  private final List<Invitations> admitting = new CopyOnWriteArrayList<>();
  private volatile boolean machinesJoined;

  // Guarded by this role.
  private @Nullable Invitation forMembers;
  private @Nullable Gateway gateway;
  private @Nullable HttpsPort port;
  private final Deque<Runnable> closers = new ArrayDeque<>();
  private @Nullable Invitations invitations;
  private boolean closed;

  private record Serving(ActorSystem<?> system, RunDescription run, EventLog log) {}

  /**
   * @param result of the run; it fails if the gateway cannot be opened
   */
  GatewayRole(
      RunConfig config,
      TensorPort tensors,
      Hosts hosts,
      FileSource files,
      CompletableFuture<RunResult> result) {
    this.config = config;
    this.tensors = tensors;
    this.hosts = hosts;
    this.files = files;
    this.result = result;
  }

  @Override
  List<String> clusterRoles() {
    return List.of();
  }

  /**
   * The run's actor starts at this node: opens the gateway in the background, if the run has one.
   *
   * @param folder the run's
   */
  void serve(ActorContext<?> guardian, RunDescription run, Path folder, EventLog log) {
    ActorRef<Receptionist.Listing> finder = guardian.spawn(serverFinder(), "gateway");
    guardian.getSystem().receptionist().tell(Receptionist.subscribe(ServerMessage.KEY, finder));
    serving.complete(new Serving(guardian.getSystem(), run, log));
    if (config.network().gateway().machines()) {
      Thread.ofPlatform().name("estafette-machines").daemon().start(this::serveMachines);
    }
    if (config.network().gateway().enabled()) {
      Thread.ofPlatform().name("estafette-gateway").daemon().start(() -> serveInvited(folder));
    } else {
      // An earlier run with the same --keys may have certified nodes that were invited only to it.
      InvitedPeers.of(guardian.getSystem().classicSystem()).admitOnly(_ -> false);
    }
  }

  private Behavior<Receptionist.Listing> serverFinder() {
    return Behaviors.receiveMessage(listing -> {
      // After a failover, the previous server may still be listed.
      listing.getServiceInstances(ServerMessage.KEY).stream()
          .filter(actor -> actor.path().address().hasLocalScope())
          .forEach(server::complete);
      return server.isDone() ? Behaviors.stopped() : Behaviors.same();
    });
  }

  private void serveInvited(Path folder) {
    try {
      Invitations stored = Invitations.open(Invitations.folderOf(folder));
      whenFree(
          "invited nodes",
          stored.port(),
          () -> open(stored, config.network().gateway().bindHost(), stored.port()));
      try (AddressWatch addresses = watch(stored, InvitationFile.in(folder), bound.getNow(0))) {
        repeat(addresses::check);
      }
    } catch (IOException | RuntimeException | InterruptedException e) {
      LOG.error("the gateway cannot be opened", e);
      bound.completeExceptionally(e);
      note("invited nodes cannot join: " + e.getMessage());
    }
  }

  private void serveMachines() {
    try {
      PairedMachines paired =
          PairedMachines.in(PairedMachines.folder())
              .orElseThrow(() -> new IOException("they are not paired with this machine"));
      Serving here = serving.resultNow();
      MachineRoll roll =
          new MachineRoll(paired, here.run().run(), InstantSource.system(), this::note);
      whenFree("paired machines", paired.port(), () -> open(paired, roll));
      long deadline = System.nanoTime() + config.network().gateway().awaitMachines().toNanos();
      AtomicInteger checks = new AtomicInteger();
      LongWait wait = newWait();
      try (AddressWatch addresses = watch(paired.invitations(), null, paired.port())) {
        repeat(() -> {
          update(roll);
          if (!machinesJoined && (roll.complete() || System.nanoTime() - deadline > 0)) {
            stopAwaitingMachines();
          }
          String coming = String.join(", ", roll.awaited());
          wait.waiting(
              machinesJoined || coming.isEmpty()
                  ? ""
                  : coming + " to fetch and load the run's files (gateway.await-machines)");
          addresses.check();
          if (checks.incrementAndGet() % CHECKS_PER_SAVE == 0) {
            roll.save();
          }
        });
      }
    } catch (IOException | RuntimeException | InterruptedException e) {
      LOG.warn("the port for paired machines cannot be opened", e);
      note("paired machines cannot join: " + e.getMessage());
      stopAwaitingMachines();
    }
  }

  private void stopAwaitingMachines() {
    machinesJoined = true;
    var _ = server.thenAccept(actor -> actor.tell(new ServerMessage.MachinesJoined()));
  }

  private synchronized void update(MachineRoll roll) {
    if (gateway != null) {
      roll.update(
          gateway.invitations(),
          serving.resultNow().log().live().workers(),
          hosts.all().stream().map(HostInfo::key).toList());
    }
  }

  /**
   * Waits for the port. A run that began at the same moment may have taken it, or a server that was
   * replaced while it was frozen may still hold it.
   *
   * @param who comes to that port
   */
  private void whenFree(String who, int number, Runnable open) throws InterruptedException {
    LongWait wait = newWait();
    for (boolean reported = false; !result.isDone(); reported = true) {
      try {
        open.run();
        if (reported) {
          note("port " + number + " is free now, and " + who + " can join");
        }
        return;
      } catch (PortInUseException e) {
        if (!reported) {
          LOG.warn("the gateway waits for its port: {}", e.getMessage());
          note(
              "another run or program has port "
                  + number
                  + "; "
                  + who
                  + " can join this run only when that has ended");
        }
        wait.waiting(
            "another run or program to free port " + number + ", at which " + who + " join");
        Thread.sleep(BIND_INTERVAL);
      }
    }
  }

  private LongWait newWait() {
    return new LongWait(
        System::nanoTime, serving.resultNow().log().monitor().activity()::reportWait);
  }

  private interface Check {
    void run() throws IOException;
  }

  /** Until the run ends. A full disk must not close the port. */
  private void repeat(Check check) throws InterruptedException {
    boolean reported = false;
    while (!result.isDone() && !isClosed()) {
      try {
        check.run();
      } catch (IOException | UncheckedIOException e) {
        if (!reported) {
          note("what it knows of addresses and machines is not saved: " + e.getMessage());
        }
        reported = true;
      }
      Thread.sleep(WATCH_INTERVAL);
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private AddressWatch watch(Invitations of, @Nullable Path file, int number) throws IOException {
    InetAddress bind = InetAddress.getByName(config.network().gateway().bindHost());
    return new AddressWatch(
        of,
        file,
        number,
        () ->
            MachineAddresses.find().stream()
                .filter(address -> bind.isAnyLocalAddress() || address.equals(bind))
                .toList(),
        this::note);
  }

  private synchronized void open(Invitations admitted, String host, int number) {
    if (closed) {
      return;
    }
    Serving here = serving.resultNow();
    HttpsPort opened = listen(admitted, host, number, DirectCalls.of(config, here.run()));
    port = opened;
    invitations = admitted;
    RevokedMembers.remove(here.system(), admitted::valid);
    bound.complete(opened.port());
  }

  private synchronized void open(PairedMachines paired, MachineRoll roll) {
    if (closed) {
      return;
    }
    listen(
        paired.invitations(),
        config.network().gateway().bindHost(),
        paired.port(),
        Map.of(
            DirectCalls.OFFER,
            DirectCalls::onlyGuests,
            Greeting.CALL,
            (caller, request) -> roll.greet(caller.invitation(), Greeting.read(request)).bytes()));
    // Before the port is closed, which lets the next run write.
    closers.addFirst(() -> {
      try {
        roll.save();
      } catch (IOException e) {
        LOG.warn("what was seen of the paired machines is not saved: {}", e.toString());
      }
    });
  }

  private HttpsPort listen(
      Invitations admitted, String host, int number, Map<String, Services.Call> own) {
    Gateway guests = gateway();
    Map<String, Services.Call> calls = new HashMap<>(own);
    ProtocolVersions versions = serving.resultNow().run().versions();
    boolean paired = own.containsKey(Greeting.CALL);
    ReleaseCheck release = new ReleaseCheck(guests, admitted, paired, config, versions, this::note);
    calls.put(Gateway.DESCRIBE, release);
    calls.computeIfPresent(DirectCalls.OFFER, (_, offer) -> release.before(offer));
    Services services = new Services(calls, files, guests::accept);
    ActorSystem<?> system = serving.resultNow().system();
    HttpsPort opened =
        HttpsPort.start(system, host, number, admitted, PortLimits.DEFAULT, services);
    admitting.add(admitted);
    closers.addLast(opened::close);
    return opened;
  }

  /** One for both ports. */
  private Gateway gateway() {
    if (gateway != null) {
      return gateway;
    }
    Serving here = serving.resultNow();
    Predicate<String> valid = id -> admitting.stream().anyMatch(from -> from.valid(id));
    Gateway guests =
        new Gateway(here.system(), here.run(), tensors, server, hosts::tell, valid, Gateway.TICK);
    here.system()
        .scheduler()
        .scheduleWithFixedDelay(
            Duration.ZERO,
            STANDBY_INTERVAL,
            () -> guests.standbys(standbys(here.system())),
            here.system().executionContext());
    gateway = guests;
    return guests;
  }

  /** For the coordinator's screen. */
  private void note(String text) {
    serving.resultNow().log().event(Metric.RunKind.NOTE, EventTopic.GATEWAY.text(text));
  }

  /** The other machines at which a server may take over. */
  private List<String> standbys(ActorSystem<?> system) {
    String own = Cluster.get(system).selfMember().address().host().get();
    return NodeActorSystem.members(system)
        .filter(m -> m.hasRole(FailoverNotice.SERVER))
        .map(m -> m.address().host().get())
        .filter(host -> !host.equals(own))
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * An invitation for members whose tensors do not arrive. A run without a gateway opens one for
   * them, at the cluster's address. It may block for seconds.
   *
   * @throws IOException if the run's gateway is not open
   */
  synchronized Invitation openOnDemand() throws IOException {
    if (invitations == null && !config.network().gateway().enabled() && serving.isDone()) {
      ClusterSection cluster = config.network().cluster();
      String host = cluster.bindHost().isEmpty() ? cluster.host() : cluster.bindHost();
      open(Invitations.inMemory(), host, config.network().gateway().port().orElse(0));
    }
    if (invitations == null || port == null) {
      throw new IOException("the coordinator's gateway is not open");
    }
    if (forMembers == null) {
      GatewayAddress address = GatewayAddress.of(config.network().cluster().host(), port.port());
      forMembers = invitations.issue(List.of(address), null, "members without UDP");
    }
    return forMembers;
  }

  /** Completed with the port when the gateway is open. */
  CompletableFuture<Integer> bound() {
    return bound.copy();
  }

  /** Guests that are connected. */
  synchronized int guests() {
    return gateway == null ? 0 : gateway.guests();
  }

  @Override
  synchronized void closing() {
    closed = true;
    if (gateway != null) {
      if (result.state() == CompletableFuture.State.SUCCESS) {
        gateway.end(result.resultNow().reason());
      } else {
        gateway.close();
      }
    }
    closers.forEach(Runnable::run);
    closers.clear();
  }
}
