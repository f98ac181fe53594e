package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.lab.experiment.LockStep;
import org.estafette.lab.experiment.model.DecayingGossip;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.methods.peer.gossip.EdgeBasis;
import org.estafette.methods.peer.gossip.PowerGossip;
import org.estafette.methods.peer.gossip.QuasiGlobalForm;
import org.estafette.methods.peer.gossip.QuasiGlobalMomentum;
import org.estafette.simulation.Consensus;
import org.estafette.testing.MethodsInStep;
import org.estafette.testing.Mixing;
import org.estafette.topology.Edge;
import org.estafette.topology.Graph;

/** Traces of gossip methods that bring their own graph of a few workers. */
final class SmallGraphReplays {
  /**
   * PowerGossip adds 1e-8 to the norms that it divides by, as the published code does, and the
   * trace does not. On inputs that are this much larger, that makes no difference.
   */
  private static final double MAGNIFIED = 1 << 30;

  private SmallGraphReplays() {}

  /** D-SGD on (x² − 1)²/4 + y²/2, which each worker tilts in its own way. */
  static List<Check> decayingGains(Trace t) {
    double[][] points = RelayGossipFile.matrix(t.inputs().get("x0"));
    double[][] shifts = RelayGossipFile.matrix(t.inputs().get("shifts"));
    List<Edge> edges = new ArrayList<>();
    t.inputs().get("edges").forEach(e -> edges.add(new Edge(e.get(0).asInt(), e.get(1).asInt())));
    JsonNode steps = t.outputs();
    Compare c = t.compare();
    try (LockStep workers =
        DecayingGossip.start(
            Graph.of(points.length, edges),
            points,
            k -> steps.get((int) k - 1).get("alpha").asDouble(),
            k -> steps.get((int) k - 1).get("beta").asDouble(),
            (n, _, at, into) -> {
              into.set(0, at.get(0) * (at.get(0) * at.get(0) - 1) + shifts[n][0]);
              into.set(1, at.get(1) + shifts[n][1]);
            })) {
      for (JsonNode step : steps) {
        workers.round();
        String at = "step " + step.get("k");
        for (int n = 0; n < points.length; n++) {
          c.vector(at + " worker " + n, step.get("x").get(n), workers.parameters(n));
        }
        c.vector(at + " mean", step.get("mean"), workers.mean());
      }
    }
    return List.of(c.done());
  }

  /** Quasi-global momentum on ½(x − c_i)², from 0. */
  static List<Check> quasiGlobal(Trace t) {
    return List.of(
        quasiGlobal(t, "heavyball", QuasiGlobalForm.HEAVY_BALL),
        quasiGlobal(t, "nesterov", QuasiGlobalForm.NESTEROV));
  }

  private static Check quasiGlobal(Trace t, String name, QuasiGlobalForm form) {
    String text = t.entry().get("description").asText();
    double rate = RunReplays.number(text, "\\beta=(\\d*\\.?\\d+)", Double.NaN);
    double mu = RunReplays.number(text, "beta=(\\d*\\.?\\d+)", Double.NaN);
    List<PeerAlgorithm> methods = new ArrayList<>();
    List<ReferenceTrainer> trainers = new ArrayList<>();
    List<FlatVector> x = new ArrayList<>();
    for (double centre : Trace.numbers(t.inputs().get("c"))) {
      methods.add(new QuasiGlobalMomentum(1, Precision.FLOAT64, mu));
      ReferenceTrainer.Objective parabola =
          (_, _, at, gradient) -> {
            gradient.set(0, at.get(0) - centre);
            return 0;
          };
      trainers.add(new ReferenceTrainer(1, parabola, _ -> rate, form.optimizer(mu, 0)));
      x.add(Float64Vector.zeros(1));
    }
    MethodsInStep all = inStep(methods, trainers, x, RelayGossipFile.matrix(t.inputs().get("W")));
    Compare c = t.compare(" " + name);
    int round = 0;
    for (JsonNode expected : t.outputs().get(name)) {
      all.round(1);
      String at = "round " + ++round;
      c.vector(at + " x", expected.get("x"), x.stream().mapToDouble(v -> v.get(0)).toArray());
      c.vector(
          at + " m",
          expected.get("m"),
          methods.stream().mapToDouble(m -> m.moments().getFirst().get(0)).toArray());
      c.number(
          at + " consensus",
          expected.get("consensus_sq"),
          new Consensus(x.getFirst()).distance2(x));
    }
    return c.done();
  }

  /** PowerGossip of rank 1 on a chain, without gradients. */
  static List<Check> powerGossip(Trace t) {
    JsonNode start = t.inputs().get("X");
    int rows = start.get(0).size();
    int columns = start.get(0).get(0).size();
    Layout layout = Layout.builder().add("X", rows, columns).build();
    EdgeBasis basis =
        (_, _, _, _, p, q) -> {
          Arrays.setAll(p, i -> MAGNIFIED * t.inputs().get("P0").get(i).asDouble());
          Arrays.setAll(q, i -> MAGNIFIED * t.inputs().get("Q0").get(i).asDouble());
        };
    List<PeerAlgorithm> methods = new ArrayList<>();
    List<ReferenceTrainer> trainers = new ArrayList<>();
    List<FlatVector> x = new ArrayList<>();
    for (JsonNode matrix : start) {
      methods.add(new PowerGossip(layout, Precision.FLOAT64, 1, 1, basis));
      trainers.add(new ReferenceTrainer((int) layout.length(), (_, _, _, _) -> 0, _ -> 0));
      FlatVector own = Float64Vector.zeros(layout.length());
      for (int k = 0; k < rows * columns; k++) {
        own.set(k, MAGNIFIED * matrix.get(k / columns).get(k % columns).asDouble());
      }
      x.add(own);
    }
    MethodsInStep all =
        inStep(methods, trainers, x, Mixing.chain(x.size(), t.inputs().get("w").asDouble()));
    all.round(1); // The first round leaves the matrices alone; the trace begins after it.
    Compare c = t.compare();
    for (JsonNode expected : t.outputs()) {
      all.round(1);
      String at = "step " + expected.get("step");
      for (int i = 0; i < x.size(); i++) {
        for (int k = 0; k < rows * columns; k++) {
          JsonNode value = expected.get("X").get(i).get(k / columns).get(k % columns);
          c.number(at + " worker " + i, value, x.get(i).get(k) / MAGNIFIED);
        }
      }
      double squares = x.size() * new Consensus(x.getFirst()).distance2(x);
      c.number(at + " disagreement", expected.get("disagreement"), squares / MAGNIFIED / MAGNIFIED);
    }
    return List.of(c.done());
  }

  private static MethodsInStep inStep(
      List<PeerAlgorithm> methods,
      List<ReferenceTrainer> trainers,
      List<FlatVector> x,
      double[][] w) {
    return new MethodsInStep(
        methods, trainers, x, (i, _, _) -> Mixing.around(w, i), (_, _, _) -> false);
  }
}
