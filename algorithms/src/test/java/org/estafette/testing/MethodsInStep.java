package org.estafette.testing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.View;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.PeerWorker;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.VectorPool;
import org.estafette.simulation.MessagesOnly;

/** All workers of a decentralised method in lock step: round by round, exchange by exchange. */
public final class MethodsInStep {
  /** The graph around a worker in an exchange. */
  @FunctionalInterface
  public interface Graph {
    Neighbourhood around(int worker, long round, int exchange);
  }

  /** Whether a message of a round does not arrive. */
  @FunctionalInterface
  public interface Loss {
    boolean lost(long round, int from, int to);
  }

  private record InFlight(int from, int to, Update update) {}

  private final List<Worker> workers = new ArrayList<>();
  private final ArrayDeque<InFlight> wire = new ArrayDeque<>();
  private final Loss loss;
  private final FlatVector steps;
  private final VectorPool pool;
  private long round;
  private int exchanges;

  public MethodsInStep(
      List<? extends PeerAlgorithm> methods,
      List<? extends LocalTrainer> trainers,
      List<FlatVector> x,
      Graph graph,
      Loss loss) {
    this.loss = loss;
    FlatVector first = x.getFirst();
    this.steps = trainers.getFirst().precision().zeros(first.length());
    this.pool = VectorPool.unbounded("lock step", first.precision(), first.length());
    boolean varying =
        IntStream.range(1, 16)
            .anyMatch(k -> !graph.around(0, k / 2, k % 2).equals(graph.around(0, 0, 0)));
    GraphView view =
        new GraphView() {
          @Override
          public Neighbourhood around(PeerId self, SortedSet<PeerId> live, long r, int exchange) {
            return graph.around(self.slot(), r - 1, exchange);
          }

          @Override
          public boolean varying() {
            return varying;
          }
        };
    SortedSet<PeerId> all = new TreeSet<>();
    IntStream.range(0, methods.size()).forEach(i -> all.add(PeerId.worker(i)));
    PeerPlan plan = PeerPlan.of(1, 1, Long.MAX_VALUE).withTimeout(1);
    for (PeerId id : all) {
      int i = id.slot();
      PeerWorker peer = PeerWorker.starting(plan, view, methods.get(i), x.get(i));
      Worker worker = new Worker(i, methods.get(i), trainers.get(i), peer);
      worker.peer.on(new Event.Started(new View(id, 1, 1, all), 0), worker);
      workers.add(worker);
    }
  }

  /** Takes {@code local} local steps on each worker, then the exchanges that the methods want. */
  public void round(int local) {
    exchanges = 1;
    workers.forEach(worker -> worker.takeSteps(local));
    do {
      for (InFlight f = wire.poll(); f != null; f = wire.poll()) {
        if (loss.lost(round, f.from(), f.to())) {
          f.update().discard();
        } else {
          Worker to = workers.get(f.to());
          to.peer.on(new Event.Received(f.update(), round), to);
        }
      }
      for (Worker worker : workers) {
        worker.peer.on(new Event.TimerFired("neighbours", round), worker);
      }
    } while (!wire.isEmpty() || workers.stream().anyMatch(w -> w.peer.round() <= round));
    round++;
  }

  private final class Worker implements MessagesOnly {
    final int slot;
    final PeerAlgorithm method;
    final LocalTrainer trainer;
    final PeerWorker peer;

    Worker(int slot, PeerAlgorithm method, LocalTrainer trainer, PeerWorker peer) {
      this.peer = peer;
      this.slot = slot;
      this.method = method;
      this.trainer = trainer;
    }

    void takeSteps(int local) {
      List<FlatVector> moments = method.moments();
      if (!moments.isEmpty()) {
        trainer.restore(new TrainerState(trainer.state().optimizerStep(), moments));
      }
      trainer.load(peer.parameters());
      long taken = round * local;
      TrainedRound done = trainer.train(new TrainOrder(local, slot, taken, taken, 1), () -> false);
      trainer.pseudoGradient(steps);
      Lease delta = pool.lease();
      delta.vector().copyFrom(steps);
      peer.on(new Event.RoundTrained(round + 1, done, 1, delta, false, round), this);
    }

    @Override
    public void send(PeerId to, Message message) {
      ExchangeTag tag =
          message instanceof NeighbourModel m ? m.tag() : ((NeighbourShare) message).tag();
      exchanges = Math.max(exchanges, tag.exchange() + 1);
      wire.add(new InFlight(slot, to.slot(), (Update) message));
    }

    @Override
    public Lease lease() {
      return pool.lease();
    }
  }

  /** Exchanges of the newest round. */
  public int exchanges() {
    return exchanges;
  }

  /** Where messages are written; none is leased between rounds. */
  public VectorPool pool() {
    return pool;
  }
}
