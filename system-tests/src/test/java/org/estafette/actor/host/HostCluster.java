package org.estafette.actor.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.cluster.NodeActorSystem;
import org.estafette.actor.gateway.Gateway;
import org.estafette.actor.gateway.GuestLink;
import org.estafette.actor.https.HttpsDialer;
import org.estafette.actor.https.HttpsPort;
import org.estafette.actor.https.PortLimits;
import org.estafette.actor.https.Services;
import org.estafette.actor.protocol.HostOffer;
import org.estafette.actor.protocol.HostPurpose;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.fault.Fault;
import org.estafette.memory.Layout;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.fault.NodeFaults;
import org.estafette.training.files.FileSource;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.transport.ChannelSettings;
import org.estafette.training.transport.TensorPort;
import org.estafette.training.wire.Payloads;

/** A coordinator with a TLS port, and members and guests without workers, all in this JVM. */
final class HostCluster implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final String HOST = "127.0.0.1";
  private static final RunConfig CONFIG =
      ConfigReader.read(null, Map.of("akka.loglevel", "WARNING", "security.open", "true"));

  /** Shorter than most packets. */
  private static final Payloads MODEL = new Payloads(Layout.of("x", 128), List.of());

  final Node coordinator;
  volatile Hosts hosts;
  volatile Inbox heard;

  private final long run = System.nanoTime();
  private final boolean faults;
  private final RunDescription description;
  private final Invitations invitations = Invitations.inMemory();
  private final HttpsPort tls;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final List<TensorPort> ports = new ArrayList<>();
  private final List<Host> started = new ArrayList<>();
  private volatile Gateway gateway;
  private ActorRef<String> runActor;
  private int generation;

  record Node(ActorSystem<?> system, TensorPort port) {}

  record Registered(int number, PacketSender sender) {}

  record CoordinatorLost(String why) {}

  record Lost(HostInfo host, String why, boolean orderly) {}

  /**
   * @param faults whether the nodes allow them
   */
  HostCluster(boolean faults) {
    this.faults = faults;
    this.coordinator = new Node(clusterSystem(), memberPort());
    Cluster cluster = Cluster.get(coordinator.system());
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    this.description =
        new RunDescription(run, 1, "", coordinator.port().endpoint(), null, "", "", "", run, false);
    nextCoordinator();
    newLinks();
    Services services =
        new Services(
            Map.of(Gateway.DESCRIBE, (caller, request) -> gateway.describe()),
            new NoFiles(),
            (caller, socket) -> gateway.accept(caller, socket));
    this.tls =
        HttpsPort.start(
            Adapter.toClassic(coordinator.system()),
            HOST,
            0,
            invitations,
            PortLimits.DEFAULT,
            services);
    opened.push(tls);
  }

  /** Ends the coordinator's end without a word, and starts that of the next generation. */
  void nextCoordinator() {
    if (runActor != null) {
      hosts.close();
      runActor.tell("stop");
    }
    Hosts next = new Hosts(coordinator.port());
    int own = ++generation;
    heard = new Inbox();
    next.subscribe(new HostPurpose("stage"), heard);
    hosts = next;
    runActor =
        coordinator
            .system()
            .systemActorOf(
                Behaviors.setup(context -> {
                  next.begin(context, own, new Hosts.Observer() {});
                  return Behaviors.<String>receiveMessage(stop -> Behaviors.stopped());
                }),
                "run-" + own,
                Props.empty());
  }

  /** Ends the links of all guests, which dial again. */
  void newLinks() {
    Gateway before = gateway;
    gateway =
        new Gateway(
            coordinator.system(),
            description,
            coordinator.port(),
            CompletableFuture.completedFuture(coordinator.system().ignoreRef()),
            message -> hosts.tell(message),
            id -> true,
            Gateway.TICK);
    if (before != null) {
      before.close();
    }
  }

  private ActorSystem<?> clusterSystem() {
    ActorSystem<?> system = NodeActorSystem.start(Behaviors.empty(), CONFIG, HOST, 0, List.of());
    opened.push(() -> NodeActorSystem.end(system));
    return system;
  }

  private TensorPort memberPort() {
    String name = "hosts-" + run + "-" + ports.size();
    return keep(
        new TensorPort(
            ChannelSettings.driver(CONFIG, run, name).build(),
            "",
            nodeFaults(),
            MODEL,
            PortPlan.holding(1),
            why -> {}));
  }

  private NodeFaults nodeFaults() {
    return faults ? new NodeFaults("node-" + ports.size()) : null;
  }

  private TensorPort keep(TensorPort port) {
    ports.add(port);
    return port;
  }

  /** A member with a media driver of its own, so that its frames travel by UDP. */
  Node member() {
    Node node = new Node(clusterSystem(), memberPort());
    Cluster.get(node.system())
        .manager()
        .tell(Join.create(Cluster.get(coordinator.system()).selfMember().address()));
    return node;
  }

  Node guest(String key) {
    ActorTestKit kit =
        ActorTestKit.create(
            ConfigFactory.parseString("akka.actor.provider = local")
                .withFallback(ConfigFactory.defaultReference()));
    opened.push(kit::shutdownTestKit);
    HttpsDialer dialer =
        HttpsDialer.of(invitations.issue(List.of(GatewayAddress.of(HOST, tls.port())), null, ""));
    opened.push(dialer);
    GuestLink link =
        new GuestLink(
            kit.system(),
            dialer,
            new GuestLink.Plan(description, key, PATIENCE, Gateway.TICK, false),
            new GuestLink.Listener() {
              @Override
              public void lost(String why) {}

              @Override
              public void back() {}
            });
    opened.push(link);
    TensorPort port =
        keep(new TensorPort(run, key, link, nodeFaults(), MODEL, PortPlan.holding(1)));
    link.deliverTo(port);
    return new Node(kit.system(), port);
  }

  /** Starts a stage host, and waits until it has joined. */
  Started join(Node node, String key) {
    Started host = start(node, key, new HostPurpose("stage"), PATIENCE);
    host.awaitNumber();
    assertThat(heard.next(HostInfo.class).number()).isEqualTo(host.number);
    return host;
  }

  Started start(Node node, String key, HostPurpose purpose, Duration patience) {
    Inbox inbox = new Inbox();
    Host.Setup setup =
        new Host.Setup(
            key, purpose, new NodeFacts(key, "", "", false), new HostOffer(1 << 30, 2.5), patience);
    Host host = Host.start(node.system(), node.port(), setup, inbox);
    started.add(host);
    return new Started(host, inbox);
  }

  /** Lets all hosts leave, and checks that no vector stays leased. */
  void reset() {
    started.forEach(Host::leave);
    started.clear();
    await().atMost(PATIENCE).until(() -> hosts.all().isEmpty());
    await().atMost(PATIENCE).until(() -> ports.stream().allMatch(p -> p.leased() == 0));
    nextCoordinator();
  }

  @Override
  public void close() throws Exception {
    gateway.close();
    for (AutoCloseable part : opened) {
      part.close();
    }
    ports.forEach(TensorPort::close);
  }

  /** A host and its latest number. */
  static final class Started {
    final Host host;
    final Inbox heard;
    int number;
    PacketSender sender;

    Started(Host host, Inbox heard) {
      this.host = host;
      this.heard = heard;
    }

    void awaitNumber() {
      Registered registered = heard.next(Registered.class);
      number = registered.number();
      sender = registered.sender();
    }
  }

  /** Keeps what either end hears: events by their type, and packets by their sender. */
  static final class Inbox implements Host.Listener, Hosts.Listener {
    private final Map<Object, BlockingQueue<Object>> queues = new ConcurrentHashMap<>();

    private BlockingQueue<Object> queue(Object key) {
      return queues.computeIfAbsent(key, k -> new LinkedBlockingQueue<>());
    }

    private Object take(Object key) {
      try {
        Object next = queue(key).poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).as("the next of " + key).isNotNull();
        return next;
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    <T> T next(Class<T> type) {
      return type.cast(take(type));
    }

    Packet from(int host) {
      return (Packet) take(host);
    }

    private void add(Object event) {
      queue(event.getClass()).add(event);
    }

    @Override
    public void registered(int number, PacketSender sender) {
      add(new Registered(number, sender));
    }

    @Override
    public void packet(int from, Packet packet) {
      queue(from).add(packet);
    }

    @Override
    public void coordinatorLost(String why) {
      add(new CoordinatorLost(why));
    }

    @Override
    public void fault(Fault fault) {
      add(fault);
    }

    @Override
    public void joined(HostInfo host) {
      add(host);
    }

    @Override
    public void lost(HostInfo host, String why, boolean orderly) {
      add(new Lost(host, why, orderly));
    }
  }

  private static final class NoFiles implements FileSource {
    @Override
    public byte[] manifest() throws IOException {
      throw new IOException("no files");
    }

    @Override
    public InputStream open(String sha256, long from) throws IOException {
      throw new IOException("no files");
    }
  }
}
