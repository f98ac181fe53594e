package org.estafette.methods.peer.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeSet;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.View;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.PeerWorker;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.simulation.MessagesOnly;
import org.estafette.testing.GossipInRounds;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class GossipAllocationTest {
  private static final Layout LAYOUT =
      Layout.builder().add("matrix", 200, 100).add("bias", 200).build();
  private static final List<PeerId> OTHERS = List.of(PeerId.worker(1), PeerId.worker(2));
  private static final List<Double> WEIGHTS = List.of(1.0 / 3, 1.0 / 3);

  private static final PeerId SELF = PeerId.worker(0);

  private final VectorPool pool =
      VectorPool.unbounded("gossip", Precision.FLOAT64, LAYOUT.length());
  private final ArrayDeque<Message> wire = new ArrayDeque<>();

  /** Each neighbour sends back what it gets. */
  private final Effects mirror =
      new MessagesOnly() {
        @Override
        public void send(PeerId to, Message message) {
          Header h = message.header();
          Header back = new Header(1, to, 1, h.sequence(), 1, h.version(), h.round());
          wire.add(
              switch (message) {
                case NeighbourModel m -> new NeighbourModel(back, m.tag(), m.parameters());
                case NeighbourShare s -> new NeighbourShare(back, s.tag(), s.values());
                default -> throw new AssertionError(message);
              });
        }

        @Override
        public Lease lease() {
          return pool.lease();
        }
      };

  static List<String> names() {
    return GossipInRounds.names();
  }

  @ParameterizedTest
  @MethodSource("names")
  void shouldAllocateNoVectorInARound(String name) {
    PeerAlgorithm method = GossipInRounds.of(name).make(LAYOUT, Precision.FLOAT64);
    Neighbourhood around = new Neighbourhood(SELF, 3, OTHERS, OTHERS, 1.0 / 3, WEIGHTS, WEIGHTS);
    PeerWorker worker =
        PeerWorker.starting(
            PeerPlan.of(1, 1, Long.MAX_VALUE),
            (_, _, _, _) -> around,
            method,
            Precision.FLOAT64.zeros(LAYOUT.length()));
    TreeSet<PeerId> all = new TreeSet<>(OTHERS);
    all.add(SELF);
    worker.on(new Event.Started(new View(SELF, 1, 1, all), 0), mirror);
    for (int warm = 0; warm < 3; warm++) {
      round(worker);
    }
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    int rounds = 10;
    for (int i = 0; i < rounds; i++) {
      round(worker);
    }
    long perRound = (threads.getCurrentThreadAllocatedBytes() - before) / rounds;
    assertThat(perRound).isLessThan(LAYOUT.length() * Double.BYTES / 4);
    assertThat(worker.round()).isEqualTo(13);
    worker.close();
  }

  private void round(PeerWorker worker) {
    Lease delta = pool.lease();
    delta.vector().fill(0.001);
    TrainedRound step = new TrainedRound(1, 1, 0, 0, 0.1);
    worker.on(new Event.RoundTrained(worker.round() + 1, step, 1, delta, false, 0), mirror);
    while (!wire.isEmpty()) {
      worker.on(new Event.Received(wire.remove(), 0), mirror);
    }
  }
}
