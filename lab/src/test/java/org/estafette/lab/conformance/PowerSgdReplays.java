package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.kernel.PowerIteration;
import org.estafette.lab.experiment.compression.NoisyChannel;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Float64Vector;

/** PowerSGD and LASER, by the kernels of the codec, in float32. */
final class PowerSgdReplays {
  private static final double FLOAT32 = 1e-5;

  private PowerSgdReplays() {}

  /** A factor's columns, or a matrix row by row. */
  private static Float32Vector zeros(int size) {
    return Float32Vector.allocate(size);
  }

  private static Float32Vector matrix(JsonNode rows) {
    int columns = rows.get(0).size();
    Float32Vector m = zeros(rows.size() * columns);
    for (int i = 0; i < m.length(); i++) {
      m.set(i, rows.get(i / columns).get(i % columns).asDouble());
    }
    return m;
  }

  private static Float32Vector factor(JsonNode rows) {
    int rank = rows.get(0).size();
    Float32Vector m = zeros(rows.size() * rank);
    for (int i = 0; i < m.length(); i++) {
      m.set(i, rows.get(i % rows.size()).get(i / rows.size()).asDouble());
    }
    return m;
  }

  private static void compare(Compare c, String at, JsonNode expected, Float32Vector actual) {
    int columns = expected.get(0).size();
    for (int i = 0; i < actual.length(); i++) {
      c.number(at + "[" + i + "]", expected.get(i / columns).get(i % columns), actual.get(i));
    }
  }

  /** The workers' gradients of a step: G(t) = base + t/2·(base, its columns moved by one). */
  private static Float32Vector gradient(JsonNode base, int step) {
    Float32Vector g = matrix(base);
    int columns = base.get(0).size();
    for (int i = 0; i < g.length(); i++) {
      int from = (i % columns + columns - 1) % columns;
      g.set(i, g.get(i) + 0.5 * step * base.get(i / columns).get(from).asDouble());
    }
    return g;
  }

  /** As published: P and Q are means over the workers, Q starts the next step. */
  static List<Check> paper(Trace t) {
    Compare c = new Compare(t.name(), FLOAT32);
    JsonNode base = t.inputs().get("base");
    int rank = t.inputs().get("rank").asInt();
    int rows = base.get(0).size();
    int columns = base.get(0).get(0).size();
    boolean local = t.name().endsWith("_local_memory");
    Float32Vector q = factor(t.inputs().get("Q0"));
    List<Float32Vector> memory = memory(base);
    for (JsonNode expected : t.outputs()) {
      int step = expected.get("step").asInt();
      Float32Vector p = zeros(rows * rank);
      for (int w = 0; w < base.size(); w++) {
        memory.get(w).axpy(1, gradient(base.get(w), step));
        Float32Vector own = zeros(rows * rank);
        PowerIteration.times(
            memory.get(w).address(), rows, columns, q.address(), rank, own.address());
        p.axpy(1.0 / base.size(), own);
      }
      PowerIteration.orthonormalize(p.address(), rows, rank);
      q.fill(0);
      List<Float32Vector> factors = new ArrayList<>();
      for (Float32Vector delta : memory) {
        Float32Vector own = zeros(columns * rank);
        PowerIteration.transposedTimes(
            delta.address(), rows, columns, p.address(), rank, own.address());
        q.axpy(1.0 / base.size(), own);
        factors.add(own);
      }
      Float32Vector output = product(p, q, rank, rows, columns);
      compare(c, "step " + step + " output", expected.get("output"), output);
      for (int w = 0; w < base.size(); w++) {
        memory.get(w).axpy(-1, local ? product(p, factors.get(w), rank, rows, columns) : output);
        compare(c, "step " + step + " error " + w, expected.get("errors").get(w), memory.get(w));
      }
    }
    return List.of(c.done());
  }

  /**
   * As in the authors' package: one side in each iteration, and its approximation is subtracted at
   * once.
   */
  static List<Check> alternating(Trace t) {
    Compare c = new Compare(t.name(), FLOAT32);
    JsonNode base = t.inputs().get("base");
    int rank = t.inputs().get("rank").asInt();
    int iterations = t.inputs().get("iters").asInt();
    int rows = base.get(0).size();
    int columns = base.get(0).get(0).size();
    Float32Vector p = factor(t.inputs().get("P0"));
    Float32Vector q = factor(t.inputs().get("Q0"));
    List<Float32Vector> memory = memory(base);
    int iteration = 0;
    for (JsonNode expected : t.outputs()) {
      int step = expected.get("step").asInt();
      for (int w = 0; w < base.size(); w++) {
        memory.get(w).axpy(1, gradient(base.get(w), step));
      }
      Float32Vector output = zeros(rows * columns);
      for (int i = 0; i < iterations; i++) {
        boolean left = iteration++ % 2 == 0;
        Float32Vector known = left ? p : q;
        Float32Vector sum = left ? q : p;
        PowerIteration.orthonormalize(known.address(), left ? rows : columns, rank);
        sum.fill(0);
        for (Float32Vector rest : memory) {
          Float32Vector own = zeros((int) sum.length());
          if (left) {
            PowerIteration.transposedTimes(
                rest.address(), rows, columns, known.address(), rank, own.address());
          } else {
            PowerIteration.times(
                rest.address(), rows, columns, known.address(), rank, own.address());
          }
          sum.axpy(1, own);
          rest.axpy(-1, product(left ? p : own, left ? own : q, rank, rows, columns));
        }
        output.axpy(1.0 / base.size(), product(p, q, rank, rows, columns));
      }
      compare(c, "step " + step + " output", expected.get("output"), output);
      for (int w = 0; w < base.size(); w++) {
        compare(c, "step " + step + " error " + w, expected.get("errors").get(w), memory.get(w));
      }
    }
    return List.of(c.done());
  }

  private static List<Float32Vector> memory(JsonNode base) {
    List<Float32Vector> memory = new ArrayList<>();
    base.forEach(worker -> memory.add(zeros(worker.size() * worker.get(0).size())));
    return memory;
  }

  private static Float32Vector product(
      Float32Vector p, Float32Vector q, int rank, int rows, int columns) {
    Float32Vector x = zeros(rows * columns);
    PowerIteration.product(p.address(), q.address(), rank, rows, columns, x.address());
    return x;
  }

  /** Both factors over a noisy channel, each with half of the power. */
  static List<Check> overTheAir(Trace t) {
    Compare c = new Compare(t.name(), FLOAT32);
    JsonNode g = t.inputs().get("G");
    int rows = g.size();
    int columns = g.get(0).size();
    for (int i = 0; i < t.outputs().size(); i++) {
      JsonNode expected = t.outputs().get(i);
      NoisyChannel channel = new NoisyChannel(t.inputs().get("P").get(i).asDouble() / 2);
      Float32Vector delta = matrix(g);
      Float32Vector q = zeros(columns);
      q.copyFrom(Trace.vector(t.inputs().get("q0")));
      Float32Vector p = zeros(rows);
      PowerIteration.times(delta.address(), rows, columns, q.address(), 1, p.address());
      PowerIteration.orthonormalize(p.address(), rows, 1);
      PowerIteration.transposedTimes(delta.address(), rows, columns, p.address(), 1, q.address());
      c.vector("q", expected.get("q"), q);
      Float32Vector left = received(channel, p, t.inputs().get("z_p"));
      Float32Vector right = received(channel, q, t.inputs().get("z_q"));
      c.vector("received p", expected.get("received_p"), left);
      c.vector("received q", expected.get("received_q"), right);
      compare(c, "output", expected.get("output"), product(left, right, 1, rows, columns));
      delta.axpy(-1, product(p, q, 1, rows, columns));
      compare(c, "memory", expected.get("error_memory"), delta);
    }
    return List.of(c.done());
  }

  private static Float32Vector received(NoisyChannel channel, Float32Vector x, JsonNode noise) {
    double[] sent = new double[(int) x.length()];
    Arrays.setAll(sent, x::get);
    double[] arrived = channel.receive(List.of(sent), i -> noise.get(i).asDouble());
    Float32Vector result = zeros(sent.length);
    result.copyFrom(Float64Vector.of(arrived));
    return result;
  }

  /** What the channel adds to a gradient, to one factor of rank 1, and to two. */
  static List<Check> noise(Trace t) {
    Compare c = t.compare();
    JsonNode in = t.inputs();
    int m = in.get("m").asInt();
    int n = in.get("n").asInt();
    double norm = in.get("normG").asDouble();
    int workers = in.get("K").asInt();
    double power = in.get("P").asDouble();
    double each = Math.pow(new NoisyChannel(power).deviation(norm, workers), 2);
    double half = Math.pow(new NoisyChannel(power / 2).deviation(1, workers), 2);
    c.number("whole", t.outputs().get("zsgd"), each * m * n);
    c.number("one factor", t.outputs().get("one_factor"), each * n);
    c.number(
        "two factors",
        t.outputs().get("two_factor"),
        norm * norm * ((1 + m * half) * (1 + n * half) - 1));
    return List.of(c.done());
  }
}
