package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.train.Momentum;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.lab.experiment.Rounds;
import org.estafette.lab.experiment.Sender;
import org.estafette.lab.experiment.compression.Compressor;
import org.estafette.lab.experiment.compression.Compressors;
import org.estafette.lab.experiment.compression.LossySender;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;

/** Compressors, and error feedback on the quadratics of several workers, in float64. */
final class CompressionReplays {
  private static final Pattern NUMBERS = Pattern.compile("(gamma|eta)=([0-9.]+)");
  private static final Pattern MOMENTUM = Pattern.compile("momentum(\\d+)p(\\d+)");
  private static final Pattern AVERAGED = Pattern.compile("avg(\\d+)");
  private static final Pattern SHIFT = Pattern.compile("h_k<-h_k\\+([0-9.]+)\\(");

  private CompressionReplays() {}

  /** Single vectors. */
  static List<Check> compressors(Trace t) {
    Compare c = t.compare();
    double[] u = Trace.numbers(t.inputs().get("u"));
    t.outputs()
        .properties()
        .forEach(e -> {
          double[] v = Trace.numbers(t.inputs().get("v"));
          named(e.getKey(), v.length, u).compress(v, 0);
          c.vector(e.getKey(), e.getValue(), v);
        });
    return List.of(c.done());
  }

  private static Compressor named(String name, int length, double[] u) {
    Matcher number = Pattern.compile("\\d+").matcher(name);
    int first = number.find() ? Integer.parseInt(number.group()) : 0;
    if (name.startsWith("rand")) {
      // The name says which coordinates were drawn.
      List<Integer> drawn = new ArrayList<>();
      while (number.find()) {
        drawn.add(Integer.parseInt(number.group()));
      }
      return Compressors.coordinates(
          (call, i) -> drawn.contains(i), (double) length / drawn.size());
    }
    return switch (name.replaceAll("\\d", "")) {
      case "s" -> Compressors.quantized(first, (call, i) -> u[i]);
      case "topk" -> Compressors.largest(first);
      case "scaled_sign" -> Compressors.scaledSign();
      default -> throw new IllegalArgumentException("compressor " + name);
    };
  }

  /** Error feedback, also with shifts and with the same coordinates from all workers. */
  static List<Check> errorFeedback(Trace t) {
    List<Check> checks = new ArrayList<>();
    double rate = number(t, "gamma", Double.NaN);
    Matcher shift = SHIFT.matcher(t.entry().path("description").asText());
    double learned = shift.find() ? Double.parseDouble(shift.group(1)) : Double.NaN;
    t.outputs()
        .properties()
        .forEach(e -> {
          String name = e.getKey();
          if (name.equals("x_star")) {
            return;
          }
          int n = t.inputs().get("x0").size();
          int workers = t.inputs().get("A").size();
          List<LossySender> senders = new ArrayList<>();
          for (int k = 0; k < (name.startsWith("central") ? 1 : workers); k++) {
            senders.add(
                name.endsWith("_x")
                    ? LossySender.withFeedback(
                        n, Compressors.coordinates((call, i) -> i % 2 == call % 2, 1))
                    : name.endsWith("_bias_corrected")
                        ? LossySender.shifted(n, compressor(name), (v, call) -> {}, learned)
                        : LossySender.withFeedback(n, compressor(name)));
          }
          checks.add(run(t, name, e.getValue(), senders, 0, rate, 0));
        });
    return checks;
  }

  /** Steps ahead, averaged errors, momentum. */
  static List<Check> stepAhead(Trace t) {
    List<Check> checks = new ArrayList<>();
    t.outputs()
        .properties()
        .forEach(e -> {
          String name = e.getKey();
          int n = t.inputs().get("x0").size();
          List<LossySender> senders = new ArrayList<>();
          for (int k = 0; k < t.inputs().get("A").size(); k++) {
            senders.add(
                name.startsWith("plain")
                    ? LossySender.withFeedback(n, compressor(name))
                    : LossySender.steppingAhead(n, compressor(name)));
          }
          Matcher m = MOMENTUM.matcher(name);
          double momentum = m.find() ? Double.parseDouble(m.group(1) + "." + m.group(2)) : 0;
          Matcher a = AVERAGED.matcher(name);
          int every = a.find() ? Integer.parseInt(a.group(1)) : 0;
          double rate = t.inputs().get("eta").asDouble();
          checks.add(run(t, name, e.getValue(), senders, momentum, rate, every));
        });
    return checks;
  }

  private static Compressor compressor(String name) {
    Matcher top = Pattern.compile("top(\\d+)").matcher(name);
    return top.find()
        ? Compressors.largest(Integer.parseInt(top.group(1)))
        : Compressors.scaledSign();
  }

  private static double number(Trace t, String name, double otherwise) {
    Matcher m = NUMBERS.matcher(t.entry().path("description").asText());
    while (m.find()) {
      if (m.group(1).equals(name)) {
        return Double.parseDouble(m.group(2));
      }
    }
    return otherwise;
  }

  private static Check run(
      Trace t,
      String name,
      JsonNode expected,
      List<LossySender> senders,
      double momentum,
      double rate,
      int averagedEvery) {
    Compare c = t.compare(" " + name);
    List<double[]> a = rows(t.inputs().get("A"));
    List<double[]> b = rows(t.inputs().get("b"));
    // A single worker that has all the data.
    boolean all = senders.size() < a.size();
    ReferenceTrainer.Objective objective =
        (k, step, x, gradient) -> {
          gradient.fill(0);
          for (int w = all ? 0 : k; w <= (all ? a.size() - 1 : k); w++) {
            for (int i = 0; i < x.length(); i++) {
              double g = a.get(w)[i] * x.get(i) - b.get(w)[i];
              gradient.set(i, gradient.get(i) + (all ? g / a.size() : g));
            }
          }
          return 0;
        };
    Float64Vector x = Trace.vector(t.inputs().get("x0"));
    List<double[]> sent = new ArrayList<>();
    List<Sender> recorded = new ArrayList<>();
    List<ReferenceTrainer> workers = new ArrayList<>();
    for (LossySender sender : senders) {
      recorded.add(new Listener(sender, sent));
      workers.add(
          new ReferenceTrainer(
              (int) x.length(), objective, s -> rate, new Momentum(momentum, false, 0)));
    }
    LinearOuter server = new LinearOuter(new Rules.Sgd(1), x.length(), Precision.FLOAT64);
    Rounds run = new Rounds(x, workers, server).through(recorded::get);
    boolean shifted = name.endsWith("_bias_corrected");
    for (int step = 0; step < expected.size(); step++) {
      if (averagedEvery > 0 && (step + 1) % averagedEvery == 0) {
        LossySender.average(senders);
      }
      sent.clear();
      run.round(1);
      String at = "step " + (step + 1);
      JsonNode state = expected.get(step);
      if (state.isArray()) {
        c.vector(at, state, x);
        continue;
      }
      c.vector(at + " x", state.get("x"), x);
      for (int k = 0; k < senders.size(); k++) {
        c.vector(at + " error " + k, state.get("e").get(k), senders.get(k).error());
        if (!shifted) { // In these traces, the received vector includes the shift.
          c.vector(at + " sent " + k, state.get("sent").get(k), sent.get(k));
        }
      }
    }
    return c.done();
  }

  private record Listener(Sender sender, List<double[]> sent) implements Sender {
    @Override
    public void send(FlatVector push, long round) {
      sender.send(push, round);
      double[] copy = new double[(int) push.length()];
      Arrays.setAll(copy, push::get);
      sent.add(copy);
    }

    @Override
    public void startFrom(FlatVector parameters) {
      sender.startFrom(parameters);
    }
  }

  private static List<double[]> rows(JsonNode matrix) {
    List<double[]> rows = new ArrayList<>();
    matrix.forEach(row -> rows.add(Trace.numbers(row)));
    return rows;
  }

  /** Four bits, a block per row. */
  static List<Check> floatingPoint(Trace t) {
    Compare c = t.compare();
    int row = 0;
    for (JsonNode block : t.entry()) {
      double[] v = Trace.numbers(block.get("x"));
      e3m0().compress(v, 0);
      c.vector("block " + row++, block.get("quantized"), v);
    }
    return List.of(c.done());
  }

  /**
   * E3M0, the four bits of Streaming DiLoCo (arXiv 2501.18512): a sign, and 0, ¼, ½, 1, 2, 4, 8 or
   * 16 times the smallest power of two s with max |v| ≤ 16·s. Rounds to the nearest, ties towards
   * zero.
   */
  static Compressor e3m0() {
    return (v, call) -> {
      double largest = Arrays.stream(v).map(Math::abs).max().orElse(0);
      double scale = largest == 0 ? 0 : Math.scalb(1.0, Math.getExponent(largest) - 4);
      scale = 16 * scale < largest ? 2 * scale : scale;
      for (int i = 0; i < v.length; i++) {
        double size = Math.abs(v[i]);
        double below = 0;
        for (double level = scale / 4; level <= 16 * scale && level > below; level *= 2) {
          if (size - below <= level - size) {
            break;
          }
          below = level;
        }
        v[i] = Math.copySign(below, v[i]);
      }
    };
  }
}
