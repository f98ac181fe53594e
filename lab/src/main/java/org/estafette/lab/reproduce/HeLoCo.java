package org.estafette.lab.reproduce;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.OuterProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;

/**
 * The outer step of HeLoCo (arXiv 2606.00271), as a baseline. It turns each tensor of a push
 * towards the momentum m, and takes the step m ← μm + (1 − μ)g, x ← x − η(g + μm). Workers get the
 * look-ahead x − ημm, so that is what the server holds.
 */
public final class HeLoCo implements OuterProvider {
  /** The option with the index of each tensor's first element. */
  static final String STARTS = "starts";

  private static final double AGREEING = 0.2;
  private static final double TINY = 1e-8;

  static String starts(Layout layout) {
    return layout.tensors().stream()
        .map(t -> Long.toString(t.offset()))
        .collect(Collectors.joining(" "));
  }

  @Override
  public OuterOptimizer create(Request request) {
    return new Optimizer(request);
  }

  /** The corrected push is {@code ofPush} times the push plus {@code ofMomentum} times m. */
  record Correction(double ofPush, double ofMomentum) {
    static Correction of(double pushNorm, double momentumNorm, double dot) {
      double cosine = dot / (pushNorm * momentumNorm);
      if (pushNorm < TINY || momentumNorm < TINY || cosine >= AGREEING) {
        return new Correction(1, 0);
      }
      double confidence = pushNorm / (pushNorm + 3 * momentumNorm);
      double ratio = pushNorm / momentumNorm;
      if (cosine < 0) {
        return new Correction(1, -Math.min(-0.5 * cosine * confidence, 0.5) * cosine * ratio);
      }
      double turn = Math.min((1 - cosine) * confidence, 1);
      double length =
          Math.sqrt((1 - turn) * (1 - turn) + turn * turn + 2 * turn * (1 - turn) * cosine);
      return new Correction((1 - turn) / length, turn * ratio / length);
    }
  }

  private static final class Optimizer implements OuterOptimizer {
    private final Request request;
    private final FlatVector momentum;
    private final long[] bounds;
    private long counter;

    Optimizer(Request request) {
      this.request = request;
      this.momentum = request.precision().zeros(request.length());
      LongStream starts =
          Arrays.stream(request.options().getOrDefault(STARTS, "0").split(" ", -1))
              .mapToLong(Long::parseLong);
      this.bounds = LongStream.concat(starts, LongStream.of(request.length())).toArray();
    }

    @Override
    public void apply(FlatVector parameters, FlatVector[] pushes, double[] weights, int count) {
      for (int j = 0; j < count; j++, counter++) {
        for (int t = 0; t + 1 < bounds.length; t++) {
          step(parameters, pushes[j], weights[j], bounds[t], bounds[t + 1]);
        }
      }
    }

    private void step(FlatVector x, FlatVector push, double weight, long from, long to) {
      double pushSquares = 0;
      double momentumSquares = 0;
      double dot = 0;
      for (long i = from; i < to; i++) {
        pushSquares += push.get(i) * push.get(i);
        momentumSquares += momentum.get(i) * momentum.get(i);
        dot += push.get(i) * momentum.get(i);
      }
      Correction c = Correction.of(Math.sqrt(pushSquares), Math.sqrt(momentumSquares), dot);
      double mu = request.momentum();
      for (long i = from; i < to; i++) {
        double before = momentum.get(i);
        double g = weight * (c.ofPush() * push.get(i) + c.ofMomentum() * before);
        double after = mu * before + (1 - mu) * g;
        momentum.set(i, after);
        x.set(i, x.get(i) - request.rate() * (g + mu * after + mu * (after - before)));
      }
    }

    @Override
    public long counter() {
      return counter;
    }

    @Override
    public SequencedMap<String, FlatVector> vectors() {
      return new LinkedHashMap<>(Map.of("momentum", momentum));
    }

    @Override
    public void restoreCounter(long saved) {
      counter = saved;
    }

    @Override
    public int period() {
      return 1;
    }

    @Override
    public double displacement(double weight) {
      return Double.NaN;
    }
  }
}
