package org.estafette.algorithm.image;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Images;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.model.AccuracyCounter;
import org.estafette.algorithm.model.Classifier;
import org.estafette.algorithm.model.InitialValues;
import org.estafette.algorithm.model.InputGradients;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelMemory;
import org.estafette.algorithm.model.ModelProvider;
import org.estafette.algorithm.model.ModelWorkspace;
import org.estafette.algorithm.model.RowsCheck;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.image.ConvolutionShape;
import org.estafette.device.image.GroupShape;
import org.estafette.device.image.ImageOps;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * A small convolutional network with softmax cross-entropy, sized by a {@link ConvNetConfig}. Group
 * norm instead of batch norm: an image's result depends on no other image, so that workers with
 * different data have nothing to average but parameters.
 *
 * <p>A batch is processed a few images at a time, so that activations stay in the cache; the
 * gradients are accumulated.
 */
public final class ConvNet implements Classifier, InputGradients {
  private final Device device;
  private final ImageOps ops;
  private final ConvNetConfig config;
  private final Layout layout;
  private final int batch;
  private final ConvNetPlan plan;
  private final ModelWorkspace<ConvNetActivations> workspace;
  private final AccuracyCounter accuracy;
  private @Nullable Tensors parameters;
  private @Nullable Tensors gradient;

  /** The gradient of a few images on its way from the device. */
  private float[] pixels = new float[0];

  /**
   * Allocates nothing on the device.
   *
   * @param batch maximum images per batch
   * @throws IllegalArgumentException if the batch is below 1
   */
  public ConvNet(Device device, ConvNetConfig config, int batch) {
    Require.argument(batch >= 1, "batch=%s (expected >= 1)", batch);
    this.device = device;
    this.ops = ImageOps.of(device);
    this.config = config;
    this.layout = config.layout();
    this.batch = batch;
    this.plan = new ConvNetPlan(config, batch);
    this.workspace =
        new ModelWorkspace<>(
            device,
            "activations of " + config + ", " + plan.images() + " images",
            SliceAllocator.elements(a -> new ConvNetActivations(ops, config, plan, a)),
            memory -> new ConvNetActivations(ops, config, plan, new SliceAllocator(memory)));
    this.accuracy = new AccuracyCounter(plan.images(), config.classes());
  }

  @Override
  public Layout layout() {
    return layout;
  }

  /** PyTorch's defaults for Conv2d, GroupNorm and Linear: uniform in ±1/√inputs, norms 1 and 0. */
  @Override
  public void initialize(Float32Vector parameters, long seed) {
    parameters.fill(0);
    for (int i = 0; i < config.blocks(); i++) {
      String block = "blocks." + i;
      List<Integer> shape = layout.get(block + ".conv.weight").shape();
      double bound = 1 / Math.sqrt((double) shape.get(1) * shape.get(2) * shape.get(3));
      InitialValues.uniform(parameters, layout, block + ".conv.weight", bound, seed);
      InitialValues.constant(parameters, layout, block + ".norm.weight", 1);
    }
    double bound = 1 / Math.sqrt(config.channels().getLast());
    InitialValues.uniform(parameters, layout, "head.weight", bound, seed);
    InitialValues.uniform(parameters, layout, "head.bias", bound, seed);
  }

  @Override
  public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    Batch.Rows rows = check(batch);
    ConvNetActivations at = workspace.get();
    Tensors p = parameters(parameters);
    Tensors g = gradient(gradient);
    device.fill(gradient, 0);
    double loss = 0;
    for (int from = 0; from < rows.size(); from += plan.images()) {
      ConvNetPlan.Shapes s = forward(rows, from, p, at);
      loss +=
          device.crossEntropyBackward(
              at.logits, at.targets, s.images(), config.classes(), 1f / rows.size());
      backwardThroughHead(s.images(), p, g, at);
      backward(s, p, g, at);
    }
    return loss / rows.size();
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
    ConvNetActivations at = workspace.get();
    Tensors p = parameters(parameters);
    int classes = config.classes();
    double loss = 0;
    int correct = 0;
    for (int from = 0; from < rows.size(); from += plan.images()) {
      ConvNetPlan.Shapes s = forward(rows, from, p, at);
      correct += accuracy.count(device, at.logits, rows.labels(), from, s.images(), classes);
      loss += device.crossEntropy(at.logits, at.targets, s.images(), classes);
    }
    return new Score(loss / rows.size(), (double) correct / rows.size());
  }

  /** Computes as many images from that one on as a pass takes, and returns their shapes. */
  private ConvNetPlan.Shapes forward(Batch.Rows rows, int from, Tensors p, ConvNetActivations at) {
    ConvNetPlan.Shapes s = plan.shapes(Math.min(plan.images(), rows.size() - from));
    int n = s.images();
    device.upload(rows.features(), from * rows.width(), n * rows.width(), at.input);
    device.upload(rows.labels(), from, n, at.targets);
    int last = config.blocks() - 1;
    for (int i = 0; i <= last; i++) {
      ConvolutionShape conv = s.convolutions()[i];
      GroupShape group = s.groups()[i];
      ops.convolution(at.conv[i], at.in(i), p.conv[i], at.scratch, conv);
      ops.groupNorm(at.norm[i], at.mean[i], at.rstd[i], at.conv[i], p.gamma[i], p.beta[i], group);
      ops.relu(at.norm[i], group.size());
      if (i < last) {
        ops.maxPool(at.pooled[i], at.norm[i], plan.windows[i], n);
      } else {
        ops.averagePool(at.pooled[i], at.norm[i], plan.windows[i], n);
      }
    }
    int width = config.channels().getLast();
    int classes = config.classes();
    device.multiply(false, true, n, classes, width, at.pooled[last], p.head, false, at.logits);
    device.addBias(at.logits, p.bias, n, classes);
    return s;
  }

  /** Starts from the gradient of the logits, which is stored in place of the logits. */
  private void backwardThroughHead(int n, Tensors p, @Nullable Tensors g, ConvNetActivations at) {
    int last = config.blocks() - 1;
    int width = config.channels().getLast();
    int classes = config.classes();
    if (g != null) {
      device.biasGradient(g.bias, at.logits, n, classes);
      device.multiply(true, false, classes, width, n, at.logits, at.pooled[last], true, g.head);
    }
    device.multiply(false, false, n, width, classes, at.logits, p.head, false, at.dPooled[last]);
  }

  /**
   * Goes on from the gradient of the last block's output.
   *
   * @param g null to overwrite the input with its gradient instead
   */
  private void backward(
      ConvNetPlan.Shapes s, Tensors p, @Nullable Tensors g, ConvNetActivations at) {
    int n = s.images();
    int last = config.blocks() - 1;
    for (int i = last; i >= 0; i--) {
      ConvolutionShape conv = s.convolutions()[i];
      GroupShape group = s.groups()[i];
      DeviceVector d = at.dNorm;
      if (i < last) {
        ops.maxPoolBackward(d, at.dPooled[i], at.pooled[i], at.norm[i], plan.windows[i], n);
      } else {
        ops.averagePoolBackward(d, at.dPooled[i], plan.windows[i], n);
      }
      device.reluBackward(d, at.norm[i], group.size());
      // Gradients of the norm that nobody wants go to buffers that this block is done with.
      ops.groupNormBackward(
          d,
          g == null ? at.pooled[i] : g.gamma[i],
          g == null ? at.dPooled[i] : g.beta[i],
          d,
          at.conv[i],
          at.mean[i],
          at.rstd[i],
          p.gamma[i],
          at.scratch,
          group);
      if (g != null) {
        ops.convolutionWeightGradient(g.conv[i], d, at.in(i), at.scratch, conv);
      }
      if (i > 0 || g == null) {
        DeviceVector below = i > 0 ? at.dPooled[i - 1] : at.input;
        ops.convolutionInputGradient(below, d, p.conv[i], at.scratch, conv);
      }
    }
  }

  @Override
  public int classes() {
    return config.classes();
  }

  @Override
  public int featureWidth() {
    return config.channels().getLast();
  }

  @Override
  public int maxRows() {
    return batch;
  }

  @Override
  public void classWeights(DeviceVector parameters, float[] into) {
    device.download(parameters(parameters).head, into, classes() * featureWidth());
  }

  @Override
  public void read(Batch.Rows batch, DeviceVector parameters, Reader reader) {
    Batch.Rows rows = check(batch);
    ConvNetActivations at = workspace.get();
    for (int from = 0; from < rows.size(); from += plan.images()) {
      ConvNetPlan.Shapes s = forward(rows, from, parameters(parameters), at);
      reader.read(from, s.images(), at.pooled[config.blocks() - 1], at.logits);
    }
  }

  @Override
  public double addGradient(
      Batch.Rows batch, DeviceVector parameters, DeviceVector gradient, Head head) {
    Batch.Rows rows = check(batch);
    ConvNetActivations at = workspace.get();
    Tensors p = parameters(parameters);
    Tensors g = gradient(gradient);
    int last = config.blocks() - 1;
    double loss = 0;
    for (int from = 0; from < rows.size(); from += plan.images()) {
      ConvNetPlan.Shapes s = forward(rows, from, p, at);
      loss += head.backward(from, s.images(), at.pooled[last], at.logits, at.targets);
      backwardThroughHead(s.images(), p, g, at);
      head.addFeatureGradient(from, s.images(), at.dPooled[last]);
      backward(s, p, g, at);
    }
    return loss;
  }

  private Batch.Rows check(Batch given) {
    return RowsCheck.check(given, batch, config.form().size(), config.classes());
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
    check(rows);
    ConvNetActivations at = workspace.get();
    Tensors p = parameters(parameters);
    if (pixels.length == 0) {
      pixels = new float[plan.images() * rows.width()];
    }
    for (int from = 0; from < rows.size(); from += plan.images()) {
      ConvNetPlan.Shapes s = forward(rows, from, p, at);
      device.crossEntropyBackward(at.logits, at.targets, s.images(), config.classes(), 1);
      backwardThroughHead(s.images(), p, null, at);
      backward(s, p, null, at);
      device.download(at.input, pixels, s.images() * rows.width());
      System.arraycopy(pixels, 0, into, from * rows.width(), s.images() * rows.width());
    }
  }

  @Override
  public void predict(Batch.Rows rows, DeviceVector parameters, int[] into) {
    check(rows);
    ConvNetActivations at = workspace.get();
    for (int from = 0; from < rows.size(); from += plan.images()) {
      ConvNetPlan.Shapes s = forward(rows, from, parameters(parameters), at);
      accuracy.predict(device, at.logits, into, from, s.images(), config.classes());
    }
  }

  @Override
  public ModelMemory memory() {
    return workspace;
  }

  @Override
  public void close() {
    workspace.close();
  }

  private final class Tensors {
    final DeviceVector source;
    final DeviceVector[] conv = new DeviceVector[config.blocks()];
    final DeviceVector[] gamma = new DeviceVector[config.blocks()];
    final DeviceVector[] beta = new DeviceVector[config.blocks()];
    final DeviceVector head;
    final DeviceVector bias;

    Tensors(DeviceVector source) {
      this.source = source;
      for (int i = 0; i < config.blocks(); i++) {
        conv[i] = source.slice(layout.get("blocks." + i + ".conv.weight"));
        gamma[i] = source.slice(layout.get("blocks." + i + ".norm.weight"));
        beta[i] = source.slice(layout.get("blocks." + i + ".norm.bias"));
      }
      head = source.slice(layout.get("head.weight"));
      bias = source.slice(layout.get("head.bias"));
    }
  }

  @AutoService(ModelProvider.class)
  public static final class Provider implements ModelProvider {
    private static final Option<List<Integer>> CHANNELS =
        Option.integers(
            "convnet.channels",
            List.of(16, 32, 64),
            Range.atLeast(1),
            1,
            "Channels of each block; all but the last block halve the image.");
    private static final Option<Integer> GROUPS =
        Option.integer(
            "convnet.groups",
            8,
            Range.atLeast(1),
            "Groups per group norm, a divisor of all channels.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("convnet", "Convolutional network for images.", CHANNELS, GROUPS);
    }

    @Override
    public Model create(Request request) {
      if (!(request.dataset() instanceof Images images)) {
        throw new IllegalArgumentException("it needs images; choose data.kind = cifar10 or images");
      }
      ConvNetConfig config =
          new ConvNetConfig(
              images.form(), request.get(CHANNELS), request.get(GROUPS), images.classes());
      return new ConvNet(request.device(), config, request.batch());
    }
  }
}
