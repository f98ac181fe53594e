package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.methods.peer.gossip.LessBit;
import org.estafette.testing.MethodsInStep;

/** LessBit on a ring of quadratics, with the graph's Laplacian in place of weights. */
final class LessBitReplay {
  private LessBitReplay() {}

  static List<Check> run(Trace t) {
    String text = t.entry().get("description").asText();
    double eta = RunReplays.number(text, "eta=([0-9.]+)", 0.2);
    double theta = RunReplays.number(text, "theta=([0-9.]+)", 0.05);
    int parts = (int) RunReplays.number(text, "mod (\\d+)", 3);
    double[][] a = RunReplays.rows(t.inputs().get("a"));
    double[][] b = RunReplays.rows(t.inputs().get("b"));
    List<FlatVector> x = new ArrayList<>();
    List<LessBit> methods = new ArrayList<>();
    List<ReferenceTrainer> trainers = new ArrayList<>();
    for (double[] row : a) {
      x.add(Float64Vector.zeros(row.length));
      methods.add(new LessBit(row.length, Precision.FLOAT64, parts, theta, true));
      trainers.add(
          new ReferenceTrainer(
              row.length,
              (i, step, at, gradient) -> {
                for (int k = 0; k < at.length(); k++) {
                  gradient.set(k, a[i][k] * at.get(k) - b[i][k]);
                }
                return 0;
              },
              step -> eta));
    }
    MethodsInStep all =
        new MethodsInStep(
            methods,
            trainers,
            x,
            (i, round, exchange) -> onRing(i, a.length),
            (round, from, to) -> false);
    Compare c = t.compare();
    int round = 0;
    for (JsonNode expected : t.outputs().get("trace")) {
      all.round(1);
      for (int i = 0; i < a.length; i++) {
        String at = "round " + round + " worker " + i;
        c.vector(at + " x", expected.get("x").get(i), x.get(i));
        c.vector(
            at + " z",
            expected.get("z").get(i),
            Objects.requireNonNull(methods.get(i).state().get("prices")));
        c.vector(
            at + " h",
            expected.get("h").get(i),
            Objects.requireNonNull(methods.get(i).state().get("shift")));
      }
      round++;
    }
    methods.forEach(PeerMethod::close);
    return List.of(c.done());
  }

  private static Neighbourhood onRing(int i, int n) {
    List<PeerId> both =
        List.of(PeerId.worker((i + 1) % n), PeerId.worker((i + n - 1) % n)).stream()
            .sorted()
            .toList();
    List<Double> one = List.of(1.0, 1.0);
    return new Neighbourhood(PeerId.worker(i), n, both, both, -1, one, one);
  }
}
