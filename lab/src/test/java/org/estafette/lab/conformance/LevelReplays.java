package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import org.estafette.lab.experiment.compression.Compressors;
import org.estafette.methods.codec.OrqLevels;

/** Levels to which one vector is rounded, and their errors. */
final class LevelReplays {
  private LevelReplays() {}

  static List<Check> all(Trace t) {
    Compare c = t.compare();
    double[] v = Trace.numbers(t.inputs().get("v"));
    double[] u = Trace.numbers(t.inputs().get("u"));
    t.outputs()
        .properties()
        .forEach(e -> {
          String name = e.getKey();
          JsonNode expected = e.getValue();
          if (name.startsWith("orq")) {
            orq(c, name, expected, v, u);
          } else if (name.equals("bingrad_pb")) {
            double b = BinGrad.symmetric(v);
            c.number(name, expected.get("b"), b);
            c.number(name + " error", expected.get("expected_mse"), randomError(v, -b, b));
          } else if (name.startsWith("bingrad_b")) {
            bins(c, name, expected, v);
          } else if (name.equals("scaled_sign_mse")) {
            double[] signs = v.clone();
            Compressors.scaledSign().compress(signs, 0);
            c.number(name, expected, error(v, x -> Math.signum(x) * Math.abs(signs[0])));
          } else {
            // Evenly spaced levels: three, or the number in the trace's name.
            int count =
                name.startsWith("terngrad") ? 3 : Integer.parseInt(name.replaceAll("\\D", ""));
            double max = Arrays.stream(v).map(Math::abs).max().orElseThrow();
            double[] levels = new double[count];
            Arrays.setAll(levels, i -> max * (2.0 * i / (count - 1) - 1));
            c.number(name, expected, randomError(v, levels));
          }
        });
    return List.of(c.done());
  }

  private static void bins(Compare c, String name, JsonNode expected, double[] v) {
    BinGrad bins = name.endsWith("lloyd") ? BinGrad.best(v) : BinGrad.atMean(v);
    c.number(name + " threshold", expected.get("threshold"), bins.threshold());
    c.number(name + " low", expected.get("lo"), bins.low());
    c.number(name + " high", expected.get("hi"), bins.high());
    c.number(name + " error", expected.get("mse"), error(v, bins::of));
    if (expected.has("q")) {
      c.vector(name, expected.get("q"), Arrays.stream(v).map(bins::of).toArray());
    }
  }

  private static void orq(Compare c, String name, JsonNode expected, double[] v, double[] u) {
    int count = expected.get("levels").size();
    OrqLevels fitted = new OrqLevels(count);
    fitted.fit(v.clone(), v.length);
    double[] levels = new double[count];
    Arrays.setAll(levels, fitted::level);
    c.vector(name + " levels", expected.get("levels"), levels);
    double[] rounded = new double[v.length];
    Arrays.setAll(rounded, i -> levels[fitted.round(v[i], u[i])]);
    c.vector(name, expected.get("q"), rounded);
    c.number(name + " error", expected.get("expected_mse"), randomError(v, levels));
  }

  private static double error(double[] v, DoubleUnaryOperator rounded) {
    return Arrays.stream(v)
        .map(x -> Math.pow(x - rounded.applyAsDouble(x), 2))
        .average()
        .orElseThrow();
  }

  /** The expected error of random rounding between levels, and of clipping outside of them. */
  private static double randomError(double[] v, double... levels) {
    return Arrays.stream(v)
        .map(x -> {
          double clipped = Math.clamp(x, levels[0], levels[levels.length - 1]);
          int below = 0;
          while (below < levels.length - 2 && levels[below + 1] <= clipped) {
            below++;
          }
          return (x - clipped) * (x - clipped)
              + (clipped - levels[below]) * (levels[below + 1] - clipped);
        })
        .average()
        .orElseThrow();
  }
}
