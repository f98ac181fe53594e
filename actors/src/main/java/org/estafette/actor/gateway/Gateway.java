package org.estafette.actor.gateway;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.https.Caller;
import org.estafette.actor.https.MessageSocket;
import org.estafette.actor.protocol.HostMessage;
import org.estafette.actor.protocol.ProtocolVersion;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.notice.Texts;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits guests to the run whose actor is at this node. A guest opens two sockets, and has a {@link
 * GuestSession} for as long as both work. Thread-safe.
 */
public final class Gateway implements AutoCloseable {
  /** The call that returns the run's description. */
  public static final String DESCRIBE = "describe";

  /** Time between two heartbeats. */
  public static final Duration TICK = Duration.ofSeconds(1);

  /** Guests, and their workers, at one time. */
  static final int MAX_GUESTS = 1024;

  /** The run remembers the slot of each key, so their number bounds its memory. */
  static final int MAX_KEYS = 10_000;

  private static final Pattern NODE_KEY = Pattern.compile("[A-Za-z0-9._-]{1,128}");

  /** The keys of the workers and hosts that the coordinator starts itself. */
  private static final Pattern RESERVED =
      Pattern.compile("(" + String.join("|", RegisteredWorker.OWN_KEYS) + ")(-[0-9]+)?");

  private static final AtomicLong STAND_INS = new AtomicLong();
  private static final Duration FAREWELL = Duration.ofSeconds(2);
  private static final Logger LOG = LoggerFactory.getLogger(Gateway.class);

  private final ActorSystem<?> system;
  private final RunDescription run;
  private final TensorPort port;
  private final Predicate<String> valid;
  private final Duration tick;
  private final Consumer<HostMessage.ToCoordinator> hosts;
  private final Host host = new Host();
  private final Map<String, CompletableFuture<MessageSocket>> tickets = new ConcurrentHashMap<>();
  private final Map<String, GuestSession> sessions = new ConcurrentHashMap<>();
  private final CompletableFuture<ActorRef<ServerMessage>> server;
  private volatile List<String> standbys = List.of();
  private volatile boolean closed;
  private volatile Consumer<String> reachability = _ -> {};

  /**
   * Makes a gateway without guests.
   *
   * @param server the run's actor, once it has started
   * @param hosts takes the messages of the guests' hosts
   * @param valid whether the invitation with this id still holds
   */
  public Gateway(
      ActorSystem<?> system,
      RunDescription run,
      TensorPort port,
      CompletableFuture<ActorRef<ServerMessage>> server,
      Consumer<HostMessage.ToCoordinator> hosts,
      Predicate<String> valid,
      Duration tick) {
    this.hosts = hosts;
    this.system = system;
    this.run = run;
    this.port = port;
    this.server = server;
    this.valid = valid;
    this.tick = tick;
  }

  public void onReachability(Consumer<String> listener) {
    reachability = listener;
  }

  public byte[] describe() {
    return ControlCodec.toCbor(run);
  }

  /** The version of a node that has called {@link #DESCRIBE}. */
  public static ProtocolVersion versionIn(byte[] request) throws IOException {
    return ControlCodec.fromCbor(request, ProtocolVersion.class);
  }

  /** Takes over a new socket, without blocking. */
  public void accept(Caller caller, MessageSocket socket) {
    Thread.ofVirtual()
        .name("estafette-gateway")
        .start(() -> {
          try {
            greet(
                caller,
                port.activeFaults() == null ? socket : new IsolatedSocket(socket, port::isolated));
          } catch (IOException | ExecutionException | TimeoutException | InterruptedException e) {
            LOG.debug("a socket from {} made no link: {}", caller.address(), e.toString());
            socket.close();
          }
        });
  }

  private void greet(Caller caller, MessageSocket socket)
      throws IOException, ExecutionException, TimeoutException, InterruptedException {
    switch (Handshake.receive(socket, ControlCodec.FROM_GUEST)) {
      case LinkMessage.Hello hello -> admit(caller, hello, socket);
      case LinkMessage.Attach attach -> {
        CompletableFuture<MessageSocket> waiting = tickets.remove(attach.ticket());
        if (waiting == null || !waiting.complete(socket)) {
          throw new ProtocolException("its ticket is unknown");
        }
      }
      default -> throw new ProtocolException("it does not begin with a greeting");
    }
  }

  private void admit(Caller caller, LinkMessage.Hello hello, MessageSocket control)
      throws IOException, ExecutionException, TimeoutException, InterruptedException {
    LinkMessage.Refused refusal = refusal(caller, hello);
    if (refusal != null) {
      Handshake.send(control, ControlCodec.FROM_GATEWAY, refusal);
      control.close();
      return;
    }
    long patience = Handshake.TIMEOUT.toMillis();
    server.get(patience, TimeUnit.MILLISECONDS);
    String ticket = UUID.randomUUID().toString();
    CompletableFuture<MessageSocket> bulk = new CompletableFuture<>();
    tickets.put(ticket, bulk.orTimeout(patience, TimeUnit.MILLISECONDS));
    try {
      Handshake.send(control, ControlCodec.FROM_GATEWAY, new LinkMessage.Welcome(ticket));
      begin(caller, hello, control, bulk.get());
    } finally {
      tickets.remove(ticket);
    }
    LOG.info(
        "guest {} has connected from {} with invitation {}",
        hello.node(),
        caller.address().getHostAddress(),
        caller.invitation());
  }

  private LinkMessage.@Nullable Refused refusal(Caller caller, LinkMessage.Hello hello) {
    if (!valid.test(caller.invitation())) { // The socket may have been opened while it was valid.
      return new LinkMessage.Refused(GuestSession.revoked(caller.invitation()), true);
    }
    if (!NODE_KEY.matcher(hello.node()).matches() || RESERVED.matcher(hello.node()).matches()) {
      List<String> words = RegisteredWorker.OWN_KEYS;
      return new LinkMessage.Refused(
          Texts.format(
              "this node's key cannot be used (expected at most 128 ASCII letters, digits, '-', '_'"
                  + " and '.', and none of '%s' and '%s'); choose another with --key",
              String.join("', '", words.subList(0, words.size() - 1)), words.getLast()),
          true);
    }
    if (hello.run() != run.run() || closed) {
      return new LinkMessage.Refused("the run has ended or was started again", false);
    }
    GuestSession holder = sessions.get(hello.node());
    if (holder != null && !holder.givesWayTo(hello, caller.invitation())) {
      // The holder may be this node's dead predecessor, whose link has yet to fall silent.
      return new LinkMessage.Refused(WorkerMessage.Replaced.taken(hello.node()), false);
    }
    return sessions.size() >= MAX_GUESTS && holder == null
        ? new LinkMessage.Refused("the run has " + MAX_GUESTS + " guests, which is the most", false)
        : null;
  }

  private synchronized void begin(
      Caller caller, LinkMessage.Hello hello, MessageSocket control, MessageSocket bulk)
      throws IOException {
    LinkMessage.Refused refusal = refusal(caller, hello);
    if (refusal != null) { // The guest dials again, and is then told why.
      bulk.close();
      throw new IOException(refusal.reason());
    }
    String node = hello.node();
    GuestSession session = new GuestSession(host, hello, caller.invitation(), control, bulk, tick);
    GuestSession before = sessions.put(node, session);
    if (before != null) {
      before.giveWayTo(session);
    }
    session
        .link()
        .ended()
        .thenAccept(why -> {
          sessions.remove(node, session);
          LOG.info("guest {} is gone: {}", node, why);
        });
    session.start();
    session.link().tell(Envelope.of(new LinkMessage.Standbys(standbys)));
    if (closed) {
      session.link().end("the gateway has closed");
    }
  }

  /** Tells all guests, and later ones, on which machines a gateway may take over. */
  public synchronized void standbys(List<String> hosts) {
    if (!hosts.equals(standbys)) {
      standbys = List.copyOf(hosts);
      sessions
          .values()
          .forEach(s -> s.link().tell(Envelope.of(new LinkMessage.Standbys(standbys))));
    }
  }

  public int guests() {
    return sessions.size();
  }

  /** The id of each guest's invitation, by its key. */
  public Map<String, String> invitations() {
    Map<String, String> all = new HashMap<>();
    sessions.forEach((node, session) -> all.put(node, session.invitation()));
    return all;
  }

  /** Whether a guest may give this key to one of its workers or hosts. */
  public static boolean isKeyOf(String node, String key) {
    return key.startsWith(node) && key.substring(node.length()).matches("(-[0-9]{1,3})?");
  }

  /** Tells the guests that the run is over, and waits a moment for them to hear it. */
  public void end(String reason) {
    close(link -> link.finish(new LinkMessage.Ended(reason), "the run is over"));
  }

  /** Ends all links. The guests dial again, as the run may go on elsewhere or later. */
  @Override
  public void close() {
    close(link -> link.end("the gateway has closed"));
  }

  private void close(Consumer<SocketLink> how) {
    List<SocketLink> links;
    synchronized (this) {
      closed = true;
      links = sessions.values().stream().map(GuestSession::link).toList();
    }
    links.forEach(how);
    long deadline = System.nanoTime() + FAREWELL.toNanos();
    try {
      for (SocketLink link : links) {
        link.await(deadline);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** What the sessions use of the gateway. It has a lock of its own. */
  final class Host {
    /** The invitation with which each key of a worker or host was used. */
    private final Map<String, String> keys = new HashMap<>();

    private int live;

    long run() {
      return run.run();
    }

    TensorPort port() {
      return port;
    }

    void tell(ServerMessage message) {
      server.resultNow().tell(message);
    }

    void tell(HostMessage.ToCoordinator message) {
      hosts.accept(message);
    }

    /** Starts an actor that stands in for the host with that key. */
    ActorRef<Object> spawn(Behavior<Object> behavior, String key) {
      return system.systemActorOf(behavior, standInName(key), Props.empty());
    }

    private static String standInName(String key) {
      return "guest-" + STAND_INS.incrementAndGet() + "-" + key;
    }

    void reachability(String text) {
      reachability.accept(text);
    }

    boolean valid(String invitation) {
      return valid.test(invitation);
    }

    /**
     * Reserves the key of a worker or host for the nodes with that invitation, while it is valid.
     *
     * @return null if they may use it
     */
    synchronized LinkMessage.@Nullable Refused claim(String key, String invitation) {
      String former = keys.get(key);
      if (former == null && keys.size() >= MAX_KEYS) {
        return new LinkMessage.Refused("the run has no room for more workers of guests", false);
      }
      if (former != null && !former.equals(invitation) && valid.test(former)) {
        return new LinkMessage.Refused(
            "the key "
                + key
                + " belongs to a node with another invitation (expected another --key, or that"
                + " invitation revoked)",
            true);
      }
      keys.put(key, invitation);
      return null;
    }

    /** Starts a stand-in; null if the run has no room for another worker. */
    synchronized @Nullable StandIn standIn(String key, BiConsumer<StandIn, WorkerMessage> forward) {
      if (live >= MAX_GUESTS) {
        return null;
      }
      live++;
      return new StandIn(system, standInName(key), key, forward);
    }

    synchronized void stopped() {
      live--;
    }
  }
}
