package org.estafette.algorithm.model;

import com.google.auto.service.AutoService;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apiguardian.api.API;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.KnownClasses;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * A multi-layer perceptron with softmax cross-entropy: x ← activation(x·Wᵀ + b) for each hidden
 * layer, logits = x·Wᵀ + b. Without hidden layers it is multinomial logistic regression.
 */
@API(status = API.Status.STABLE)
public final class Mlp implements Model, Classifier, InputGradients {
  private final Device device;
  private final MlpConfig config;
  private final Layout layout;
  private final int batch;
  private final int[] widths;
  private final ModelWorkspace<Activations> workspace;
  private final AccuracyCounter accuracy;
  private @Nullable Tensors parameters;
  private @Nullable Tensors gradient;
  private @Nullable LayerTargets targets;

  /**
   * Allocates nothing on the device.
   *
   * @param batch maximum rows per batch
   * @throws IllegalArgumentException if the batch is below 1
   */
  public Mlp(Device device, MlpConfig config, int batch) {
    Require.argument(batch >= 1, "batch=%s (expected >= 1)", batch);
    this.device = device;
    this.config = config;
    this.layout = config.layout();
    this.batch = batch;
    this.widths = config.widths().stream().mapToInt(Integer::intValue).toArray();
    this.workspace =
        new ModelWorkspace<>(
            device,
            "activations of " + config + " for " + batch + " rows",
            SliceAllocator.elements(Activations::new),
            memory -> new Activations(new SliceAllocator(memory)));
    this.accuracy = new AccuracyCounter(batch, widths[widths.length - 1]);
  }

  /** The architecture. */
  public MlpConfig config() {
    return config;
  }

  /** A new perceptron of another architecture, with the device and the batch of this one. */
  public Mlp with(MlpConfig other) {
    return new Mlp(device, other, batch);
  }

  @Override
  public Layout layout() {
    return layout;
  }

  @Override
  public void initialize(Float32Vector parameters, long seed) {
    parameters.fill(0);
    for (int l = 0; l < config.layers(); l++) {
      double deviation = config.initialization().deviation(widths[l], widths[l + 1]);
      String layer = "layers." + l;
      if (config.initialization() == MlpConfig.Initialization.TORCH) {
        double bound = deviation * Math.sqrt(3);
        InitialValues.uniform(parameters, layout, layer + ".weight", bound, seed);
        InitialValues.uniform(parameters, layout, layer + ".bias", bound, seed);
      } else {
        InitialValues.normal(parameters, layout, layer + ".weight", deviation, seed);
      }
    }
  }

  @Override
  public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    Batch.Rows rows = check(batch);
    Activations a = workspace.get();
    Tensors p = parameters(parameters);
    Tensors g = gradient(gradient);
    device.fill(gradient, 0);
    int last = widths.length - 1;
    int n = rows.size();
    forward(rows, p, a);
    double loss =
        device.crossEntropyBackward(a.outputs[last], a.targets, n, widths[last], 1f / n) / n;
    backward(n, p, g, a, null);
    return loss;
  }

  /** Starts from the gradient of the logits, which has overwritten them. */
  private void backward(int n, Tensors p, Tensors g, Activations a, @Nullable Head head) {
    int last = widths.length - 1;
    DeviceVector d = a.outputs[last];
    for (int l = last - 1; l >= 0; l--) {
      addLayerGradient(d, g, a, l, n);
      if (l > 0) {
        DeviceVector below = a.gradients[l];
        device.multiply(false, false, n, widths[l], widths[l + 1], d, p.weights[l], false, below);
        if (head != null && l == last - 1) {
          head.addFeatureGradient(0, n, below);
        }
        activationBackward(below, a, l, n);
        d = below;
      }
    }
  }

  /** Adds to the gradients of layer l, from that of its output. */
  private void addLayerGradient(DeviceVector d, Tensors g, Activations a, int l, int n) {
    device.biasGradient(g.biases[l], d, n, widths[l + 1]);
    device.multiply(true, false, widths[l + 1], widths[l], n, d, a.outputs[l], true, g.weights[l]);
  }

  /** Takes the gradient of the input of layer l back through its activation. */
  private void activationBackward(DeviceVector d, Activations a, int l, int n) {
    switch (config.activation()) {
      case RELU -> device.reluBackward(d, a.outputs[l], (long) n * widths[l]);
      case TANH -> device.tanhBackward(d, a.outputs[l], (long) n * widths[l]);
    }
  }

  @Override
  public boolean trainsWithoutBackwardPass() {
    return true;
  }

  @Override
  public double forwardGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    Batch.Rows rows = check(batch);
    Activations a = workspace.get();
    Tensors p = parameters(parameters);
    Tensors g = gradient(gradient);
    if (targets == null) {
      targets = new LayerTargets(widths, this.batch, config.activation());
    }
    device.fill(gradient, 0);
    int last = widths.length - 1;
    int n = rows.size();
    forward(rows, p, a);
    double loss =
        device.crossEntropyBackward(a.outputs[last], a.targets, n, widths[last], 1f / n) / n;
    for (int l = last - 1; l >= 0; l--) {
      DeviceVector d = a.outputs[last];
      if (l + 1 < last) {
        d = a.gradients[l + 1].slice(0, (long) n * widths[l + 1]);
        device.upload(targets.of(l + 1, rows), 0, n * widths[l + 1], d);
        device.subtract(d, a.outputs[l + 1], d);
        device.scale(d, 1f / n);
        activationBackward(d, a, l + 1, n);
      }
      addLayerGradient(d, g, a, l, n);
    }
    return loss;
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
    Batch.Rows rows = check(batch);
    Activations a = workspace.get();
    forward(rows, parameters(parameters), a);
    int last = widths.length - 1;
    int n = rows.size();
    int correct = accuracy.count(device, a.outputs[last], rows.labels(), 0, n, widths[last]);
    double loss = device.crossEntropy(a.outputs[last], a.targets, n, widths[last]);
    return new Score(loss / n, (double) correct / n);
  }

  private void forward(Batch.Rows rows, Tensors p, Activations a) {
    int n = rows.size();
    device.upload(rows.features(), 0, n * widths[0], a.outputs[0]);
    device.upload(rows.labels(), 0, n, a.targets);
    for (int l = 0; l < config.layers(); l++) {
      DeviceVector out = a.outputs[l + 1];
      device.multiply(
          false, true, n, widths[l + 1], widths[l], a.outputs[l], p.weights[l], false, out);
      if (l + 1 == config.layers()) {
        device.addBias(out, p.biases[l], n, widths[l + 1]);
      } else {
        switch (config.activation()) {
          case RELU -> device.biasRelu(out, p.biases[l], n, widths[l + 1]);
          case TANH -> device.biasTanh(out, p.biases[l], n, widths[l + 1]);
        }
      }
    }
  }

  @Override
  public int classes() {
    return widths[widths.length - 1];
  }

  @Override
  public int featureWidth() {
    return widths[widths.length - 2];
  }

  @Override
  public int maxRows() {
    return batch;
  }

  @Override
  public void classWeights(DeviceVector parameters, float[] into) {
    DeviceVector weights = parameters(parameters).weights[config.layers() - 1];
    device.download(weights, into, classes() * featureWidth());
  }

  @Override
  public void read(Batch.Rows batch, DeviceVector parameters, Reader reader) {
    Activations a = workspace.get();
    forward(check(batch), parameters(parameters), a);
    reader.read(0, batch.size(), a.outputs[widths.length - 2], a.outputs[widths.length - 1]);
  }

  @Override
  public double addGradient(
      Batch.Rows batch, DeviceVector parameters, DeviceVector gradient, Head head) {
    Activations a = workspace.get();
    Tensors p = parameters(parameters);
    int last = widths.length - 1;
    forward(check(batch), p, a);
    double loss = head.backward(0, batch.size(), a.outputs[last - 1], a.outputs[last], a.targets);
    backward(batch.size(), p, gradient(gradient), a, head);
    return loss;
  }

  private Batch.Rows check(Batch given) {
    return RowsCheck.check(given, batch, widths[0], widths[widths.length - 1]);
  }

  private Tensors parameters(DeviceVector source) {
    if (parameters == null || !parameters.source.equals(source)) {
      parameters = new Tensors(source);
    }
    return parameters;
  }

  private Tensors gradient(DeviceVector source) {
    if (gradient == null || !gradient.source.equals(source)) {
      gradient = new Tensors(source);
    }
    return gradient;
  }

  @Override
  public void inputGradient(Batch.Rows rows, DeviceVector parameters, float[] into) {
    Activations a = workspace.get();
    Tensors p = parameters(parameters);
    forward(check(rows), p, a);
    int last = widths.length - 1;
    int n = rows.size();
    DeviceVector d = a.outputs[last];
    device.crossEntropyBackward(d, a.targets, n, widths[last], 1);
    for (int l = last - 1; l >= 0; l--) {
      DeviceVector below = a.gradients[l];
      device.multiply(false, false, n, widths[l], widths[l + 1], d, p.weights[l], false, below);
      if (l > 0) {
        activationBackward(below, a, l, n);
      }
      d = below;
    }
    device.download(d, into, n * widths[0]);
  }

  @Override
  public void predict(Batch.Rows rows, DeviceVector parameters, int[] into) {
    Activations a = workspace.get();
    forward(check(rows), parameters(parameters), a);
    int last = widths.length - 1;
    accuracy.predict(device, a.outputs[last], into, 0, rows.size(), widths[last]);
  }

  @Override
  public ModelMemory memory() {
    return workspace;
  }

  @Override
  public void close() {
    workspace.close();
  }

  private final class Activations {
    final DeviceVector targets;

    /** Index 0 is the input, l + 1 the output of layer l; the last are the logits. */
    final DeviceVector[] outputs = new DeviceVector[widths.length];

    /** Gradients of the outputs. */
    final DeviceVector[] gradients = new DeviceVector[widths.length];

    Activations(SliceAllocator allocator) {
      targets = allocator.next(batch);
      for (int i = 0; i < widths.length; i++) {
        outputs[i] = allocator.next((long) batch * widths[i]);
        gradients[i] = allocator.next((long) batch * widths[i]);
      }
    }
  }

  /** The slices of one flat vector. */
  private final class Tensors {
    final DeviceVector source;
    final DeviceVector[] weights;
    final DeviceVector[] biases;

    Tensors(DeviceVector source) {
      this.source = source;
      weights = new DeviceVector[config.layers()];
      biases = new DeviceVector[config.layers()];
      for (int l = 0; l < config.layers(); l++) {
        weights[l] = source.slice(layout.get("layers." + l + ".weight"));
        biases[l] = source.slice(layout.get("layers." + l + ".bias"));
      }
    }
  }

  @AutoService(ModelProvider.class)
  public static final class Provider implements ModelProvider {
    private static final int SAMPLED_BATCHES = 8;

    private static final Option<List<Integer>> HIDDEN =
        Option.integers(
            "mlp.hidden", List.of(512), Range.atLeast(1), 0, "Widths of the hidden layers.");
    private static final Option<String> INIT =
        Option.choice(
            "mlp.init",
            "he",
            List.of("he", "xavier", "torch"),
            "Initialisation: \"he\", \"xavier\" or \"torch\" (as torch.nn.Linear).");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("mlp", "Multilayer perceptron with ReLU.", HIDDEN, INIT);
    }

    @Override
    public Model create(Request request) {
      List<Integer> widths = new ArrayList<>();
      widths.add(request.width());
      widths.addAll(request.get(HIDDEN));
      widths.add(classes(request.dataset()));
      MlpConfig config =
          new MlpConfig(
              widths,
              MlpConfig.Activation.RELU,
              MlpConfig.Initialization.valueOf(request.get(INIT).toUpperCase(Locale.ROOT)));
      return new Mlp(request.device(), config, request.batch());
    }

    /** Unless the dataset knows them, they are inferred from the first validation labels. */
    private static int classes(Dataset dataset) {
      if (dataset instanceof KnownClasses known) {
        return known.classes();
      }
      Batch batch = dataset.newBatch(256);
      int maxLabel = 0;
      for (long b = 0; b < Math.min(SAMPLED_BATCHES, dataset.validationBatches(256)); b++) {
        dataset.fillValidation(batch, b);
        for (int label : ((Batch.Rows) batch).labels()) {
          maxLabel = Math.max(maxLabel, label);
        }
      }
      return maxLabel + 1;
    }
  }
}
