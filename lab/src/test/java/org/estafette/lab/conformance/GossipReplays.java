package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.Momentum;
import org.estafette.algorithm.train.Sgd;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.estafette.methods.peer.gossip.D2;
import org.estafette.methods.peer.gossip.DpSgd;
import org.estafette.methods.peer.gossip.GradientPush;
import org.estafette.methods.peer.gossip.GradientTracking;
import org.estafette.methods.peer.gossip.QuasiGlobalForm;
import org.estafette.methods.peer.gossip.QuasiGlobalMomentum;
import org.estafette.testing.MethodsInStep;
import org.estafette.testing.Mixing;

/** Traces of gossip methods in rounds: all workers in lock step, in float64. */
final class GossipReplays {
  private GossipReplays() {}

  static List<Check> gossip(Trace t) {
    boolean overlap = t.entry().path("parameters").path("overlap").asBoolean();
    double mu = mu(t);
    return chain(
        t,
        length -> new DpSgd(length, Precision.FLOAT64, overlap),
        t.name().contains("dampened") ? new Momentum(mu, false, 0, 1 - mu, 1) : local(mu));
  }

  static List<Check> d2(Trace t) {
    return chain(t, length -> new D2(length, Precision.FLOAT64, false), local(mu(t)));
  }

  static List<Check> exactDiffusion(Trace t) {
    return chain(t, length -> new D2(length, Precision.FLOAT64, true), local(mu(t)));
  }

  static List<Check> gradientTracking(Trace t) {
    return chain(t, length -> new GradientTracking(length, Precision.FLOAT64), local(mu(t)));
  }

  static List<Check> quasiGlobal(Trace t) {
    QuasiGlobalForm form =
        t.name().contains("normalised")
            ? QuasiGlobalForm.NORMALISED
            : t.name().contains("heavy") ? QuasiGlobalForm.HEAVY_BALL : QuasiGlobalForm.NESTEROV;
    return chain(
        t,
        length -> new QuasiGlobalMomentum(length, Precision.FLOAT64, mu(t)),
        form.optimizer(mu(t), 0));
  }

  static List<Check> allReduce(Trace t) {
    return scenarios(
        t,
        t.entry().get("trace"),
        length -> new DpSgd(length, Precision.FLOAT64, false),
        local(mu(t)),
        n -> {
          double[][] w = Mixing.complete(n);
          return (i, round, exchange) -> Mixing.around(w, i);
        });
  }

  static List<Check> gradientPush(Trace t) {
    int averagings = t.entry().get("parameters").get("rounds").asInt();
    return scenarios(
        t,
        t.entry().get("trace"),
        length -> new GradientPush(length, Precision.FLOAT64, averagings),
        local(mu(t)),
        n -> {
          GraphView graph = GraphView.exponential(averagings);
          TreeSet<PeerId> live = new TreeSet<>();
          for (int i = 0; i < n; i++) {
            live.add(PeerId.worker(i));
          }
          return (i, round, exchange) -> graph.around(PeerId.worker(i), live, round + 1, exchange);
        });
  }

  /**
   * The order of offsets in the code published with RelaySGD, where missing parentheses make the
   * offsets unevenly used: one trace for each number of averagings.
   */
  static List<Check> publishedOffsets(Trace t) {
    List<Check> checks = new ArrayList<>();
    t.entry()
        .properties()
        .forEach(e -> {
          if (e.getKey().startsWith("avg_steps_")) {
            int averagings = Integer.parseInt(e.getKey().substring("avg_steps_".length()));
            Trace part = new Trace(t.name() + "." + e.getKey(), t.entry(), t.file(), t.tolerance());
            checks.addAll(
                scenarios(
                    part,
                    e.getValue(),
                    length -> new GradientPush(length, Precision.FLOAT64, averagings),
                    local(0),
                    n -> published(averagings, n)));
          }
        });
    return checks;
  }

  private static MethodsInStep.Graph published(int averagings, int n) {
    int period = 32 - Integer.numberOfLeadingZeros(n - 1);
    List<Double> half = List.of(0.5);
    return (i, round, exchange) -> {
      int offset = 1 << Math.floorMod(round * (averagings + exchange), period);
      List<PeerId> to = List.of(PeerId.worker((i + offset) % n));
      List<PeerId> from = List.of(PeerId.worker(Math.floorMod(i - offset, n)));
      return new Neighbourhood(PeerId.worker(i), n, to, from, 0.5, half, half);
    };
  }

  private static double mu(Trace t) {
    return t.entry().path("parameters").path("mu").asDouble(0);
  }

  private static InnerOptimizer local(double mu) {
    return mu == 0 ? new Sgd(0) : new Momentum(mu, true, 0);
  }

  private static List<Check> chain(
      Trace t, LongFunction<PeerAlgorithm> method, InnerOptimizer optimizer) {
    return scenarios(
        t,
        t.entry().get("trace"),
        method,
        optimizer,
        n -> {
          double[][] w = Mixing.chain(n);
          return (i, round, exchange) -> Mixing.around(w, i);
        });
  }

  private static List<Check> scenarios(
      Trace t,
      JsonNode traces,
      LongFunction<PeerAlgorithm> method,
      InnerOptimizer optimizer,
      java.util.function.IntFunction<MethodsInStep.Graph> graph) {
    List<Check> checks = new ArrayList<>();
    traces
        .properties()
        .forEach(e -> checks.add(scenario(t, e.getKey(), e.getValue(), method, optimizer, graph)));
    return checks;
  }

  private static Check scenario(
      Trace t,
      String name,
      JsonNode expected,
      LongFunction<PeerAlgorithm> method,
      InnerOptimizer optimizer,
      java.util.function.IntFunction<MethodsInStep.Graph> graphs) {
    PeerScenario scenario = new PeerScenario(t.file().get("inputs"), name);
    int n = scenario.workers();
    List<FlatVector> x = new ArrayList<>();
    List<PeerAlgorithm> methods = new ArrayList<>();
    for (FlatVector start : scenario.start()) {
      x.add(start);
      methods.add(method.apply(start.length()));
    }
    MethodsInStep.Graph graph = graphs.apply(n);
    boolean lossy = t.name().endsWith("_lost");
    MethodsInStep all =
        new MethodsInStep(
            methods,
            scenario.trainers(optimizer),
            x,
            graph,
            lossy ? scenario::lost : (round, from, to) -> false);
    Compare c = t.compare("." + name);
    // The traces of published offsets come as a pair: parameters, then the offsets.
    boolean pair = expected.get(1).get(0) != null && expected.get(1).get(0).has("offsets");
    JsonNode rows = pair ? expected.get(0) : expected;
    JsonNode inside =
        pair ? expected.get(1) : t.entry().path("internal_state_per_round").path(name);
    for (int round = 0; round < rows.size(); round++) {
      if (round > 0) {
        all.round(1);
        state(c, round, inside.path(round - 1), methods, graph, n);
      }
      for (int i = 0; i < n; i++) {
        c.vector("round " + round + " worker " + i, rows.get(round).get(i), x.get(i));
      }
    }
    c.number("leases on loan", 0, all.pool().outstanding());
    return c.done();
  }

  private static void state(
      Compare c,
      int round,
      JsonNode expected,
      List<PeerAlgorithm> methods,
      MethodsInStep.Graph graph,
      int n) {
    String at = "round " + round;
    for (String key : List.of("correction", "momentum")) {
      if (expected.has(key)) {
        for (int i = 0; i < n; i++) {
          c.vector(
              at + " " + key + " " + i,
              expected.get(key).get(i),
              Objects.requireNonNull(methods.get(i).state().get(key)));
        }
      }
    }
    if (expected.has("offsets")) {
      for (int j = 0; j < expected.get("offsets").size(); j++) {
        int offset = graph.around(0, round - 1, j).to().getFirst().slot();
        c.number(at + " offset", expected.get("offsets").get(j), offset);
      }
    }
  }
}
