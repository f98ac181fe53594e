package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterRule;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.train.NewtonSchulz;
import org.estafette.lab.experiment.compression.StreamingFragments;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.methods.robust.RadialMean;

/**
 * Identities of Streaming and Decoupled DiLoCo, HALoS and Muon. A file only names them, so they are
 * tried on its common start and pseudo-gradients.
 */
final class FrontierInvariants {
  static final String GROUP = "frontier_invariants";

  private static final double RATE = 0.7;
  private static final double BETA = 0.9;
  private static final OuterRule NESTEROV = new Rules.Nesterov(RATE, BETA);

  /** The identities hold exactly only if nothing is added to the norm. */
  private static final NewtonSchulz NEWTON_SCHULZ =
      new NewtonSchulz(NewtonSchulz.standard(5).iterations(), Double.MIN_NORMAL);

  /** By the name of the identity. */
  static final Map<String, Trace.Replay> REPLAYS =
      Map.of(
          "streaming_with_one_fragment_no_delay_alpha0_is_diloco",
              identity((t, c) -> streaming(t, c, 0)),
          "streaming_with_alpha1_leaves_workers_alone", identity((t, c) -> streaming(t, c, 1)),
          "rda_of_one_is_that_one", identity(FrontierInvariants::radialMeanOfOne),
          "rda_keeps_the_mean_length", identity(FrontierInvariants::radialLength),
          "halos_with_forward_after1_merge1_no_flight_is_one_server", t -> halos(t, 1),
          "halos_with_merge0_leaves_regions_alone", t -> halos(t, 0),
          "newton_schulz_ignores_scale", identity(FrontierInvariants::scale),
          "newton_schulz_of_the_transpose", identity(FrontierInvariants::transposed),
          "newton_schulz_singular_values_beyond_0.6_to_1.3", identity((_, c) -> singularValues(c)),
          "muloco_outer_step_is_nesterov_while_the_rate_is_constant",
              identity(FrontierInvariants::rateInMomentum));

  private FrontierInvariants() {}

  private static Trace.Replay identity(BiConsumer<Trace, Compare> test) {
    return t -> {
      Compare c = t.compare();
      test.accept(t, c);
      return List.of(c.done());
    };
  }

  private static List<Float64Vector> deltas(Trace t) {
    List<Float64Vector> deltas = new ArrayList<>();
    t.file().get("common").get("deltas").forEach(d -> deltas.add(Trace.vector(d)));
    return deltas;
  }

  private static void equal(Compare c, double[] expected, double[] actual) {
    for (int i = 0; i < expected.length; i++) {
      c.number("[" + i + "]", expected[i], actual[i]);
    }
  }

  /** A server that applies each pseudo-gradient with Nesterov's rule. */
  private record Server(Float64Vector x, LinearOuter outer) {
    Server(Float64Vector x) {
      this(x, new LinearOuter(NESTEROV, x.length(), Precision.FLOAT64));
    }

    void apply(FlatVector delta) {
      outer.apply(x, new FlatVector[] {delta}, new double[] {1}, 1);
    }

    double[] momentum() {
      return ((Float64Vector) outer.vectors().firstEntry().getValue()).toArray();
    }
  }

  /** With α = 0 the worker follows DiLoCo's server, with α = 1 only its own steps. */
  private static void streaming(Trace t, Compare c, int alpha) {
    StreamingFragments streaming =
        new StreamingFragments(List.of(t.start()), NESTEROV, 1, 0, alpha);
    Server diloco = new Server(t.start());
    Float64Vector alone = t.start();
    Float64Vector local = t.start();
    Float64Vector sent = t.start();
    int step = 0;
    for (Float64Vector delta : deltas(t)) {
      local.axpy(-1, delta);
      streaming.pseudoGradient(streaming.launching(++step), local, sent);
      streaming.apply(streaming.merging(step), sent);
      streaming.merge(streaming.merging(step), local);
      diloco.apply(delta);
      alone.axpy(-1, delta);
      equal(c, (alpha == 0 ? diloco.x() : alone).toArray(), local.toArray());
    }
  }

  private static Float64Vector radialMean(List<Float64Vector> deltas) {
    double[] shares = new double[deltas.size()];
    Arrays.fill(shares, 1.0 / shares.length);
    Float64Vector mean = Float64Vector.zeros(deltas.getFirst().length());
    new RadialMean().aggregate(mean, deltas.toArray(FlatVector[]::new), shares, shares.length);
    return mean;
  }

  private static void radialMeanOfOne(Trace t, Compare c) {
    equal(c, t.delta(0).toArray(), radialMean(List.of(t.delta(0))).toArray());
  }

  private static void radialLength(Trace t, Compare c) {
    double mean =
        deltas(t).stream().mapToDouble(d -> Math.sqrt(d.squaredNorm())).average().orElseThrow();
    c.number("length", mean, Math.sqrt(radialMean(deltas(t)).squaredNorm()));
  }

  /**
   * Writes the trace that the identity implies for a region with plain steps, and replays that. The
   * global server sees each push, and the region follows it (α = 1) or only its own steps (α = 0).
   */
  private static List<Check> halos(Trace t, int alpha) {
    Server single = new Server(t.start());
    Float64Vector region = t.start();
    List<Map<String, Object>> events = new ArrayList<>();
    for (Float64Vector delta : deltas(t)) {
      double[] pushed = delta.toArray();
      region.axpy(-1, delta);
      events.add(
          Map.of("push", 0, "delta", pushed, "params", region.toArray(), "momentum", pushed));
      single.apply(delta);
      events.add(
          Map.of(
              "forward",
              0,
              "update",
              pushed,
              "global",
              single.x().toArray(),
              "global_momentum",
              single.momentum()));
      if (alpha == 1) {
        region.copyFrom(single.x());
      }
      events.add(Map.of("merge", 0, "params", region.toArray()));
    }
    Map<String, Object> implied =
        Map.of(
            "params0",
            t.start().toArray(),
            "regions",
            1,
            "regional",
            Map.of("lr", 1, "beta", 0, "N", 1),
            "global",
            Map.of("lr", RATE, "beta", BETA, "N", 1),
            "forward_after",
            1,
            "merge_weight",
            alpha,
            "events",
            events);
    return RegionReplays.halos(
        new Trace(t.name(), new ObjectMapper().valueToTree(implied), t.file(), t.tolerance()));
  }

  /** The pseudo-gradients as the rows of a matrix. */
  private static double[] matrix(Trace t) {
    return deltas(t).stream().flatMapToDouble(d -> Arrays.stream(d.toArray())).toArray();
  }

  private static void scale(Trace t, Compare c) {
    double[] g = matrix(t);
    int rows = deltas(t).size();
    equal(
        c,
        NEWTON_SCHULZ.apply(g, rows, g.length / rows),
        NEWTON_SCHULZ.apply(Arrays.stream(g).map(v -> 37 * v).toArray(), rows, g.length / rows));
  }

  private static void transposed(Trace t, Compare c) {
    double[] g = matrix(t);
    int rows = deltas(t).size();
    equal(
        c,
        transpose(NEWTON_SCHULZ.apply(g, rows, g.length / rows), rows),
        NEWTON_SCHULZ.apply(transpose(g, rows), g.length / rows, rows));
  }

  private static double[] transpose(double[] matrix, int rows) {
    double[] result = new double[matrix.length];
    Arrays.setAll(result, i -> matrix[i % rows * (matrix.length / rows) + i / rows]);
    return result;
  }

  /** Orthogonal rows stay orthogonal, and their lengths are the singular values. */
  private static void singularValues(Compare c) {
    double[] g = {3, 3, 3, 3, 1, -1, 1, -1, 0.05, 0.05, -0.05, -0.05};
    double[] result = NewtonSchulz.standard(5).apply(g, 3, 4);
    for (int row = 0; row < 3; row++) {
      double value = Math.sqrt(Arrays.stream(result, 4 * row, 4 * row + 4).map(v -> v * v).sum());
      c.number("singular value " + row, Math.clamp(value, 0.6, 1.3), value);
    }
  }

  /** MuLoCo writes the outer step as u ← βu + εδ; x ← x − βu − εδ. */
  private static void rateInMomentum(Trace t, Compare c) {
    Server server = new Server(t.start());
    Float64Vector x = t.start();
    Float64Vector u = Float64Vector.zeros(x.length());
    for (Float64Vector delta : deltas(t)) {
      u.scale(BETA);
      u.axpy(RATE, delta);
      x.axpy(-BETA, u);
      x.axpy(-RATE, delta);
      server.apply(delta);
      equal(c, x.toArray(), server.x().toArray());
    }
  }
}
