package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import org.estafette.algorithm.outer.DelayedNesterov;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.DirectionalSharpness;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.Losses;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.methods.train.CoordinateClipping;
import org.estafette.methods.train.DeltaSgd;
import org.estafette.methods.train.EntropySgd;
import org.estafette.methods.train.Savic;

/** Traces of inner optimizers on quadratics. */
final class LocalMethodReplays {
  private LocalMethodReplays() {}

  /** The name says how gradients are scaled and whether all workers scale alike. */
  static List<Check> savic(Trace t) {
    JsonNode in = t.inputs();
    String[] words = t.name().split("_");
    int localSteps = in.get("H").asInt();
    boolean global = words[2].equals("global");
    double alpha = in.get("alpha").asDouble();
    double rate = in.get("lr").asDouble();
    Savic savic =
        new Savic(
            Savic.Family.valueOf(words[1].toUpperCase(Locale.ROOT)),
            in.get("beta").asDouble(),
            alpha,
            0,
            1,
            global,
            // The sign changes from round to round, and the batches' numbers with the rounds.
            (shard, batch, i) ->
                in.get("z")
                    .get((int) (batch / (localSteps + (global ? 1 : 0))))
                    .get((int) i)
                    .asDouble());
    Quadratics task = Quadratics.of(in.get("A"), in.get("b"));
    int n = task.dimension();
    OuterOptimizer mean = new LinearOuter(new Rules.Sgd(1), n, Precision.FLOAT64);
    PhasedOuter phased = new PhasedOuter(savic.server(n, Precision.FLOAT64), mean);
    ReferenceTrainer[] workers = new ReferenceTrainer[task.b().length];
    for (int k = 0; k < workers.length; k++) {
      workers[k] = new ReferenceTrainer(n, task, s -> rate, savic);
    }
    Float64Vector x = Float64Vector.zeros(n);
    Compare c = t.compare();
    long batch = 0;
    for (JsonNode expected : t.outputs()) {
      String at = "round " + expected.get("round");
      if (global) {
        answers(workers, x, new TrainOrder(1, 0, batch++, 0, 1), phased, x);
      }
      FlatVector sent = global ? phased.question(x) : x;
      TrainOrder order = new TrainOrder(localSteps, 0, batch, 0, 1, global ? 1 : 0, 1);
      Float64Vector start = Float64Vector.of(x.toArray());
      Float64Vector[] deltas = answers(workers, sent, order, global ? phased : mean, x);
      batch += localSteps;
      for (int k = 0; k < workers.length; k++) {
        double[] d = ((Float64Vector) workers[k].state().moments().getFirst()).toArray();
        for (int i = 0; i < d.length; i++) {
          d[i] = Math.max(alpha, Math.abs(d[i]));
        }
        c.vector(at + " D_hat " + k, expected.get("D_hat").get(k), d);
        Float64Vector local = Float64Vector.zeros(n);
        local.difference(start, deltas[k]);
        c.vector(at + " local_x " + k, expected.get("local_x").get(k), local);
      }
      c.vector(at + " x", expected.get("x"), x);
    }
    return List.of(c.done());
  }

  /** One exchange: worker k answers for shard k, and the mean of the answers is applied. */
  private static Float64Vector[] answers(
      ReferenceTrainer[] workers,
      FlatVector sent,
      TrainOrder order,
      OuterOptimizer outer,
      Float64Vector x) {
    Float64Vector[] answers = new Float64Vector[workers.length];
    Float64Vector mean = Float64Vector.zeros(x.length());
    for (int k = 0; k < workers.length; k++) {
      workers[k].load(sent);
      workers[k].train(
          new TrainOrder(order.steps(), k, order.shardStep(), 0, 1, order.phase(), 1), () -> false);
      answers[k] = Float64Vector.zeros(x.length());
      workers[k].pseudoGradient(answers[k]);
      mean.axpy(1.0 / workers.length, answers[k]);
    }
    outer.apply(x, new FlatVector[] {mean}, new double[] {1}, 1);
    return answers;
  }

  /** The steps of one client, whose rates follow from how far each went. */
  static List<Check> deltaSgd(Trace t) {
    JsonNode in = t.inputs();
    Quadratics task =
        new Quadratics(
            new double[][][] {Quadratics.matrix(in.get("A"))},
            new double[][] {Trace.numbers(in.get("b"))});
    boolean code = in.has("amplifier");
    DeltaSgd method =
        new DeltaSgd(
            in.get("eta0").asDouble(),
            code ? 2 * in.get("damping").asDouble() : in.get("gamma").asDouble(),
            in.get(code ? "amplifier" : "delta").asDouble(),
            0,
            code);
    Compare c = t.compare();
    Float64Vector before = Trace.vector(in.get("x0"));
    Float64Vector gradient = Float64Vector.zeros(before.length());
    for (JsonNode expected : t.outputs()) {
      int k = expected.get("k").asInt();
      Float64Vector x = local(task, 0, Trace.vector(in.get("x0")), method, 1, k + 1);
      c.vector("step " + k, expected.get("x"), x);
      task.lossAndGradient(0, 0, before, gradient);
      before.axpy(-1, x);
      c.number(
          "step " + k + " eta", expected.get("eta"), before.dot(gradient) / gradient.squaredNorm());
      before = x;
    }
    return List.of(c.done());
  }

  /** The parameters after one worker's local steps. */
  private static Float64Vector local(
      Quadratics task,
      int shard,
      Float64Vector start,
      InnerOptimizer method,
      double rate,
      int steps) {
    ReferenceTrainer trainer =
        new ReferenceTrainer((int) start.length(), task, step -> rate, method);
    trainer.load(start);
    trainer.train(new TrainOrder(steps, shard, 0, 0, 1), () -> false);
    Float64Vector delta = Float64Vector.zeros(start.length());
    trainer.pseudoGradient(delta);
    delta.difference(start, delta);
    return delta;
  }

  static List<Check> deltaSgdInRounds(Trace t) {
    JsonNode in = t.inputs();
    Quadratics task =
        new Quadratics(
            new double[][][] {Quadratics.matrix(in.get("A1")), Quadratics.matrix(in.get("A2"))},
            new double[][] {Trace.numbers(in.get("b1")), Trace.numbers(in.get("b2"))});
    DeltaSgd method =
        new DeltaSgd(
            in.path("eta0").asDouble(0.2),
            in.path("gamma").asDouble(2),
            in.path("delta").asDouble(0.1),
            0,
            false);
    Compare c = t.compare();
    Float64Vector x = Trace.vector(in.get("x0"));
    for (JsonNode expected : t.outputs()) {
      Float64Vector mean = Float64Vector.zeros(x.length());
      for (int k = 0; k < 2; k++) {
        Float64Vector local = local(task, k, x, method, 1, in.get("K").asInt());
        c.vector(
            "round " + expected.get("round") + " client " + k,
            expected.get("client_x").get(k),
            local);
        mean.axpy(0.5, local);
      }
      x = mean;
      c.vector("round " + expected.get("round"), expected.get("x"), x);
    }
    return List.of(c.done());
  }

  static List<Check> coordinateClip(Trace t) {
    Compare c = t.compare();
    for (JsonNode expected : t.outputs()) {
      Float64Vector v = Trace.vector(t.inputs().get("v"));
      double fraction = expected.get("frac").asDouble();
      c.number("tau of " + fraction, expected.get("tau"), clip(v, fraction));
      c.vector("clipped by " + fraction, expected.get("clipped"), v);
    }
    return List.of(c.done());
  }

  /** Clips the largest elements; returns the threshold. */
  private static double clip(Float64Vector v, double fraction) {
    long larger = (long) Math.ceil(fraction * v.length());
    double tau = new CoordinateClipping.Threshold().below(v, larger);
    for (long i = 0; i < v.length(); i++) {
      v.set(i, Math.clamp(v.get(i), -tau, tau));
    }
    return tau;
  }

  static List<Check> clippedMomentum(Trace t) {
    JsonNode in = t.inputs();
    double[][] h = Quadratics.matrix(in.get("H"));
    for (double[] row : h) {
      for (int j = 0; j < row.length; j++) {
        row[j] *= 0.01; // f = 0.005 xᵀHx
      }
    }
    Quadratics task = new Quadratics(new double[][][] {h}, new double[1][h.length]);
    CoordinateClipping method =
        new CoordinateClipping(in.get("frac").asDouble(), in.get("beta").asDouble(), 0);
    Float64Vector start = Float64Vector.zeros(h.length);
    start.fill(1);
    Float64Vector before = Float64Vector.of(start.toArray());
    Compare c = t.compare();
    for (JsonNode expected : t.outputs()) {
      int steps = expected.get("t").asInt() + 1;
      double rate = in.get("lr").asDouble();
      Float64Vector x = local(task, 0, start, method, rate, steps);
      c.vector("step " + steps, expected.get("x"), x);
      before.axpy(-1, x);
      before.scale(1 / rate);
      c.vector("update " + steps, expected.get("update"), before);
      before = x;
    }
    return List.of(c.done());
  }

  static List<Check> sharpness(Trace t) {
    double[][] h = Quadratics.matrix(t.inputs().get("H"));
    Quadratics task = new Quadratics(new double[][][] {h}, new double[1][h.length]);
    Float64Vector plain = Trace.vector(t.inputs().get("v"));
    Float64Vector clipped = Trace.vector(t.inputs().get("v"));
    clip(clipped, 0.25);
    Float64Vector sign = Float64Vector.zeros(plain.length());
    Float64Vector sharpest = Float64Vector.of(plain.toArray());
    for (long i = 0; i < plain.length(); i++) {
      sign.set(i, Math.signum(plain.get(i)));
    }
    Float64Vector product = Float64Vector.zeros(plain.length());
    for (int i = 0; i < 2000; i++) {
      task.lossAndGradient(0, 0, sharpest, product);
      sharpest.copyFrom(product);
      sharpest.scale(1 / Math.sqrt(product.squaredNorm()));
    }
    Compare c = t.compare();
    JsonNode out = t.outputs();
    c.number("sgd", out.get("sgd"), sharpness(task, plain));
    c.number("clipped", out.get("clipped25"), sharpness(task, clipped));
    c.number("sign", out.get("sign"), sharpness(task, sign));
    c.number("sharpest", out.get("hess_max"), sharpness(task, sharpest));
    return List.of(c.done());
  }

  private static double sharpness(Quadratics task, Float64Vector u) {
    Losses losses =
        new Losses() {
          @Override
          public long batch() {
            return 0;
          }

          @Override
          public double gradient(long batch, FlatVector at, FlatVector gradient) {
            return task.lossAndGradient(0, batch, (Float64Vector) at, (Float64Vector) gradient);
          }

          @Override
          public double loss(long batch, FlatVector at) {
            return gradient(batch, at, Float64Vector.zeros(at.length()));
          }
        };
    long n = u.length();
    return DirectionalSharpness.of(
        losses, 0, Float64Vector.zeros(n), u, Float64Vector.zeros(n), Float64Vector.zeros(n));
  }

  static List<Check> entropySgd(Trace t) {
    JsonNode in = t.inputs();
    double gamma = in.get("gamma").asDouble();
    EntropySgd method =
        new EntropySgd(
            in.get("L").asInt(),
            gamma,
            0,
            in.get("alpha").asDouble(),
            in.get("eps").asDouble(),
            in.get("eta").asDouble() * gamma,
            (shard, n, i) -> in.get("noise").get((int) n).get((int) i).asDouble());
    Quadratics task = diagonal(Trace.numbers(in.get("h")));
    Compare c = t.compare();
    for (JsonNode expected : t.outputs()) {
      int steps = expected.get("outer").asInt() + 1;
      Float64Vector x =
          local(task, 0, Trace.vector(in.get("x0")), method, in.get("eta_prime").asDouble(), steps);
      c.vector("step " + steps, expected.get("x"), x);
    }
    return List.of(c.done());
  }

  private static Quadratics diagonal(double[] h) {
    double[][] a = new double[h.length][h.length];
    for (int i = 0; i < h.length; i++) {
      a[i][i] = h[i];
    }
    return new Quadratics(new double[][][] {a}, new double[1][h.length]);
  }

  /** Without noise, a long inner loop ends at the equilibrium with the coupling term. */
  static List<Check> entropyGradient(Trace t) {
    double gamma = t.inputs().get("gamma").asDouble();
    double x = t.inputs().get("x").asDouble();
    EntropySgd method = new EntropySgd(20_000, gamma, 0, 0.75, 0, 1, (shard, n, i) -> 0);
    Compare c = t.compare();
    int i = 0;
    for (JsonNode h : t.inputs().get("h")) {
      Quadratics task = diagonal(new double[] {h.asDouble()});
      double rate = 0.5 / (gamma + h.asDouble());
      double mean = local(task, 0, Float64Vector.of(x), method, rate, 1).get(0);
      c.number("h = " + h, t.outputs().get(i++), gamma * (x - mean));
    }
    return List.of(c.done());
  }

  static List<Check> delayedNesterov(Trace t) {
    JsonNode in = t.inputs();
    Compare c = t.compare();
    for (int i = 0; i < in.get("c").size(); i++) {
      Float64Vector x = Float64Vector.zeros(in.get("g").get(0).size());
      LinearOuter server =
          new LinearOuter(
              new DelayedNesterov(
                  in.get("lr").asDouble(),
                  in.get("beta").asDouble(),
                  in.get("N").asInt(),
                  in.get("c").get(i).asDouble()),
              x.length(),
              Precision.FLOAT64);
      for (int push = 0; push < in.get("g").size(); push++) {
        FlatVector[] one = {Trace.vector(in.get("g").get(push))};
        server.apply(x, one, new double[] {1}, 1);
        c.vector("c " + i + " push " + push, t.outputs().get(i).get(push), x);
      }
    }
    return List.of(c.done());
  }

  static List<Check> adamW(Trace t) {
    JsonNode in = t.inputs();
    AdamW method =
        new AdamW(
            in.get("betas").get(0).asDouble(),
            in.get("betas").get(1).asDouble(),
            in.get("eps").asDouble(),
            in.get("wd").asDouble(),
            false);
    Float64Vector x = Trace.vector(in.get("x0"));
    Float64Vector gradient = Float64Vector.zeros(x.length());
    InnerOptimizer.Step step =
        method.inFloat64(
            x, gradient, List.of(Float64Vector.zeros(x.length()), Float64Vector.zeros(x.length())));
    Compare c = t.compare();
    int number = 0;
    for (JsonNode expected : t.outputs()) {
      gradient.copyFrom(Trace.vector(in.get("g").get(number)));
      step.apply(in.get("lr").asDouble(), ++number, 1);
      c.vector("step " + number, expected, x);
    }
    return List.of(c.done());
  }
}
