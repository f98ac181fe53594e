package org.estafette.algorithm.stage.chain;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.train.TrainerLostException;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;

/**
 * Stages that run while their driver waits. A seed decides which link delivers or which stage
 * computes next. Payloads are copied as on a network, and leases are counted.
 */
final class ShuffledLink implements ChainLink {
  final List<Stage> stages = new ArrayList<>();
  final List<List<Operation>> operations = new ArrayList<>();

  /** Leases that are open, and the most bytes that they have held. */
  int leases;

  long peakBytes;

  /** Packets that are delivered before the chain counts as lost. */
  long lostAfter = Long.MAX_VALUE;

  private final Random random;
  private final Map<Route, Deque<Packet>> routes = new LinkedHashMap<>();
  private long bytes;

  private record Route(int from, int to) {}

  ShuffledLink(long seed) {
    this.random = new Random(seed);
  }

  void add(ChainPlan plan, Schedule schedule, StageWork work) {
    int index = stages.size();
    PacketSender sender =
        new PacketSender() {
          @Override
          public Lease lease(long elements) {
            return ShuffledLink.this.lease(elements);
          }

          @Override
          public void send(int host, Packet packet) {
            post(plan.host(index), host, packet);
          }
        };
    stages.add(new Stage(plan, index, schedule, work, sender));
    operations.add(new ArrayList<>());
  }

  @Override
  public Lease lease(long elements) {
    Float32Vector vector = Float32Vector.allocate(elements + 3);
    vector.fill(Double.NaN);
    leases++;
    bytes += Float.BYTES * elements;
    peakBytes = Math.max(peakBytes, bytes);
    return new Lease() {
      private boolean closed;

      @Override
      public FlatVector vector() {
        assertThat(closed).as("closed").isFalse();
        return vector;
      }

      @Override
      public Lease retain() {
        throw new UnsupportedOperationException();
      }

      @Override
      public void close() {
        assertThat(closed).as("closed").isFalse();
        closed = true;
        vector.fill(Double.NaN);
        leases--;
        bytes -= Float.BYTES * elements;
      }
    };
  }

  @Override
  public void send(int host, Packet packet) {
    post(COORDINATOR, host, packet);
  }

  private void post(int from, int to, Packet packet) {
    try (packet) {
      assertThat(packet.head().length).isLessThanOrEqualTo(Packet.MAX_HEAD);
      Lease sent = packet.payload();
      Lease copy = null;
      if (sent != null) {
        copy = lease(Math.ceilDiv(packet.bytes(), Float.BYTES));
        MemorySegment.copy(segment(sent), 0, segment(copy), 0, packet.bytes());
      }
      routes
          .computeIfAbsent(new Route(from, to), _ -> new ArrayDeque<>())
          .add(new Packet(packet.head(), copy, packet.bytes()));
    }
  }

  private static MemorySegment segment(Lease lease) {
    return ((Float32Vector) lease.vector()).segment();
  }

  @Override
  public Received receive() {
    while (true) {
      List<Route> full = routes.keySet().stream().filter(route -> !queue(route).isEmpty()).toList();
      if (full.isEmpty()) {
        assertThat(
                IntStream.range(0, stages.size()).anyMatch(this::advance)
                    || routes.values().stream().anyMatch(q -> !q.isEmpty()))
            .as("some stage can go on")
            .isTrue();
      } else if (random.nextBoolean()) {
        boolean _ = advance(random.nextInt(stages.size()));
      } else {
        if (lostAfter-- == 0) {
          throw new TrainerLostException("a stage is lost");
        }
        Route route = full.get(random.nextInt(full.size()));
        Packet packet = queue(route).remove();
        if (route.to() == COORDINATOR) {
          return new Received(route.from(), packet);
        }
        stages.get(stages.getFirst().plan().stageOn(route.to())).receive(route.from(), packet);
      }
    }
  }

  private Deque<Packet> queue(Route route) {
    return Objects.requireNonNull(routes.get(route));
  }

  private boolean advance(int stage) {
    Operation done = stages.get(stage).advance();
    return done != null && operations.get(stage).add(done);
  }

  @Override
  public void close() {
    stages.forEach(Stage::close);
    routes.values().forEach(queue -> queue.forEach(Packet::close));
    routes.clear();
  }
}
