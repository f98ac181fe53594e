package org.estafette.algorithm.train;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.HiddenWeights;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/**
 * Muon (Jordan et al., 2024): steps of hidden matrices along their orthogonalised momentum, and
 * AdamW for all other tensors. The layout says which tensors are {@link Layout#hidden hidden}.
 *
 * <pre>m ← momentum·m + g;  u = nesterov ? g + momentum·m : m
 * x ← (1 − rate·weightDecay)·x − rate·scale·NewtonSchulz(u)</pre>
 *
 * <p>Orthogonalising takes almost as long as the gradient of a small batch. The tensors therefore
 * take turns: each collects momentum at every step, but moves only at every n-th, n times as far.
 *
 * @param momentum in [0, 1)
 * @param nesterov whether to look ahead by one step of the momentum
 * @param form the Newton–Schulz iterations
 * @param scale length of the step
 * @param weightDecay decoupled weight decay of the hidden matrices
 * @param period n, at least 1
 * @param others for the other tensors
 */
public record Muon(
    double momentum,
    boolean nesterov,
    NewtonSchulz form,
    Scale scale,
    double weightDecay,
    int period,
    AdamW others)
    implements InnerOptimizer {
  /** Factor on an orthogonalised matrix. */
  @FunctionalInterface
  public interface Scale {
    /**
     * 0.2·√max(rows, columns): elements of 0.2 on average (root mean square), about as large as
     * those of AdamW's steps, so that both can use the same learning rate and weight decay (Liu et
     * al., arXiv 2502.16982).
     */
    Scale AS_ADAMW = (rows, columns) -> 0.2 * Math.sqrt(Math.max(rows, columns));

    /** The factor for a matrix of this shape. */
    double of(int rows, int columns);
  }

  public Muon {
    InnerOptimizers.belowOne("momentum", momentum);
    InnerOptimizers.atLeastZero("weightDecay", weightDecay);
    InnerOptimizers.aboveZero("period", period);
  }

  @Override
  public int moments() {
    return others.moments();
  }

  @Override
  public StepScale stepScale() {
    return StepScale.NORMALIZED;
  }

  private static List<HiddenMatrix> matrices(Layout layout) {
    return layout.hidden().stream().flatMap(h -> HiddenMatrix.of(h).stream()).toList();
  }

  private static Set<TensorSpec> tensors(Layout layout) {
    return layout.hidden().stream().map(HiddenWeights::tensor).collect(Collectors.toSet());
  }

  /** Whether the hidden tensor with this index is updated at this step. */
  private boolean moves(int index, long step) {
    return (step + index) % period == 0;
  }

  @Override
  public long workspace(Layout layout) {
    return Orthogonalizer.workspace(matrices(layout));
  }

  /**
   * Unsupported: Muon needs a workspace.
   *
   * @throws UnsupportedOperationException always
   */
  @Override
  public Step on(
      Device device, Layout layout, DeviceVector x, DeviceVector g, DeviceVector[] moments) {
    throw new UnsupportedOperationException(
        "Muon without a workspace (expected a call to on() with workspace(layout) elements)");
  }

  @Override
  public Step on(
      Device device,
      Layout layout,
      DeviceVector x,
      DeviceVector g,
      DeviceVector[] moments,
      DeviceVector work,
      Losses losses) {
    Step rest = others.on(device, others.runs(layout, tensors(layout)::contains), x, g, moments);
    Orthogonalizer orthogonalizer = new Orthogonalizer(device, form, matrices(layout), work);
    Hidden[] hidden =
        layout.hidden().stream()
            .map(h -> new Hidden(device, orthogonalizer, h, x, g, moments[0]))
            .toArray(Hidden[]::new);
    return (rate, step, gradientScale) -> {
      rest.apply(rate, step, gradientScale);
      for (int i = 0; i < hidden.length; i++) {
        hidden[i].collect((float) gradientScale);
        if (moves(layout.hiddenBefore() + i, step)) {
          hidden[i].move(rate, (float) gradientScale);
        }
      }
    };
  }

  /** A hidden tensor on a device. */
  private final class Hidden {
    private final Device device;
    private final DeviceVector x;
    private final DeviceVector g;
    private final DeviceVector m;
    private final Runnable[] matrices;

    Hidden(
        Device device,
        Orthogonalizer orthogonalizer,
        HiddenWeights weights,
        DeviceVector x,
        DeviceVector g,
        DeviceVector m) {
      this.device = device;
      this.x = x.slice(weights.tensor());
      this.g = g.slice(weights.tensor());
      this.m = m.slice(weights.tensor());
      this.matrices =
          HiddenMatrix.of(weights).stream()
              .map(w ->
                  orthogonalizer.prepare(w, nesterov ? g : m, g, scale.of(w.rows(), w.columns())))
              .toArray(Runnable[]::new);
    }

    void collect(float gradientScale) {
      device.scale(m, (float) momentum);
      device.axpy(gradientScale, g, m);
    }

    void move(double rate, float gradientScale) {
      if (nesterov) {
        device.scale(g, gradientScale);
        device.axpy((float) momentum, m, g);
      }
      for (Runnable matrix : matrices) {
        matrix.run();
      }
      device.sgdStep(x, g, period * rate, weightDecay, 1);
    }
  }

  /** Without a layout there are no matrices, and all elements take AdamW's steps. */
  @Override
  public Step inFloat64(Float64Vector x, Float64Vector g, List<FlatVector> moments) {
    return others.inFloat64(x, g, moments);
  }

  @Override
  public Step inFloat64(Layout layout, Float64Vector x, Float64Vector g, List<FlatVector> moments) {
    Step rest = others.inFloat64(others.runs(layout, tensors(layout)::contains), x, g, moments);
    return (rate, step, gradientScale) -> {
      rest.apply(rate, step, gradientScale);
      for (int i = 0; i < layout.hidden().size(); i++) {
        double length = moves(layout.hiddenBefore() + i, step) ? period * rate : 0;
        for (HiddenMatrix matrix : HiddenMatrix.of(layout.hidden().get(i))) {
          stepInFloat64(matrix, x, g, moments.getFirst(), length, gradientScale);
        }
      }
    };
  }

  private void stepInFloat64(
      HiddenMatrix matrix,
      Float64Vector x,
      Float64Vector g,
      FlatVector m,
      double rate,
      double gradientScale) {
    double[] u = new double[matrix.size()];
    for (int i = 0; i < u.length; i++) {
      long at = matrix.element(i);
      double scaled = gradientScale * g.get(at);
      double next = momentum * m.get(at) + scaled;
      m.set(at, next);
      u[i] = nesterov ? scaled + momentum * next : next;
    }
    double[] direction = form.apply(u, matrix.rows(), matrix.columns());
    double length = rate * scale.of(matrix.rows(), matrix.columns());
    for (int i = 0; i < u.length; i++) {
      long at = matrix.element(i);
      x.set(at, (1 - rate * weightDecay) * x.get(at) - length * direction[i]);
    }
  }

  @AutoService(InnerOptimizerProvider.class)
  public static final class Provider implements InnerOptimizerProvider {
    private static final Option<Integer> ITERATIONS =
        Option.integer(
            "iterations",
            5,
            Range.within(1, NewtonSchulz.MAX_ITERATIONS),
            "Newton–Schulz iterations: fewer leave small singular values small.");

    /** Steps in which each matrix moves once. */
    public static final Option<Integer> PERIOD =
        Option.integer(
            "period",
            5,
            Range.within(1, 100),
            "Hidden matrices take turns: each moves every N steps, N times as far.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "muon",
          "Orthogonalised momentum for hidden matrices, AdamW for the rest.",
          Momentum.DECAY,
          ITERATIONS,
          PERIOD,
          AdamW.Provider.BETA1,
          AdamW.Provider.BETA2,
          AdamW.Provider.EPSILON,
          WEIGHT_DECAY);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {

      return new Muon(
          options.get(Momentum.DECAY),
          false,
          NewtonSchulz.standard(options.get(ITERATIONS)),
          Scale.AS_ADAMW,
          options.get(WEIGHT_DECAY),
          options.get(PERIOD),
          AdamW.Provider.of(options));
    }
  }
}
