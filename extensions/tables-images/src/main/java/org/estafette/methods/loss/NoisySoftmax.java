package org.estafette.methods.loss;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.loss.Loss;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.loss.LossProvider;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.model.Classifier;
import org.estafette.algorithm.model.Logits;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/**
 * Noisy Softmax (Chen, Deng and Du, 2017). In training, the logit of the true class y is lowered by
 *
 * <pre>α·‖W_y‖·‖h‖·(1 − cos θ)·|ξ|,  ξ ~ N(0, 1)</pre>
 *
 * <p>where θ is the angle between the features h and the last layer's row W_y. The softmax thus
 * saturates later, and the noise fades as θ closes. No gradient flows through the noise, and a bias
 * of the last layer has no part in it.
 */
public final class NoisySoftmax extends LossModel {
  private final Classifier classifier;
  private final Device device;
  private final double alpha;
  private final Draws draws;
  private final float[] weights;
  private final float[] features;
  private final float[] logits;
  private final Classifier.Head head = this::backward;
  private final Classifier.Reader reader = this::addLoss;
  private Batch.Rows rows = Batch.Rows.of(0, 0);
  private int shard;
  private long step;
  private double sum;

  @FunctionalInterface
  public interface Draws {
    /** The number for a row of the batch that a shard has at that step. */
    double at(int shard, long step, int row);
  }

  /**
   * @param model closed with this one
   */
  public NoisySoftmax(Classifier model, Device device, double alpha, Draws draws) {
    super(model);
    this.classifier = model;
    this.device = device;
    this.alpha = alpha;
    this.draws = draws;
    this.weights = new float[model.classes() * model.featureWidth()];
    this.features = new float[model.maxRows() * model.featureWidth()];
    this.logits = new float[model.maxRows() * model.classes()];
  }

  /** The loss of a run, whose noise follows from the seed and the batch's place in the data. */
  public static Loss of(double alpha, long seed) {
    long key = CounterRandom.key(CounterRandom.key("noisy softmax"), seed);
    Draws draws =
        (shard, step, row) -> CounterRandom.gaussian(CounterRandom.key(key, shard, step), row);
    return new ClassifierLoss((model, device) -> new NoisySoftmax(model, device, alpha, draws));
  }

  /**
   * By how much the true logit is lowered; never below 0.
   *
   * @param norms ‖W_y‖·‖h‖
   * @param product W_y·h
   */
  public static double noise(double alpha, double norms, double product, double xi) {
    return alpha * Math.max(0, norms - product) * Math.abs(xi);
  }

  @Override
  public void beginBatch(int shard, long step) {
    this.shard = shard;
    this.step = step;
  }

  @Override
  public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    begin(batch, parameters);
    device.fill(gradient, 0);
    double loss = classifier.addGradient(rows, parameters, gradient, head) / rows.size();
    classifier.addPenaltyGradient(parameters, gradient);
    return loss + classifier.penalty(parameters);
  }

  @Override
  public double loss(Batch batch, DeviceVector parameters) {
    begin(batch, parameters);
    sum = 0;
    classifier.read(rows, parameters, reader);
    return sum / rows.size() + classifier.penalty(parameters);
  }

  private void begin(Batch batch, DeviceVector parameters) {
    rows = (Batch.Rows) batch;
    classifier.classWeights(parameters, weights);
  }

  private double backward(int from, int count, DeviceVector h, DeviceVector z, DeviceVector y) {
    addNoise(from, count, h, z);
    device.upload(logits, 0, count * classifier.classes(), z);
    return device.crossEntropyBackward(z, y, count, classifier.classes(), 1f / rows.size());
  }

  private void addLoss(int from, int count, DeviceVector h, DeviceVector z) {
    addNoise(from, count, h, z);
    int classes = classifier.classes();
    for (int r = 0; r < count; r++) {
      sum += Logits.crossEntropy(logits, r * classes, classes, rows.labels()[from + r]);
    }
  }

  /** Leaves the noisy logits of these rows in {@link #logits}. */
  private void addNoise(int from, int count, DeviceVector h, DeviceVector z) {
    int width = classifier.featureWidth();
    int classes = classifier.classes();
    device.download(h, features, count * width);
    device.download(z, logits, count * classes);
    for (int r = 0; r < count; r++) {
      int label = rows.labels()[from + r];
      double ww = 0;
      double hh = 0;
      double wh = 0;
      for (int i = 0; i < width; i++) {
        double weight = weights[label * width + i];
        double feature = features[r * width + i];
        ww += weight * weight;
        hh += feature * feature;
        wh += weight * feature;
      }
      double xi = draws.at(shard, step, from + r);
      logits[r * classes + label] -= (float) noise(alpha, Math.sqrt(ww * hh), wh, xi);
    }
  }

  @AutoService(LossProvider.class)
  public static final class Provider implements LossProvider {
    private static final Option<Double> ALPHA =
        Option.number(
            "noisy-softmax.alpha", 0.3, Range.atLeast(0), "Strength of the noise; 0 for none.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "noisy-softmax", "Noise on the true class's logit, against overfitting.", ALPHA);
    }

    @Override
    public Loss create(Request request) {
      return of(request.options().get(ALPHA), request.seed());
    }
  }
}
