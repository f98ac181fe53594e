package org.estafette.methods.transform;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.algorithm.train.DataTransformProvider;
import org.estafette.device.DeviceVector;

/**
 * Wasserstein distributionally robust federated learning (Le et al., arXiv 2206.01432). Each row x
 * is replaced by the worst one near it, with its label unchanged:
 *
 * <pre>x* = argmax loss(x') − (γ/2)·‖x' − x‖²</pre>
 *
 * The gradient of the loss at x* is that of the maximum. x* is found by gradient ascent from x.
 *
 * <p>The search uses its last row even if it has not converged. Its step size is at most 1/γ,
 * because a larger step overshoots.
 */
public final class Wafl implements DataTransform {
  /** The authors' bound on the gradient of the batch's mean, below which the ascent stops. */
  public static final double TOLERANCE = 1e-4;

  private final double gamma;
  private final double rate;
  private final int steps;
  private final double tolerance;
  private final HostRows host = new HostRows();
  private double[][] start = new double[0][];
  private double[][] gradient = new double[0][];

  /**
   * @param gamma the price of moving a row, γ
   * @param rate of the ascent; at most 1/γ is used, as a larger step overshoots the penalty's
   *     minimum
   * @param steps the most steps of the ascent
   */
  public Wafl(double gamma, double rate, int steps, double tolerance) {
    this.gamma = gamma;
    this.rate = Math.min(rate, 1 / gamma);
    this.steps = steps;
    this.tolerance = tolerance;
  }

  @Override
  public void check(Model model) {
    HostRows.classifier(model);
  }

  @Override
  public void apply(Batch batch, long key, Model model, DeviceVector parameters) {
    Batch.Rows rows = (Batch.Rows) batch;
    ascend(host.read(rows), host.loss(model, parameters));
    host.write(rows);
  }

  /** Replaces each of the rows, [B][D], with its x*. */
  public void ascend(double[][] rows, InputLoss loss) {
    int width = rows[0].length;
    if (start.length != rows.length) {
      start = new double[rows.length][width];
      gradient = new double[rows.length][width];
    }
    for (int r = 0; r < rows.length; r++) {
      System.arraycopy(rows[r], 0, start[r], 0, width);
    }
    for (int step = 0; step < steps; step++) {
      loss.gradient(rows, gradient);
      double squares = 0;
      for (int r = 0; r < rows.length; r++) {
        for (int i = 0; i < width; i++) {
          double slope = gradient[r][i] - gamma * (rows[r][i] - start[r][i]);
          rows[r][i] += rate * slope;
          squares += slope * slope;
        }
      }
      if (Math.sqrt(squares) < tolerance * rows.length) {
        return;
      }
    }
  }

  @AutoService(DataTransformProvider.class)
  public static final class Provider implements DataTransformProvider {
    private static final Option<Double> GAMMA =
        Option.number(
            "wafl.gamma",
            0.5,
            Range.above(0),
            "Price of moving a row; a lower one moves it further.");
    private static final Option<Integer> STEPS =
        Option.integer(
            "wafl.steps", 10, Range.within(1, 1000), "Most steps of the search for a batch.");
    private static final Option<Double> RATE =
        Option.number(
            "wafl.rate",
            10.0,
            Range.above(0),
            "Step size of that search; at most 1/gamma is used.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "wafl", "Replaces rows or images with the worst ones nearby.", GAMMA, STEPS, RATE);
    }

    @Override
    public DataTransform create(Dataset data, OptionValues options) {
      HostRows.width(data);
      return new Wafl(options.get(GAMMA), options.get(RATE), options.get(STEPS), TOLERANCE);
    }
  }
}
