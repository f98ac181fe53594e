package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.gateway.Gateway;
import org.estafette.actor.https.HttpsPort;
import org.estafette.actor.https.PortLimits;
import org.estafette.actor.https.Services;
import org.estafette.notice.Texts;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.invitation.MachineAddresses;
import org.estafette.training.record.LongWait;
import org.estafette.training.record.Metric;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A run's one {@link Gateway}, and the HTTPS ports that lead to it. */
final class GatewayPorts {
  private static final Duration BIND_INTERVAL = Duration.ofMillis(500);
  private static final Duration STANDBY_INTERVAL = Duration.ofSeconds(2);
  private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);
  private static final Logger LOG = LoggerFactory.getLogger(GatewayPorts.class);

  private final GatewayRun run;
  private final List<Invitations> admitting = new CopyOnWriteArrayList<>();

  // Guarded by this object.
  private final Deque<Runnable> closers = new ArrayDeque<>();
  private @Nullable Gateway gateway;
  private @Nullable DirectCalls direct;
  private boolean closed;

  /** What the owner of a port does every second. */
  interface Check {
    void run() throws IOException;
  }

  GatewayPorts(GatewayRun run) {
    this.run = run;
  }

  /**
   * Opens a port.
   *
   * @param own the calls that only this port answers
   * @param beforeClosing runs while the port is still held
   * @return the port's number; empty if the node is closing
   * @throws PortInUseException if the port is taken
   */
  synchronized OptionalInt listen(
      Invitations admitted,
      String host,
      int number,
      Map<String, Services.Call> own,
      Runnable beforeClosing) {
    if (closed) {
      return OptionalInt.empty();
    }
    Gateway guests = gateway();
    Map<String, Services.Call> calls = new HashMap<>(own);
    calls.put(Gateway.DESCRIBE, new ProtocolCheck(guests, admitted, run::note));
    calls.replaceAll((_, call) ->
        (caller, request) -> {
          if (run.tensors().isolated()) {
            throw new IOException("an injected fault isolates the coordinator");
          }
          return call.answer(caller, request);
        });
    Services services = new Services(calls, run.files(), guests::accept);
    HttpsPort opened =
        HttpsPort.start(run.system(), host, number, admitted, PortLimits.DEFAULT, services);
    admitting.add(admitted);
    closers.addFirst(beforeClosing);
    closers.addLast(opened::close);
    return OptionalInt.of(opened.port());
  }

  /** Whether any port admits the invitation or the paired machine with that id. */
  boolean admits(String id) {
    return admitting.stream().anyMatch(from -> from.valid(id));
  }

  /** The calls by which a node becomes a member. All ports share them, and so one limit. */
  synchronized DirectCalls directCalls() {
    if (direct == null) {
      direct =
          new DirectCalls(
              run.config(), run.description(), () -> NodeActorSystem.members(run.system()).count());
    }
    return direct;
  }

  /** The gateway, which the first port starts. */
  synchronized Gateway gateway() {
    if (gateway != null) {
      return gateway;
    }

    Gateway guests =
        new Gateway(
            run.system(),
            run.description(),
            run.tensors(),
            run.server(),
            run.hosts()::tell,
            this::admits,
            Gateway.TICK);
    run.system()
        .scheduler()
        .scheduleWithFixedDelay(
            Duration.ZERO,
            STANDBY_INTERVAL,
            () -> guests.standbys(standbys(run.system())),
            run.system().executionContext());
    guests.onReachability(text -> run.log().event(Metric.RunKind.MEMBER, text));
    gateway = guests;
    return guests;
  }

  /** The other machines at which a server may take over. */
  private static List<String> standbys(ActorSystem<?> system) {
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
   * Waits for the port. A run that began at the same moment may have taken it, or a server that was
   * replaced while it was frozen may still hold it.
   *
   * @param who comes to that port
   */
  void whenFree(String who, int number, Runnable open) throws InterruptedException {
    LongWait wait = run.newWait();
    for (boolean reported = false; !run.result().isDone(); reported = true) {
      try {
        open.run();
        if (reported) {
          run.note("port " + number + " is free now, and " + who + " can join");
        }
        return;
      } catch (PortInUseException e) {
        if (!reported) {
          LOG.warn("the gateway waits for its port: {}", e.getMessage());
          run.note(
              Texts.format(
                  "another run or program has port %s; %s can join this run only when that has"
                      + " ended",
                  number, who));
        }
        wait.waiting(
            "another run or program to free port " + number + ", at which " + who + " join");
        Thread.sleep(BIND_INTERVAL);
      }
    }
  }

  /** Repeats a check until the run ends. A full disk must not close the port. */
  void repeat(Check check) throws InterruptedException {
    boolean reported = false;
    while (!run.result().isDone() && !isClosed()) {
      try {
        check.run();
      } catch (IOException | UncheckedIOException e) {
        if (!reported) {
          run.note("what it knows of addresses and machines is not saved: " + e.getMessage());
        }
        reported = true;
      }
      Thread.sleep(WATCH_INTERVAL);
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  AddressWatch watch(Invitations of, @Nullable Path file, int number) throws IOException {
    InetAddress bind = InetAddress.getByName(run.config().network().gateway().bindHost());
    return new AddressWatch(
        of,
        file,
        number,
        () ->
            MachineAddresses.find().stream()
                .filter(address -> bind.isAnyLocalAddress() || address.equals(bind))
                .toList(),
        run::note);
  }

  /** The names of the guests that are connected. */
  synchronized Set<String> guests() {
    return gateway == null ? Set.of() : gateway.invitations().keySet();
  }

  synchronized void close() {
    closed = true;
    if (gateway != null) {
      if (run.result().state() == CompletableFuture.State.SUCCESS) {
        gateway.end(run.result().resultNow().reason());
      } else {
        gateway.close();
      }
    }
    closers.forEach(Runnable::run);
    closers.clear();
  }
}
