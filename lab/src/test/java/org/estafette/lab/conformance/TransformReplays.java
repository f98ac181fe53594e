package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.estafette.methods.flow.Coupling;
import org.estafette.methods.flow.Dense;
import org.estafette.methods.flow.Flow;
import org.estafette.methods.flow.FlowLayer;
import org.estafette.methods.transform.Ball;
import org.estafette.methods.transform.InputLoss;
import org.estafette.methods.transform.LatentPerturbation;
import org.estafette.methods.transform.Wafl;

/** The searches of WAFL and of the latent perturbations, on the traces' losses in float64. */
final class TransformReplays {
  /** The name of an ascent gives its settings, with a p for the decimal point. */
  private static final Pattern ASCENT =
      Pattern.compile("(l2|linf)_eps([\\dp]+)_alpha([\\dp]+)_(\\d+)steps(_zero_start)?");

  private TransformReplays() {}

  /** The ascent on (x·w − y)²/2 must end at the closed form. */
  static List<Check> wafl(Trace trace) {
    double[] w = Trace.numbers(trace.inputs().get("w"));
    double[] x = Trace.numbers(trace.inputs().get("x"));
    double y = trace.inputs().get("y").asDouble();
    double gamma = trace.inputs().get("gamma").asDouble();
    double[] worst = x.clone();
    InputLoss loss = (rows, into) -> Arrays.setAll(into[0], i -> (dot(rows[0], w) - y) * w[i]);
    new Wafl(gamma, 1 / gamma, 1_000_000, 1e-14).ascend(new double[][] {worst}, loss);

    double residual = dot(worst, w) - y;
    double[] moved = IntStream.range(0, x.length).mapToDouble(i -> worst[i] - x[i]).toArray();
    double phi = (residual * residual - gamma * dot(moved, moved)) / 2;
    Compare compare = trace.compare();
    compare.vector("x_star", trace.outputs().get("x_star"), worst);
    compare.number("phi", trace.outputs().get("phi"), phi);
    compare.number("direct", trace.outputs().get("direct"), phi);
    compare.vector(
        "grad_w",
        trace.outputs().get("grad_w"),
        Arrays.stream(worst).map(v -> residual * v).toArray());
    return List.of(compare.done());
  }

  static List<Check> latent(Trace trace) {
    double[] x = Trace.numbers(trace.inputs().get("x"));
    Linear classifier = new Linear(trace.inputs().get("W"), x);
    Flow flow = flow(x.length);
    FlowLayer.Pass pass = flow.newPass();
    Compare clean = trace.compare();
    clean.number("label", trace.outputs().get("label"), classifier.label);
    clean.number("clean_loss", trace.outputs().get("clean_loss"), classifier.loss(x));
    double[] z = x.clone();
    pass.encode(z);
    clean.vector("z", trace.outputs().get("z"), z);
    pass.decode(z);
    clean.vector("decoded z", trace.inputs().get("x"), z);
    List<Check> checks = new ArrayList<>(List.of(clean.done()));
    for (var output : trace.outputs().properties()) {
      if (!List.of("label", "clean_loss", "z").contains(output.getKey())) {
        checks.add(ascent(trace, output.getKey(), flow, classifier));
      }
    }
    return checks;
  }

  private static Check ascent(Trace trace, String name, Flow flow, Linear classifier) {
    Matcher settings = ASCENT.matcher(name);
    if (!settings.matches()) {
      throw new IllegalArgumentException("no settings in the name " + name);
    }
    Ball ball = Ball.valueOf(settings.group(1).toUpperCase(Locale.ROOT));
    double epsilon = Double.parseDouble(settings.group(2).replace('p', '.'));
    double rate = Double.parseDouble(settings.group(3).replace('p', '.'));
    Compare compare = trace.compare(" " + name);
    JsonNode expected = trace.outputs().get(name);
    for (int steps = 1; steps <= expected.size(); steps++) {
      double[] x = Trace.numbers(trace.inputs().get("x"));
      double[] delta =
          settings.group(5) == null
              ? Trace.numbers(trace.inputs().get("delta0"))
              : new double[x.length];
      new LatentPerturbation.Search(flow, new LatentPerturbation.Plan(ball, epsilon, steps, rate))
          .perturb(new double[][] {x}, new double[][] {delta}, classifier);
      JsonNode step = expected.get(steps - 1);
      compare.vector("delta of step " + steps, step.get("delta"), delta);
      compare.vector("x_adv of step " + steps, step.get("x_adv"), x);
      compare.number("loss of step " + steps, step.get("loss"), classifier.loss(x));
    }
    return compare.done();
  }

  /** z = (a, b·exp(tanh(a)/2) + a), where a and b are the halves of x. */
  private static Flow flow(int width) {
    boolean[] mask = new boolean[width];
    Arrays.fill(mask, 0, width / 2, true);
    Dense across = band(width, width / 2, 1);
    return new Flow(
        List.of(new Coupling(mask, List.of(across, band(width, 0, 0.5)), List.of(across))));
  }

  /** y[i] = value·x[i − below]. */
  private static Dense band(int width, int below, double value) {
    double[][] weight = new double[width][width];
    for (int i = below; i < width; i++) {
      weight[i][i - below] = value;
    }
    return new Dense(weight, new double[width]);
  }

  private static double dot(double[] a, double[] b) {
    return IntStream.range(0, a.length).mapToDouble(i -> a[i] * b[i]).sum();
  }

  /** The cross-entropy of a linear classifier, for the class that it gives the clean row. */
  private static final class Linear implements InputLoss {
    private final double[][] weight;
    private int label;

    Linear(JsonNode rows, double[] clean) {
      weight = new double[rows.size()][];
      for (int c = 0; c < weight.length; c++) {
        weight[c] = Trace.numbers(rows.get(c));
        label = dot(weight[c], clean) > dot(weight[label], clean) ? c : label;
      }
    }

    private double[] probabilities(double[] x) {
      double[] odds = Arrays.stream(weight).mapToDouble(w -> Math.exp(dot(w, x))).toArray();
      double sum = Arrays.stream(odds).sum();
      return Arrays.stream(odds).map(o -> o / sum).toArray();
    }

    double loss(double[] x) {
      return -Math.log(probabilities(x)[label]);
    }

    @Override
    public void gradient(double[][] rows, double[][] into) {
      double[] error = probabilities(rows[0]);
      error[label] -= 1;
      Arrays.setAll(
          into[0],
          i -> IntStream.range(0, error.length).mapToDouble(c -> error[c] * weight[c][i]).sum());
    }
  }
}
