package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.algorithm.outer.AveragingOuter;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.OuterRule;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.train.EstimatedGradients;
import org.estafette.algorithm.train.GradientNoise;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.Losses;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.memory.TensorSpec;
import org.estafette.methods.outer.FedOpt;
import org.estafette.methods.outer.FedOpt.SecondMoment;
import org.estafette.methods.train.Lars;
import org.estafette.methods.train.LocalNewton;
import org.estafette.methods.train.ProximalSgd;
import org.estafette.methods.train.ZerothOrder;

/** Traces of the servers of federated learning. */
final class FederatedReplays {
  /** Such as {@code fedadam_eta0p1_v0_tau2}: the method, its rate, and its variant. */
  private static final Pattern SERVER = Pattern.compile("([a-z_]+?)_eta(\\d+(?:p\\d+)?)(_.*)?");

  private static final Pattern BETA = Pattern.compile("_(?:b1_|beta|b)(\\d+(?:p\\d+)?)");

  private static final Map<String, SecondMoment> ADAPTIVE =
      Map.of(
          "fedadagrad", SecondMoment.ADAGRAD,
          "fedadam", SecondMoment.ADAM,
          "fedadam_bc", SecondMoment.ADAM,
          "fedyogi", SecondMoment.YOGI);

  private static final Map<String, Function<double[], OuterRule>> LINEAR =
      Map.of(
          "fedavg", c -> new Rules.Sgd(c[0]),
          "fedavgm", c -> new Rules.HeavyBall(c[0], c[1]),
          "fedmom", c -> new Rules.Nesterov(c[0], c[1]),
          "pytorch_nesterov", c -> new Rules.Nesterov(c[0], c[1]));

  private FederatedReplays() {}

  /** The same pushes to every server; the traces' deltas point the other way. */
  static List<Check> servers(Trace t) {
    List<Check> checks = new ArrayList<>();
    t.outputs()
        .properties()
        .forEach(e -> {
          Compare c = t.compare(" " + e.getKey());
          Float64Vector x = Trace.vector(t.inputs().get("x0"));
          OuterOptimizer server = server(e.getKey(), t.inputs(), x.length());
          int round = 0;
          for (JsonNode expected : e.getValue()) {
            Float64Vector push = Trace.vector(t.inputs().get("deltas").get(round));
            push.scale(-1);
            server.apply(x, new FlatVector[] {push}, new double[] {1}, 1);
            c.vector("round " + ++round, expected, x);
          }
          checks.add(c.done());
        });
    return checks;
  }

  private static OuterOptimizer server(String name, JsonNode inputs, long length) {
    Matcher m = SERVER.matcher(name);
    if (!m.matches()) {
      throw new IllegalArgumentException("no server is called " + name);
    }
    double rate = number(m.group(2));
    String special = m.group(3) == null ? "" : m.group(3);
    Matcher given = BETA.matcher(special);
    double beta1 = given.find() ? number(given.group(1)) : inputs.get("beta1").asDouble();
    SecondMoment adaptive = ADAPTIVE.get(m.group(1));
    if (adaptive == null) {
      OuterRule rule = LINEAR.get(m.group(1)).apply(new double[] {rate, beta1});
      return new LinearOuter(rule, length, Precision.FLOAT64);
    }
    double tau = inputs.get("tau").asDouble();
    return new FedOpt(
        adaptive,
        new FedOpt.Coefficients(
            rate, beta1, inputs.get("beta2").asDouble(), tau, m.group(1).endsWith("_bc")),
        special.contains("v0_tau2") ? tau * tau : 0,
        length,
        Precision.FLOAT64);
  }

  /** Newton steps of two clients whose length the server chooses. */
  static List<Check> secondOrder(Trace t) {
    JsonNode in = t.inputs();
    Quadratics task =
        new Quadratics(
            new double[][][] {Quadratics.matrix(in.get("A1")), Quadratics.matrix(in.get("A2"))},
            new double[][] {Trace.numbers(in.get("b1")), Trace.numbers(in.get("b2"))});
    List<Check> checks = new ArrayList<>();
    for (String direction : List.of("LOCAL", "GLOBAL")) {
      boolean global = direction.equals("GLOBAL");
      LocalNewton newton =
          new LocalNewton(
              global,
              LocalNewton.Search.GLOBAL,
              task.dimension(),
              0,
              Trace.numbers(in.get("grid")));
      Clients clients = new Clients(task, in.get("x0"), newton);
      Compare c = t.compare(" " + direction);
      int round = 0;
      for (JsonNode expected : t.outputs().get(direction)) {
        String at = "round " + ++round;
        double[] before = clients.point();
        if (global) {
          clients.exchange();
        }
        clients.exchange();
        double[] p = clients.sent();
        clients.exchange();
        double[] after = clients.point();
        double along = 0;
        double square = 0;
        for (int i = 0; i < p.length; i++) {
          p[i] = -p[i];
          along += (after[i] - before[i]) * p[i];
          square += p[i] * p[i];
        }
        c.vector(at + " p", expected.get("p"), p);
        // Where there is no direction, every length is as good as 0, the first.
        c.number(at + " mu", expected.get("mu"), square < 1e-20 ? 0 : along / square);
        c.vector(at + " x", expected.get("x"), after);
        c.number(at + " f", expected.get("f"), clients.loss());
      }
      checks.add(c.done());
    }
    return checks;
  }

  /** Clients in vectors that are long enough for the losses of a search. */
  private static final class Clients {
    private final Quadratics task;
    private final Float64Vector x = Float64Vector.zeros(64);
    private final PhasedOuter server;
    private final List<ReferenceTrainer> workers = new ArrayList<>();

    Clients(Quadratics task, JsonNode start, LocalNewton newton) {
      this.task = task;
      for (int i = 0; i < start.size(); i++) {
        x.set(i, start.get(i).asDouble());
      }
      this.server =
          new PhasedOuter(
              newton.server(x.length(), Precision.FLOAT64).orElseThrow(),
              new LinearOuter(new Rules.Sgd(1), x.length(), Precision.FLOAT64));
      for (int k = 0; k < task.b().length; k++) {
        workers.add(new ReferenceTrainer((int) x.length(), task, step -> 1, newton));
      }
    }

    void exchange() {
      Float64Vector answer = Float64Vector.zeros(x.length());
      Float64Vector mean = Float64Vector.zeros(x.length());
      for (int k = 0; k < workers.size(); k++) {
        workers.get(k).load(server.question(x));
        workers.get(k).train(new TrainOrder(1, k, 0, 0, 1, server.phase(), 1), () -> false);
        workers.get(k).pseudoGradient(answer);
        mean.axpy(1.0 / workers.size(), answer);
      }
      server.apply(x, new FlatVector[] {mean}, new double[] {1}, 1);
    }

    double[] point() {
      return java.util.Arrays.copyOf(x.toArray(), task.dimension());
    }

    double[] sent() {
      return java.util.Arrays.copyOf(
          ((Float64Vector) server.question(x)).toArray(), task.dimension());
    }

    double loss() {
      Float64Vector unused = Float64Vector.zeros(x.length());
      double loss = 0;
      for (int k = 0; k < workers.size(); k++) {
        loss += task.lossAndGradient(k, 0, x, unused) / workers.size();
      }
      return loss;
    }
  }

  /** Two layers whose samples have the same gradients at every step. */
  static List<Check> layerRates(Trace t) {
    JsonNode in = t.inputs();
    List<JsonNode> samples = new ArrayList<>();
    Layout.Builder builder = Layout.builder();
    for (int l = 0; l < in.get("w").size(); l++) {
      builder.add("w" + l, in.get("w").get(l).size());
      samples.add(in.get("G" + (l + 1)));
    }
    Layout layout = builder.build();
    int count = samples.getFirst().size();
    Compare c = t.compare();
    for (String form : List.of("lars_rate", "clars_rate")) {
      // A step without momentum and decay is the rate times the mean gradient.
      Float64Vector start = vector(layout, in.get("w"));
      Float64Vector x = vector(layout, in.get("w"));
      Losses losses = new Samples(layout, samples, form.startsWith("lars"));
      steps(new Lars(form.startsWith("lars") ? 1 : count, 0, 0), layout, x, losses, 1);
      start.axpy(-1, x);
      Float64Vector mean = Float64Vector.zeros(layout.length());
      new Samples(layout, samples, true).gradient(0, x, mean);
      for (int l = 0; l < layout.tensors().size(); l++) {
        double rate = norm(start, layout, l) / norm(mean, layout, l);
        c.number(form + " " + l, t.outputs().get(form).get(l), rate);
      }
    }
    int step = 0;
    for (JsonNode expected : t.outputs().get("trace")) {
      Float64Vector x = vector(layout, in.get("w"));
      steps(new Lars(count, 0.9, 1e-4), layout, x, new Samples(layout, samples, false), ++step);
      Float64Vector wanted = vector(layout, expected);
      c.vector("step " + step, new ObjectMapper().valueToTree(wanted.toArray()), x);
    }
    return List.of(c.done());
  }

  private static void steps(Lars method, Layout layout, Float64Vector x, Losses losses, int count) {
    Float64Vector gradient = Float64Vector.zeros(x.length());
    losses.gradient(0, x, gradient);
    InnerOptimizer.Step step =
        method.inFloat64(layout, x, gradient, List.of(Float64Vector.zeros(x.length())), losses);
    for (int i = 1; i <= count; i++) {
      if (step.estimates()) {
        step.lossAndGradient(i);
      }
      step.apply(0.01, i, 1);
    }
  }

  private static Float64Vector vector(Layout layout, JsonNode tensors) {
    Float64Vector vector = Float64Vector.zeros(layout.length());
    for (int l = 0; l < tensors.size(); l++) {
      for (int i = 0; i < tensors.get(l).size(); i++) {
        vector.set(layout.tensors().get(l).offset() + i, tensors.get(l).get(i).asDouble());
      }
    }
    return vector;
  }

  private static double norm(Float64Vector vector, Layout layout, int tensor) {
    double sum = 0;
    TensorSpec t = layout.tensors().get(tensor);
    for (long i = t.offset(); i < t.offset() + t.size(); i++) {
      sum += vector.get(i) * vector.get(i);
    }
    return Math.sqrt(sum);
  }

  /** Batch i is sample i, or all of them. */
  private record Samples(Layout layout, List<JsonNode> gradients, boolean together)
      implements Losses {
    @Override
    public long batch() {
      return 0;
    }

    @Override
    public double gradient(long batch, FlatVector at, FlatVector into) {
      into.fill(0);
      int count = gradients.getFirst().size();
      for (int i = 0; i < count; i++) {
        if (together || i == batch % count) {
          for (int l = 0; l < gradients.size(); l++) {
            long offset = layout.tensors().get(l).offset();
            JsonNode sample = gradients.get(l).get(i);
            for (int j = 0; j < sample.size(); j++) {
              double share = sample.get(j).asDouble() / (together ? count : 1);
              into.set(offset + j, into.get(offset + j) + share);
            }
          }
        }
      }
      return 0;
    }

    @Override
    public double loss(long batch, FlatVector at) {
      return 0;
    }
  }

  /** ½(aᵢᵀx − bᵢ)² with a penalty of 0.05 on magnitudes, from losses alone. */
  static List<Check> zerothOrder(Trace t) {
    JsonNode in = t.inputs();
    ReferenceTrainer.Objective rows =
        (shard, i, x, gradient) -> {
          double[] a = Trace.numbers(in.get("a").get((int) i));
          double residual = -in.get("b").get((int) i).asDouble();
          for (int j = 0; j < a.length; j++) {
            residual += a[j] * x.get(j);
          }
          gradient.fill(Double.NaN); // Only losses may be used.
          return 0.5 * residual * residual;
        };
    List<Check> checks = new ArrayList<>();
    t.outputs()
        .properties()
        .forEach(e -> {
          ZerothOrder source =
              new ZerothOrder(
                  e.getKey().endsWith("svrg")
                      ? ZerothOrder.Reduction.SVRG
                      : ZerothOrder.Reduction.SAGA,
                  in.get("a").size(),
                  3,
                  0,
                  in.get("mu").asDouble(),
                  (step, n) -> in.get("indices").get((int) step).asLong());
          Compare c = t.compare(" " + e.getKey());
          int steps = 0;
          for (JsonNode expected : e.getValue()) {
            Float64Vector x = Trace.vector(in.get("x0"));
            ReferenceTrainer trainer =
                new ReferenceTrainer(
                    (int) x.length(),
                    rows,
                    step -> 0.1,
                    new EstimatedGradients(new ProximalSgd(0.05), source));
            trainer.load(x);
            trainer.train(new TrainOrder(++steps, 0, 0, 0, 1), () -> false);
            Float64Vector delta = Float64Vector.zeros(x.length());
            trainer.pseudoGradient(delta);
            x.axpy(-1, delta);
            c.vector("step " + steps, expected, x);
          }
          checks.add(c.done());
        });
    return checks;
  }

  /** The running mean of given parameters. */
  static List<Check> average(Trace t) {
    JsonNode theta = t.inputs().get("theta");
    Float64Vector x = Trace.vector(theta.get(0));
    AveragingOuter server =
        new AveragingOuter(
            new LinearOuter(new Rules.Sgd(1), x.length(), Precision.FLOAT64),
            t.inputs().get("decay").asDouble(),
            x.length(),
            Precision.FLOAT64);
    FlatVector average = server.vectors().get(AveragingOuter.AVERAGE);
    Compare c = t.compare();
    for (int i = 1; i < theta.size(); i++) {
      Float64Vector push = Trace.vector(theta.get(i));
      push.difference(x, push);
      server.apply(x, new FlatVector[] {push}, new double[] {1}, 1);
      c.vector("t = " + i, t.outputs().get(i), average);
    }
    return List.of(c.done());
  }

  /** Delayed gradients, and batch statistics estimated from a few samples' gradients. */
  static List<Check> delays(Trace t) {
    Compare c = t.compare();
    JsonNode out = t.outputs();
    out.properties()
        .forEach(e -> {
          Matcher m = DELAYED.matcher(e.getKey());
          if (m.matches()) {
            delayed(c, e.getKey(), Integer.parseInt(m.group(1)), number(m.group(2)), e.getValue());
          }
          Matcher limits = THRESHOLDS.matcher(e.getKey());
          if (limits.matches()) {
            int first = Integer.parseInt(limits.group(1));
            for (int i = 0; i < e.getValue().size(); i++) {
              c.number(
                  "threshold " + (first + i),
                  e.getValue().get(i),
                  GradientNoise.largestRate(first + i));
            }
          }
          Matcher two = TWO_BATCHES.matcher(e.getKey());
          if (two.matches()) {
            GradientNoise noise =
                noise(t, Integer.parseInt(two.group(1)), Integer.parseInt(two.group(2)));
            c.number("G2", e.getValue().get("G2"), noise.signal());
            c.number("S", e.getValue().get("S"), noise.variance());
          }
        });
    int n = t.inputs().get("per_example_gradients").size();
    GradientNoise all = noise(t, 1, n);
    double square = meanSquare(t, n, n);
    c.number("mean square", out.get("E_sqnorm"), meanSquare(t, 1, n));
    c.number("square of the mean", out.get("mean_grad_sqnorm"), square);
    c.number("covariance", out.get("trace_cov_unbiased"), all.variance());
    c.number("noise scale", out.get("noise_scale_trS_over_g2"), all.variance() / square);
    return List.of(c.done());
  }

  private static final Pattern DELAYED = Pattern.compile("trace_tau(\\d+)_g(\\d+p\\d+)");
  private static final Pattern THRESHOLDS = Pattern.compile("thresholds_tau(\\d+)_to_\\d+");
  private static final Pattern TWO_BATCHES =
      Pattern.compile("two_batch_estimate_smallB(\\d+)_bigB(\\d+)");

  private static void delayed(Compare c, String name, int delay, double rate, JsonNode expected) {
    Float64Vector x = Float64Vector.of(1);
    LinearOuter server = new LinearOuter(new Rules.Sgd(rate), 1, Precision.FLOAT64);
    List<Float64Vector> pulled = new ArrayList<>();
    for (int t = -delay; t < expected.size(); t++) {
      pulled.add(Float64Vector.of(x.toArray())); // The gradient of x²/2.
      if (t >= 0) {
        server.apply(x, new FlatVector[] {pulled.get(t)}, new double[] {1}, 1);
        c.number(name + " " + t, expected.get(t), x.get(0));
      }
    }
  }

  private static GradientNoise noise(Trace t, int small, int large) {
    return GradientNoise.of(small, meanSquare(t, small, large), large, meanSquare(t, large, large));
  }

  /** Mean squared norm of the gradients of batches, over the first samples. */
  private static double meanSquare(Trace t, int batch, int samples) {
    JsonNode rows = t.inputs().get("per_example_gradients");
    double sum = 0;
    for (int first = 0; first < samples; first += batch) {
      Float64Vector mean = Float64Vector.zeros(rows.get(0).size());
      for (int i = first; i < first + batch; i++) {
        mean.axpy(1.0 / batch, Trace.vector(rows.get(i)));
      }
      sum += mean.squaredNorm() * batch / samples;
    }
    return sum;
  }

  private static double number(String text) {
    return Double.parseDouble(text.replace('p', '.'));
  }
}
