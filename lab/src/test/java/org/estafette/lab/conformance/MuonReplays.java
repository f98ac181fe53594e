package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.Muon;
import org.estafette.algorithm.train.NewtonSchulz;
import org.estafette.algorithm.train.NewtonSchulz.Quintic;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;

/**
 * Traces of Muon in its published forms, on one matrix [outputs, inputs]: Jordan's, MuLoCo's, and
 * with steps as long as AdamW's ("rms").
 */
final class MuonReplays {
  private static final Muon.Scale SPECTRAL = (rows, columns) -> Math.sqrt((double) rows / columns);
  private static final Muon.Scale JORDAN =
      (rows, columns) -> Math.sqrt(Math.max(1, (double) rows / columns));

  private MuonReplays() {}

  static List<Check> iterations(Trace t) {
    NewtonSchulz fixed = form(t.entry().get("coefficients_fixed"), 1e-7);
    NewtonSchulz varied = form(t.entry().get("coefficients_varied"), 1e-7);
    Compare c = t.compare();
    int number = 0;
    for (JsonNode example : t.entry().get("cases")) {
      String at = "case " + ++number;
      JsonNode matrix = example.get("matrix");
      double[] given = flat(matrix);
      int rows = matrix.size();
      int columns = matrix.get(0).size();
      compare(c, at + " fixed", example.get("fixed"), fixed.apply(given, rows, columns));
      compare(c, at + " varied", example.get("varied"), varied.apply(given, rows, columns));
      JsonNode scale = example.get("scale");
      c.number(at + " jordan", scale.get("jordan"), JORDAN.of(rows, columns));
      c.number(at + " spectral", scale.get("spectral"), SPECTRAL.of(rows, columns));
      c.number(at + " rms", scale.get("rms"), Muon.Scale.AS_ADAMW.of(rows, columns));
    }
    return List.of(c.done());
  }

  private static NewtonSchulz form(JsonNode coefficients, double epsilon) {
    List<Quintic> iterations = new ArrayList<>();
    for (JsonNode abc : coefficients) {
      double[] q = Trace.numbers(abc);
      iterations.add(new Quintic(q[0], q[1], q[2]));
    }
    return new NewtonSchulz(iterations, epsilon);
  }

  static List<Check> steps(Trace t) {
    List<Check> checks = new ArrayList<>();
    for (String form : List.of("jordan", "muloco", "rms")) {
      Worker worker = new Worker(muon(form, t.entry()), t.entry().get("params0"));
      double rate = t.entry().get("lr").asDouble();
      // Jordan's momentum is a running mean, ours a sum.
      double part = form.equals("jordan") ? 1 - t.entry().get("momentum").asDouble() : 1;
      Compare c = t.compare(" " + form);
      int step = 0;
      for (JsonNode expected : t.entry().get(form)) {
        worker.step(t.entry().get("gradients").get(step), rate);
        String at = "step " + ++step;
        compare(c, at + " params", expected.get("params"), worker.x);
        Float64Vector momentum = Float64Vector.zeros(worker.x.length());
        momentum.axpy(part, worker.moments.getFirst());
        compare(c, at + " momentum", expected.get("momentum"), momentum);
      }
      checks.add(c.done());
    }
    return checks;
  }

  private static Muon muon(String form, JsonNode options) {
    double momentum = options.get("momentum").asDouble();
    double decay = options.get("weight_decay").asDouble();
    boolean jordan = form.equals("jordan");
    Quintic fixed = new Quintic(3.4445, -4.7750, 2.0315);
    return new Muon(
        momentum,
        jordan,
        // Epsilon is added to the norm, which is 1/(1 − momentum) times that of a running mean.
        jordan
            ? new NewtonSchulz(Collections.nCopies(5, fixed), 1e-7 / (1 - momentum))
            : NewtonSchulz.standard(5),
        switch (form) {
          case "jordan" -> JORDAN;
          case "muloco" -> SPECTRAL;
          default -> Muon.Scale.AS_ADAMW;
        },
        decay,
        1,
        AdamW.withDefaults(decay));
  }

  /** DiLoCo around MuLoCo's form: gradients[worker][step], and Nesterov on the mean. */
  static List<Check> rounds(Trace t) {
    JsonNode inner = t.entry().get("inner");
    JsonNode outer = t.entry().get("outer");
    List<Worker> workers = new ArrayList<>();
    for (int w = 0; w < t.entry().get("rounds").get(0).get("gradients").size(); w++) {
      workers.add(new Worker(muon("muloco", inner), t.entry().get("params0")));
    }
    Float64Vector x = Float64Vector.of(workers.getFirst().x.toArray());
    LinearOuter nesterov =
        new LinearOuter(
            new Rules.Nesterov(outer.get("lr").asDouble(), outer.get("beta").asDouble()),
            x.length(),
            Precision.FLOAT64);
    Compare c = t.compare();
    int round = 0;
    for (JsonNode expected : t.entry().get("rounds")) {
      String at = "round " + ++round;
      Float64Vector delta = Float64Vector.zeros(x.length());
      for (int w = 0; w < workers.size(); w++) {
        Worker worker = workers.get(w);
        worker.x.copyFrom(x);
        for (JsonNode gradient : expected.get("gradients").get(w)) {
          worker.step(gradient, inner.get("lr").asDouble());
        }
        compare(c, at + " worker " + w, expected.get("after_local_steps").get(w), worker.x);
        delta.axpy(1.0 / workers.size(), x);
        delta.axpy(-1.0 / workers.size(), worker.x);
      }
      nesterov.apply(x, new FlatVector[] {delta}, new double[] {1}, 1);
      compare(c, at + " params", expected.get("params"), x);
      Float64Vector momentum = (Float64Vector) nesterov.vectors().get("momentum");
      compare(c, at + " outer momentum", expected.get("outer_momentum"), momentum);
    }
    return List.of(c.done());
  }

  private static double[] flat(JsonNode matrix) {
    List<Double> values = new ArrayList<>();
    for (JsonNode row : matrix) {
      for (double value : Trace.numbers(row)) {
        values.add(value);
      }
    }
    return values.stream().mapToDouble(Double::doubleValue).toArray();
  }

  private static void compare(Compare c, String at, JsonNode expected, double[] actual) {
    double[] wanted = flat(expected);
    c.number(at + " size", wanted.length, actual.length);
    for (int i = 0; i < Math.min(wanted.length, actual.length); i++) {
      c.number(at + "[" + i + "]", wanted[i], actual[i]);
    }
  }

  private static void compare(Compare c, String at, JsonNode expected, Float64Vector actual) {
    compare(c, at, expected, Arrays.copyOf(actual.toArray(), flat(expected).length));
  }

  /** One hidden matrix and its optimizer; the gradients are given. */
  private static final class Worker {
    final Float64Vector x;
    final List<FlatVector> moments = new ArrayList<>();
    private final Float64Vector gradient;
    private final InnerOptimizer.Step step;
    private long steps;

    Worker(Muon muon, JsonNode matrix) {
      Layout layout =
          Layout.builder().add("weight", matrix.size(), matrix.get(0).size()).hidden().build();
      x = Float64Vector.zeros(layout.length());
      gradient = Float64Vector.zeros(layout.length());
      for (int i = 0; i < muon.moments(); i++) {
        moments.add(Float64Vector.zeros(layout.length()));
      }
      write(matrix, x);
      step = muon.inFloat64(layout, x, gradient, moments);
    }

    void step(JsonNode given, double rate) {
      write(given, gradient);
      step.apply(rate, ++steps, 1);
    }

    private static void write(JsonNode matrix, Float64Vector to) {
      double[] values = flat(matrix);
      for (int i = 0; i < values.length; i++) {
        to.set(i, values[i]);
      }
    }
  }
}
