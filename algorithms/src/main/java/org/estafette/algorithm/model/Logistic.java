package org.estafette.algorithm.model;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.notice.Require;

/**
 * Binary logistic regression with an L2 penalty, without an intercept (add a constant feature for
 * one):
 *
 * <pre>f(w) = mean log(1 + exp(−y·xᵀw)) + ½·ridge·‖w‖²,   y = +1 for class 1, −1 for class 0</pre>
 */
public final class Logistic implements Classifier, InputGradients {
  private final Device device;
  private final int features;
  private final int batch;
  private final double ridge;
  private final Layout layout;
  private final ModelWorkspace<Activations> workspace;
  private final AccuracyCounter accuracy;

  /**
   * Allocates nothing on the device.
   *
   * @param features elements of a row
   * @param ridge weight of ½‖w‖²
   * @param batch maximum rows per batch
   * @throws IllegalArgumentException if one of them is too small
   */
  public Logistic(Device device, int features, double ridge, int batch) {
    Require.argument(
        features >= 1 && ridge >= 0 && batch >= 1,
        "features=%d, ridge=%s, batch=%d (expected >= 1, >= 0, >= 1)",
        features,
        ridge,
        batch);
    this.device = device;
    this.features = features;
    this.batch = batch;
    this.ridge = ridge;
    this.layout = Layout.of("weight", features);
    Layout slices =
        Layout.builder()
            .add("rows", batch, features)
            .add("targets", batch)
            .add("scores", batch)
            .add("logits", batch, 2)
            .add("pick", 2)
            .build();
    this.workspace =
        new ModelWorkspace<>(
            device,
            "logistic regression of " + batch + " rows",
            slices.length(),
            memory -> new Activations(device, memory, slices));
    this.accuracy = new AccuracyCounter(batch, 2);
  }

  @Override
  public Layout layout() {
    return layout;
  }

  /** Zero, whatever the seed. */
  @Override
  public void initialize(Float32Vector parameters, long seed) {
    parameters.fill(0);
  }

  @Override
  public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    Batch.Rows given = check(batch);
    Activations a = workspace.get();
    int n = given.size();
    forward(given, parameters, a);
    double loss = device.crossEntropyBackward(a.logits, a.targets, n, 2, 1f / n) / n;
    device.fill(gradient, 0);
    device.multiply(false, true, n, 1, 2, a.logits, a.pick, false, a.scores);
    device.multiply(true, false, features, 1, n, a.rows, a.scores, false, gradient);
    addPenaltyGradient(parameters, gradient);
    return loss + penalty(parameters);
  }

  @Override
  public boolean acceptsSmallerBatches() {
    return true;
  }

  @Override
  public double loss(Batch batch, DeviceVector parameters) {
    return score(batch, parameters).loss();
  }

  @Override
  public Score score(Batch batch, DeviceVector parameters) {
    Batch.Rows given = check(batch);
    Activations a = workspace.get();
    forward(given, parameters, a);
    int n = given.size();
    int correct = accuracy.count(device, a.logits, given.labels(), 0, n, 2);
    double loss = device.crossEntropy(a.logits, a.targets, n, 2) / n + penalty(parameters);
    return new Score(loss, (double) correct / n);
  }

  /** Logits (0, xᵀw): their softmax cross-entropy is the logistic loss. */
  private void forward(Batch.Rows given, DeviceVector parameters, Activations a) {
    int n = given.size();
    device.upload(given.features(), 0, n * features, a.rows);
    device.upload(given.labels(), 0, n, a.targets);
    device.multiply(false, false, n, 1, features, a.rows, parameters, false, a.scores);
    device.multiply(false, false, n, 2, 1, a.scores, a.pick, false, a.logits);
  }

  @Override
  public int classes() {
    return 2;
  }

  @Override
  public int featureWidth() {
    return features;
  }

  @Override
  public int maxRows() {
    return batch;
  }

  /** (−w/2, w/2): these give the same probabilities as (0, w), and treat both classes alike. */
  @Override
  public void classWeights(DeviceVector parameters, float[] into) {
    device.download(parameters, into, features);
    for (int i = 0; i < features; i++) {
      into[features + i] = into[i] / 2;
      into[i] /= -2;
    }
  }

  @Override
  public void read(Batch.Rows batch, DeviceVector parameters, Reader reader) {
    Activations a = workspace.get();
    forward(check(batch), parameters, a);
    reader.read(0, batch.size(), a.rows, a.logits);
  }

  @Override
  public double addGradient(
      Batch.Rows batch, DeviceVector parameters, DeviceVector gradient, Head head) {
    Activations a = workspace.get();
    int n = batch.size();
    forward(check(batch), parameters, a);
    double loss = head.backward(0, n, a.rows, a.logits, a.targets);
    device.multiply(false, true, n, 1, 2, a.logits, a.pick, false, a.scores);
    device.multiply(true, false, features, 1, n, a.rows, a.scores, true, gradient);
    return loss;
  }

  @Override
  public double penalty(DeviceVector parameters) {
    return 0.5 * ridge * device.squaredNorm(parameters);
  }

  @Override
  public void addPenaltyGradient(DeviceVector parameters, DeviceVector gradient) {
    device.axpy((float) ridge, parameters, gradient);
  }

  private Batch.Rows check(Batch given) {
    return RowsCheck.check(given, batch, features, 2);
  }

  @Override
  public void inputGradient(Batch.Rows rows, DeviceVector parameters, float[] into) {
    Activations a = workspace.get();
    int n = rows.size();
    forward(check(rows), parameters, a);
    device.crossEntropyBackward(a.logits, a.targets, n, 2, 1);
    device.multiply(false, true, n, 1, 2, a.logits, a.pick, false, a.scores);
    device.multiply(false, false, n, features, 1, a.scores, parameters, false, a.rows);
    device.download(a.rows, into, n * features);
  }

  @Override
  public void predict(Batch.Rows rows, DeviceVector parameters, int[] into) {
    Activations a = workspace.get();
    forward(check(rows), parameters, a);
    accuracy.predict(device, a.logits, into, 0, rows.size(), 2);
  }

  @Override
  public ModelMemory memory() {
    return workspace;
  }

  @Override
  public void close() {
    workspace.close();
  }

  private static final class Activations {
    final DeviceVector rows;
    final DeviceVector targets;
    final DeviceVector scores;
    final DeviceVector logits;

    /** (0, 1): turns a score into the logits of two classes. */
    final DeviceVector pick;

    Activations(Device device, DeviceVector memory, Layout slices) {
      rows = memory.slice(slices.get("rows"));
      targets = memory.slice(slices.get("targets"));
      scores = memory.slice(slices.get("scores"));
      logits = memory.slice(slices.get("logits"));
      pick = memory.slice(slices.get("pick"));
      device.upload(new float[] {0, 1}, 0, 2, pick);
    }
  }

  @AutoService(ModelProvider.class)
  public static final class Provider implements ModelProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("logistic", "Logistic regression, two classes.");
    }

    @Override
    public Model create(Request request) {
      return new Logistic(request.device(), request.width(), 0, request.batch());
    }
  }
}
