package org.estafette.lab.experiment;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.relay.Fill;
import org.estafette.algorithm.peer.relay.RelayGrad;
import org.estafette.algorithm.peer.relay.RelaySgd;
import org.estafette.lab.quadratic.RandomQuadratics;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.methods.peer.gossip.D2;
import org.estafette.methods.peer.gossip.DpSgd;
import org.estafette.methods.peer.gossip.GradientPush;
import org.estafette.methods.peer.gossip.GradientTracking;
import org.estafette.simulation.MessageLoss;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.RelayTiming;
import org.estafette.topology.RelayTree;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;

/**
 * A method on a graph, in rounds, on tasks of ten parameters.
 *
 * @param name display name of method and graph
 * @param correction κ: how much slower than SGD the method moves at the same learning rate; 1
 *     except for relayed models
 * @param methods creates one instance of the method per worker
 */
record MethodVariant(
    String name, GraphView graph, double correction, Supplier<List<PeerAlgorithm>> methods) {
  static final String HOLD = "RelaySGD chain, hold";
  static final String PREVIOUS = "RelaySGD chain, previous model";
  static final String HALF = "RelaySGD chain, half step";
  static final String COUNT = "RelaySGD chain, divide by count";
  static final String START = "RelaySGD chain, start";
  static final String GRADIENTS = "RelaySGD/Grad chain";
  static final String GOSSIP = "DP-SGD ring";
  static final String D2_RING = "D² ring";
  static final String TRACKING = "gradient tracking ring";

  private static final int DIMENSION = 10;
  private static final LongFunction<PeerAlgorithm> DPSGD =
      length -> new DpSgd(length, Precision.FLOAT64, false);

  /** Elements of a vector of ten parameters, padding included. */
  static final long LENGTH = Layout.of("x", DIMENSION).length();

  /** A run on a task from x = 0 at a constant learning rate. */
  LockStep start(RandomQuadratics task, double rate, double sigma, MessageLoss losses, long seed) {
    RandomQuadratics.Gradients gradients = task.gradients(sigma, seed);
    return lockStep(
        (worker, round, at, delta) -> {
          gradients.gradient(worker, round, at, delta);
          delta.scale(rate);
          return rate;
        },
        losses,
        Float64Vector.zeros(LENGTH));
  }

  /** A run with arbitrary local work. */
  LockStep lockStep(LockStep.Work work, MessageLoss losses, FlatVector start) {
    return new LockStep(methods.get(), graph, PeerPlan.Pace.SYNCHRONOUS, work, losses, start);
  }

  /** A run without noise or losses. */
  LockStep start(RandomQuadratics task, double rate) {
    return start(task, rate, 0, MessageLoss.NONE, 0);
  }

  /** The error of the mean, and the mean squared distance of the workers to it. */
  record Level(double error, double distance2) {}

  /**
   * The means over so many rounds after the first 1,000, and over the seeds after {@code seed}.
   *
   * @param rate before the correction
   * @param lost the share of the messages
   */
  Level level(
      RandomQuadratics task,
      double rate,
      double sigma,
      double lost,
      int rounds,
      int seeds,
      long seed) {
    double error = 0;
    double distance2 = 0;
    for (long own = seed + 1; own <= seed + seeds; own++) {
      try (LockStep run = start(task, rate * correction, sigma, MessageLoss.of(lost, own), own)) {
        run.rounds(1000);
        for (int t = 0; t < rounds; t++) {
          run.round();
          error += task.error(run.mean());
          distance2 += run.consensusDistance2();
        }
      }
    }
    return new Level(error / (seeds * rounds), distance2 / (seeds * rounds));
  }

  /** The variants compared by the rounds that they need to reach a target error. */
  static List<MethodVariant> compared(int n) {
    List<MethodVariant> all = new ArrayList<>(relays(n));
    all.add(d2("ring", n, false));
    all.add(tracking(n));
    all.add(sgp(n, 2));
    all.add(gossip("ring", n));
    all.add(gossip("star", n));
    all.add(relayedGradients(n));
    all.add(allReduce(n));
    return all;
  }

  /**
   * RelaySGD on a chain, a binary tree and a star. As in the authors' code, the initial model
   * substitutes for models that have not arrived yet. Substituting a worker's own half step would
   * spread the workers out, and cost more rounds the more their data differ.
   */
  static List<MethodVariant> relays(int n) {
    return List.of(
        relayed("RelaySGD chain", "chain", n, Fill.START),
        relayed("RelaySGD binary tree", "binary-tree", n, Fill.START),
        relayed("RelaySGD star", "star", n, Fill.START));
  }

  /** DP-SGD on several graphs. */
  static List<MethodVariant> gossips(int n) {
    return Stream.of("ring", "chain", "star", "binary-tree", "torus", "hypercube")
        .map(kind -> gossip(kind, n))
        .toList();
  }

  static MethodVariant holding(int n) {
    return relayed(HOLD, "chain", n, Fill.HOLD);
  }

  static List<MethodVariant> losing(int n) {
    return List.of(
        holding(n),
        relayed(PREVIOUS, "chain", n, Fill.PREVIOUS),
        relayed(HALF, "chain", n, Fill.HALF),
        relayed(COUNT, "chain", n, Fill.COUNT),
        relayed(START, "chain", n, Fill.START),
        relayedGradients(n),
        gossip("ring", n),
        d2("ring", n, false),
        tracking(n));
  }

  private static MethodVariant relayed(String name, String kind, int n, Fill fill) {
    Graph graph = topology(kind, n);
    return new MethodVariant(
        name,
        gossiping(graph),
        RelayTree.of(graph, 0).correction(RelayTiming.SYNCHRONOUS),
        many(n, () -> new RelaySgd(fill, LENGTH, Precision.FLOAT64)));
  }

  private static MethodVariant relayedGradients(int n) {
    return new MethodVariant(
        GRADIENTS,
        gossiping(topology("chain", n)),
        1,
        many(n, () -> new RelayGrad(LENGTH, Precision.FLOAT64)));
  }

  static MethodVariant allReduce(int n) {
    return gossip("all-reduce", topology("complete", n), DPSGD, DIMENSION);
  }

  static MethodVariant gossip(String kind, int n) {
    return gossip(kind, n, DIMENSION);
  }

  static MethodVariant gossip(String kind, int n, int dimension) {
    return gossip("DP-SGD " + kind, topology(kind, n), DPSGD, dimension);
  }

  static MethodVariant d2(String kind, int n, boolean lazy) {
    return gossip(
        (lazy ? "exact diffusion " : "D² ") + kind,
        topology(kind, n),
        length -> new D2(length, Precision.FLOAT64, lazy),
        DIMENSION);
  }

  private static MethodVariant tracking(int n) {
    LongFunction<PeerAlgorithm> method = length -> new GradientTracking(length, Precision.FLOAT64);
    return gossip(TRACKING, topology("ring", n), method, DIMENSION);
  }

  private static MethodVariant sgp(int n, int averagings) {
    return new MethodVariant(
        "SGP, " + averagings + " averagings",
        GraphView.exponential(averagings),
        1,
        many(n, () -> new GradientPush(LENGTH, Precision.FLOAT64, averagings)));
  }

  private static MethodVariant gossip(
      String name, Graph graph, LongFunction<PeerAlgorithm> method, int dimension) {
    long length = Layout.of("x", dimension).length();
    return new MethodVariant(
        name, gossiping(graph), 1, many(graph.size(), () -> method.apply(length)));
  }

  private static Supplier<List<PeerAlgorithm>> many(int n, Supplier<PeerAlgorithm> one) {
    return () -> Stream.generate(one).limit(n).toList();
  }

  static GraphView gossiping(Graph graph) {
    return GraphView.gossip(graph, MixingMatrix::metropolisHastings);
  }

  static Graph topology(String kind, int n) {
    return Topologies.named(kind, n, TopologyOptions.defaults());
  }
}
