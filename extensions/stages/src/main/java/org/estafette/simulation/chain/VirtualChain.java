package org.estafette.simulation.chain;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.stage.chain.ChainLink;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.stage.chain.Operation;
import org.estafette.algorithm.stage.chain.Stage;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.simulation.Link;
import org.estafette.simulation.Links;
import org.jspecify.annotations.Nullable;

/**
 * A chain's stages in virtual time, as their driver sees them. They run on the driver's thread
 * while it waits for a packet. A link carries one packet at a time in each direction, while the
 * stages at its ends compute; the driver's own work takes no time.
 */
public final class VirtualChain implements ChainLink {
  /** The driver's number among the ends of {@link Links}, where the stages count from 0. */
  public static final int DRIVER = -1;

  @FunctionalInterface
  public interface Stages {
    /** The stage at that place, from 0, which sends through {@code sender}. */
    Stage create(int index, PacketSender sender);
  }

  /**
   * @param from the sender of the packet
   * @param packet null if the stage has finished an operation
   */
  private record Event(double time, long sequence, int to, int from, @Nullable Packet packet) {}

  private record Outgoing(int host, Packet packet) {}

  private final ChainPlan plan;
  private final OperationTime time;
  private final Links links;
  private final List<Member> members = new ArrayList<>();
  private final Map<Long, VectorPool> pools = new HashMap<>();
  private final PriorityQueue<Event> queue =
      new PriorityQueue<>(
          Comparator.comparingDouble(Event::time).thenComparingLong(Event::sequence));

  /** When each link will have sent what it has been given; the driver has index 0. */
  private final double[][] linkFreeAt;

  private double now;
  private long sequence;

  /** A chain in which nothing takes any time. */
  public VirtualChain(ChainPlan plan, Stages stages) {
    this(plan, stages, OperationTime.NONE, Links.uniform(Link.INSTANT));
  }

  /**
   * Creates the stages, which are closed with the chain.
   *
   * @param links whose elements are those of float32
   */
  public VirtualChain(ChainPlan plan, Stages stages, OperationTime time, Links links) {
    this.plan = plan;
    this.time = time;
    this.links = links;
    this.linkFreeAt = new double[plan.size() + 1][plan.size() + 1];
    try {
      for (int index = 0; index < plan.size(); index++) {
        members.add(new Member(index, stages));
      }
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  /** Virtual seconds since the chain was created or its clock was reset. */
  public double now() {
    return now;
  }

  /** How many of those seconds a stage has computed. */
  double busySeconds(int stage) {
    return members.get(stage).busy;
  }

  /**
   * Sets the clock and the busy times to 0, and forgets all slowdowns.
   *
   * @throws IllegalStateException if a packet is under way
   */
  void resetClock() {
    if (queue.stream().anyMatch(event -> event.packet() != null)) {
      throw new IllegalStateException("a packet is under way (expected a chain at rest)");
    }
    queue.clear();
    now = 0;
    for (double[] from : linkFreeAt) {
      Arrays.fill(from, 0);
    }
    for (Member member : members) {
      member.busy = 0;
      member.computing = false;
      member.slowdowns = new Slowdowns();
    }
  }

  /**
   * Makes a stage slower between two times.
   *
   * @param factor on the time of its operations; infinite if it does nothing at all
   */
  void slow(int stage, double from, double until, double factor) {
    members.get(stage).slowdowns.add(from, until, factor);
  }

  public int outstanding() {
    return pools.values().stream().mapToInt(VectorPool::outstanding).sum();
  }

  @Override
  public Lease lease(long elements) {
    // The sizes of packets vary with the padding of their batches.
    long length = Long.highestOneBit(2 * Math.max(1, elements) - 1);
    return pools
        .computeIfAbsent(length, _ -> VectorPool.unbounded("chain", Precision.FLOAT32, length))
        .lease();
  }

  @Override
  public void send(int host, Packet packet) {
    transmit(DRIVER, host, packet, now);
  }

  private void transmit(int from, int host, Packet packet, double at) {
    int to = plan.stageOn(host);
    if (to == DRIVER && host != COORDINATOR) {
      packet.close();
      throw new IllegalArgumentException(
          "a packet for host " + host + " (expected one of the chain)");
    }
    Link link = links.between(from, to);
    double elements = (double) (packet.head().length + packet.bytes()) / Float.BYTES;
    double sent = Math.max(at, linkFreeAt[from + 1][to + 1]) + elements * link.secondsPerElement();
    linkFreeAt[from + 1][to + 1] = sent;
    queue.add(new Event(sent + link.latency(), sequence++, to, from, packet));
  }

  /**
   * @throws IllegalStateException if no packet will ever come
   */
  @Override
  public Received receive() {
    for (Event event = queue.poll(); event != null; event = queue.poll()) {
      now = event.time();
      Packet packet = event.packet();
      if (packet != null && event.to() == DRIVER) {
        return new Received(plan.host(event.from()), packet);
      }
      Member member = members.get(event.to());
      if (packet == null) {
        member.computing = false;
      } else {
        member.inbox.add(
            new Received(event.from() == DRIVER ? COORDINATOR : plan.host(event.from()), packet));
      }
      if (!member.computing) {
        member.proceed();
      }
    }
    throw new IllegalStateException("the driver and all stages wait (expected one that can go on)");
  }

  @Override
  public void close() {
    for (Event event : queue) {
      if (event.packet() != null) {
        event.packet().close();
      }
    }
    queue.clear();
    members.forEach(Member::close);
    members.clear();
  }

  private final class Member implements PacketSender {
    private final int index;
    private final Deque<Received> inbox = new ArrayDeque<>();
    private final Deque<Outgoing> outbox = new ArrayDeque<>();
    private final Stage stage;
    private Slowdowns slowdowns = new Slowdowns();
    private boolean computing;
    private double busy;

    Member(int index, Stages stages) {
      this.index = index;
      this.stage = stages.create(index, this);
    }

    /** Takes what has arrived, and begins the next operation if there is one. */
    void proceed() {
      double awake = slowdowns.end(now, 0);
      if (awake > now) {
        occupy(awake);
        return;
      }
      while (!inbox.isEmpty()) {
        Received next = inbox.remove();
        stage.receive(next.host(), next.packet());
      }
      sendAll(now);
      Operation operation = stage.advance();
      if (operation == null) {
        sendAll(now);
        return;
      }
      double end = slowdowns.end(now, time.seconds(index, operation));
      busy += end - now;
      // A pass sends its result, but a step tells the others before it updates.
      sendAll(operation.kind() == Operation.Kind.STEP ? now : end);
      occupy(end);
    }

    private void occupy(double until) {
      computing = true;
      queue.add(new Event(until, sequence++, index, index, null));
    }

    private void sendAll(double at) {
      while (!outbox.isEmpty()) {
        Outgoing next = outbox.remove();
        transmit(index, next.host(), next.packet(), at);
      }
    }

    @Override
    public Lease lease(long elements) {
      return VirtualChain.this.lease(elements);
    }

    @Override
    public void send(int host, Packet packet) {
      outbox.add(new Outgoing(host, packet));
    }

    void close() {
      inbox.forEach(received -> received.packet().close());
      outbox.forEach(outgoing -> outgoing.packet().close());
      stage.close();
    }
  }
}
