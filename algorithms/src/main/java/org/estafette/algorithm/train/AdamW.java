package org.estafette.algorithm.train;

import com.google.auto.service.AutoService;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.kernel.AdamStep;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Require;

/**
 * AdamW (Loshchilov and Hutter, 2019) with decoupled weight decay.
 *
 * @param beta1 β₁ in [0, 1)
 * @param beta2 β₂ in [0, 1)
 * @param epsilon ε > 0
 * @param weightDecay decoupled weight decay
 * @param decayMatricesOnly whether to decay only tensors with two or more dimensions
 */
public record AdamW(
    double beta1, double beta2, double epsilon, double weightDecay, boolean decayMatricesOnly)
    implements InnerOptimizer {
  public AdamW {
    InnerOptimizers.belowOne("beta1", beta1);
    InnerOptimizers.belowOne("beta2", beta2);
    InnerOptimizers.atLeastZero("weightDecay", weightDecay);
    Require.argument(epsilon > 0, "epsilon=%s (expected > 0)", epsilon);
  }

  /** β = (0.9, 0.999), ε = 1e-8, and weight decay on matrices only. */
  public static AdamW withDefaults(double weightDecay) {
    return new AdamW(0.9, 0.999, 1e-8, weightDecay, true);
  }

  @Override
  public int moments() {
    return 2;
  }

  @Override
  public StepScale stepScale() {
    return StepScale.NORMALIZED;
  }

  @Override
  public Step on(
      Device device, Layout layout, DeviceVector x, DeviceVector g, DeviceVector[] moments) {
    return on(device, runs(layout), x, g, moments);
  }

  /** Steps on these runs only. */
  Step on(Device device, List<Run> runs, DeviceVector x, DeviceVector g, DeviceVector[] moments) {
    double[] decays = runs.stream().mapToDouble(Run::decay).toArray();
    DeviceVector[] parameters = cut(runs, x);
    DeviceVector[] gradients = cut(runs, g);
    DeviceVector[] m = cut(runs, moments[0]);
    DeviceVector[] v = cut(runs, moments[1]);
    return (rate, step, scale) -> {
      for (int i = 0; i < decays.length; i++) {
        device.adamWStep(
            parameters[i],
            m[i],
            v[i],
            gradients[i],
            rate,
            beta1,
            beta2,
            epsilon,
            decays[i],
            step,
            scale);
      }
    };
  }

  @Override
  public Step inFloat64(Float64Vector x, Float64Vector g, List<FlatVector> moments) {
    return (rate, step, scale) ->
        x.adamStep(
            moments.get(0),
            moments.get(1),
            g,
            new AdamStep(rate, beta1, beta2, epsilon, weightDecay, step, scale));
  }

  /** Steps in float64 on these runs only. Allocates. */
  Step inFloat64(List<Run> runs, Float64Vector x, Float64Vector g, List<FlatVector> moments) {
    return (rate, step, scale) -> {
      for (Run run : runs) {
        FlatVector[] all = {x, moments.get(0), moments.get(1), g};
        Float64Vector[] part = new Float64Vector[all.length];
        for (int i = 0; i < all.length; i++) {
          part[i] = Float64Vector.zeros(run.to() - run.from());
          copy(all[i], run.from(), part[i], 0, part[i].length());
        }
        part[0].adamStep(
            part[1],
            part[2],
            part[3],
            new AdamStep(rate, beta1, beta2, epsilon, run.decay(), step, scale));
        for (int i = 0; i < 3; i++) {
          copy(part[i], 0, all[i], run.from(), part[i].length());
        }
      }
    };
  }

  private static void copy(FlatVector from, long first, FlatVector to, long at, long count) {
    for (long i = 0; i < count; i++) {
      to.set(at + i, from.get(first + i));
    }
  }

  /** Merges neighbouring tensors with the same weight decay into runs of the flat vector. */
  List<Run> runs(Layout layout) {
    if (!decayMatricesOnly || weightDecay == 0) {
      return List.of(new Run(0, layout.length(), weightDecay));
    }
    return runs(layout, t -> false);
  }

  /** The runs of all tensors except those matching {@code without}. */
  List<Run> runs(Layout layout, Predicate<TensorSpec> without) {
    List<Run> runs = new ArrayList<>();
    List<TensorSpec> tensors = layout.tensors();
    for (int i = 0; i < tensors.size(); i++) {
      TensorSpec t = tensors.get(i);
      if (without.test(t)) {
        continue;
      }
      long end = i + 1 < tensors.size() ? tensors.get(i + 1).offset() : layout.length();
      double decay = !decayMatricesOnly || t.shape().size() >= 2 ? weightDecay : 0;
      if (!runs.isEmpty() && runs.getLast().follows(t.offset(), decay)) {
        Run last = runs.removeLast();
        runs.add(new Run(last.from(), end, decay));
      } else {
        runs.add(new Run(t.offset(), end, decay));
      }
    }
    return runs;
  }

  record Run(long from, long to, double decay) {
    boolean follows(long offset, double sameDecay) {
      return to == offset && decay == sameDecay;
    }
  }

  static DeviceVector[] cut(List<Run> runs, DeviceVector vector) {
    return runs.stream()
        .map(run -> vector.slice(run.from(), run.to() - run.from()))
        .toArray(DeviceVector[]::new);
  }

  @AutoService(InnerOptimizerProvider.class)
  public static final class Provider implements InnerOptimizerProvider {
    public static final Option<Double> BETA1 =
        Option.number("beta1", 0.9, Range.below(0, 1), "Decay of the first moments.");
    public static final Option<Double> BETA2 =
        Option.number("beta2", 0.99, Range.below(0, 1), "Decay of the second moments.");
    public static final Option<Double> EPSILON =
        Option.number("epsilon", 1e-8, Range.above(0), "Added to the root of the second moments.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "adamw", "Adam with decoupled weight decay.", BETA1, BETA2, EPSILON, WEIGHT_DECAY);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {
      return of(options);
    }

    static AdamW of(OptionValues options) {
      return new AdamW(
          options.get(BETA1),
          options.get(BETA2),
          options.get(EPSILON),
          options.get(WEIGHT_DECAY),
          true);
    }
  }
}
