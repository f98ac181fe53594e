package org.estafette.lab.chaos;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.Sgd;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultPlan;
import org.estafette.lab.history.peer.Invariant;
import org.estafette.memory.Layout;
import org.estafette.simulation.Link;
import org.estafette.simulation.MessageLoss;
import org.estafette.simulation.SimulationPlan;

/**
 * A small run without a server, whose method, graph, settings and faults are all derived from a
 * seed.
 *
 * @param kind which method, at which pace
 * @param request the workers' rounds, timeout and method options
 * @param network links, losses, joins, faults
 */
record PeerChaosCase(
    long seed,
    PeerScenario kind,
    GraphView graph,
    PeerProvider.Request request,
    SimulationPlan network) {
  static final int ROUNDS = 100;
  static final double FAULTY_SECONDS = 30;

  /** Model: a matrix and a vector, six numbers. */
  static final Layout LAYOUT = Layout.builder().add("matrix", 2, 2).add("vector", 2).build();

  static PeerChaosCase of(long seed) {
    long key = CounterRandom.key(seed, 0x9EE5);
    PeerScenario kind = PeerScenario.ALL.get(Math.floorMod(seed, PeerScenario.ALL.size()));
    int n = 2 + (int) CounterRandom.below(key, 0, 6);
    PeerPlan rounds =
        PeerPlan.of(1, 2, ROUNDS)
            .withPace(kind.pace())
            .withTimeout(1 + 3 * CounterRandom.uniform(key, 2));
    List<SimulationPlan.Join> joins = new ArrayList<>();
    for (int slot = 1; slot < n; slot++) {
      if (CounterRandom.below(key, 10 + slot, 6) == 0) {
        joins.add(new SimulationPlan.Join(30 * CounterRandom.uniform(key, 20 + slot), slot));
      }
    }
    double lost = CounterRandom.below(key, 3, 2) == 0 ? 0 : 0.1 * CounterRandom.uniform(key, 4);
    double doubled = CounterRandom.below(key, 5, 2) == 0 ? 0 : 0.1 * CounterRandom.uniform(key, 6);
    double meanBetween = 0.7 + 3 * CounterRandom.uniform(key, 8);
    FaultPlan faults = new RandomFaultPlans(n, FAULTY_SECONDS, meanBetween, false).plan(seed);
    SimulationPlan network =
        SimulationPlan.of(n, new Link(0.05, 0.001))
            .losing(new MessageLoss(lost, doubled, seed))
            .dying(0.2 + 2 * CounterRandom.uniform(key, 7), List.<SimulationPlan.Death>of())
            .joining(joins)
            .faulty(betweenWorkers(faults, n));
    PeerProvider.Request request =
        new PeerProvider.Request(rounds, seed, 0.9, 0.999, 0, kind.options());
    GraphView graph = kind.graphs().over(n, key, request);
    PeerChaosCase all = new PeerChaosCase(seed, kind, graph, request, network);
    // Published push-sum is expected to diverge once lost messages make a weight small.
    return kind.invariant().equals(new Invariant.PushSum(false, false)) ? all.withoutFaults() : all;
  }

  /** Cuts between a worker and the server become cuts between two workers. */
  static FaultPlan betweenWorkers(FaultPlan plan, int n) {
    List<FaultPlan.Timed> faults = new ArrayList<>();
    for (FaultPlan.Timed t : plan.faults()) {
      faults.add(
          t.fault() instanceof Fault.Cut c
              ? new FaultPlan.Timed(
                  t.at(),
                  new Fault.Cut(
                      worker(c.from(), c.to(), n), worker(c.to(), c.from(), n), c.seconds()))
              : t);
    }
    return new FaultPlan(plan.seed(), faults);
  }

  private static PeerId worker(PeerId who, PeerId other, int n) {
    return who.isServer() ? PeerId.worker((other.slot() + 1) % n) : who;
  }

  /** The same run without faults or late joins. */
  PeerChaosCase withoutFaults() {
    return new PeerChaosCase(
        seed,
        kind,
        graph,
        request,
        network
            .losing(MessageLoss.NONE)
            .dying(network.detection(), List.of())
            .joining(List.of())
            .faulty(FaultPlan.NONE));
  }

  /**
   * The time by which faults have ceased and relayed sums have recovered. Never reached in
   * asynchronous runs, where a worker may finish, and stop sending, before another joins.
   */
  double stableFrom() {
    return network.losses().lost() > 0 || kind.pace() == PeerPlan.Pace.ASYNCHRONOUS
        ? Double.POSITIVE_INFINITY
        : FAULTY_SECONDS + 40;
  }

  /** f_s(x) = ½ Σ (j+1)/2·(x_j − s mod 2)², one per slot. */
  LocalTrainer trainer() {
    int dimension = Math.toIntExact(LAYOUT.length());
    return new ReferenceTrainer(
        dimension,
        (shard, step, x, g) -> {
          double loss = 0;
          for (int j = 0; j < dimension; j++) {
            double d = x.get(j) - shard % 2;
            g.set(j, (j + 1) * d / 2);
            loss += (j + 1) * d * d / 4;
          }
          return loss;
        },
        t -> 0.03,
        kind.provider().optimizer(request).orElse(new Sgd(0)));
  }
}
