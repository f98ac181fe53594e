package org.estafette.methods.transform;

import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Images;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.device.DeviceVector;
import org.estafette.methods.flow.Flow;
import org.estafette.methods.flow.FlowLayer;
import org.estafette.notice.Texts;

/**
 * Semantic perturbations with normalizing flows (Yüksel et al., arXiv 2108.07958). Each row x
 * becomes F⁻¹(F(x) + δ) with ‖δ‖ ≤ ε, and keeps its label. Images are clamped to the range of their
 * pixels.
 *
 * <p>A random δ is normal with the deviation ε, and projected. An adversarial one starts uniform in
 * ±ε, and takes projected steps up the loss of the class that the model predicts: the true label
 * would leak into the row.
 *
 * <p>Each adversarial step costs a pass through the model and the flow.
 */
public final class LatentPerturbation implements DataTransform {
  /**
   * How δ is chosen.
   *
   * @param epsilon the largest norm of δ
   * @param steps of the ascent; 0 for a random δ
   * @param rate the norm of one step
   */
  public record Plan(Ball ball, double epsilon, int steps, double rate) {
    public static Plan random(Ball ball, double epsilon) {
      return new Plan(ball, epsilon, 0, 0);
    }
  }

  /** Perturbs rows in float64; it knows neither models nor batches. */
  public static final class Search {
    private final FlowLayer.Pass flow;
    private final Plan plan;
    private double[][] latent = new double[0][];
    private double[][] gradient = new double[0][];

    /** A search for one thread. */
    public Search(Flow flow, Plan plan) {
      this.flow = flow.newPass();
      this.plan = plan;
    }

    /**
     * Replaces each row with its perturbed one.
     *
     * @param rows [B][D]
     * @param deltas [B][D]: where δ starts, before its projection; then where it has ended
     * @param loss is not used without steps
     */
    public void perturb(double[][] rows, double[][] deltas, InputLoss loss) {
      int width = rows[0].length;
      if (latent.length != rows.length) {
        latent = new double[rows.length][width];
        gradient = new double[rows.length][width];
      }
      for (int r = 0; r < rows.length; r++) {
        System.arraycopy(rows[r], 0, latent[r], 0, width);
        flow.encode(latent[r]);
        decode(latent[r], deltas[r], rows[r]);
      }
      for (int step = 0; step < plan.steps(); step++) {
        loss.gradient(rows, gradient);
        for (int r = 0; r < rows.length; r++) {
          flow.encode(rows[r], gradient[r]);
          plan.ball().ascend(deltas[r], gradient[r], plan.rate());
          decode(latent[r], deltas[r], rows[r]);
        }
      }
    }

    private void decode(double[] z, double[] delta, double[] into) {
      plan.ball().project(delta, plan.epsilon());
      for (int i = 0; i < z.length; i++) {
        into[i] = z[i] + delta[i];
      }
      flow.decode(into);
    }
  }

  private final Dataset data;
  private final Plan plan;
  private final Search search;
  private final HostRows host = new HostRows();
  private double[][] deltas = new double[0][];

  /**
   * @param data whose batches it gets
   * @throws IllegalArgumentException if the flow does not suit them
   */
  public LatentPerturbation(Dataset data, Flow flow, Plan plan) {
    int width = width(data);
    if (flow.width() != width) {
      throw new IllegalArgumentException(
          Texts.format(
              "a flow of %d features (expected %d, as the data has)", flow.width(), width));
    }
    this.data = data;
    this.plan = plan;
    this.search = new Search(flow, plan);
  }

  /**
   * The width of a flow for this data.
   *
   * @throws IllegalArgumentException if no flow can perturb it
   */
  public static int width(Dataset data) {
    return HostRows.width(data);
  }

  @Override
  public void check(Model model) {
    if (plan.steps() > 0) {
      HostRows.classifier(model);
    }
  }

  @Override
  public void apply(Batch batch, long key, Model model, DeviceVector parameters) {
    Batch.Rows rows = (Batch.Rows) batch;
    double[][] values = host.read(rows);
    draw(key, rows.size(), rows.width());
    if (plan.steps() == 0) {
      search.perturb(values, deltas, (_, _) -> {});
    } else {
      host.usePredictions(rows, model, parameters);
      search.perturb(values, deltas, host.loss(model, parameters));
    }
    host.write(rows);
    if (data instanceof Images images) {
      images.clamp(rows);
    }
  }

  private void draw(long key, int rows, int width) {
    if (deltas.length != rows) {
      deltas = new double[rows][width];
    }
    long counter = 0;
    for (double[] delta : deltas) {
      for (int i = 0; i < width; i++, counter++) {
        delta[i] =
            plan.epsilon()
                * (plan.steps() == 0
                    ? CounterRandom.gaussian(key, counter)
                    : 2 * CounterRandom.uniform(key, counter) - 1);
      }
    }
  }
}
