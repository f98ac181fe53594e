package org.estafette.algorithm.model.lora;

import java.util.Arrays;
import java.util.List;
import java.util.function.ObjDoubleConsumer;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Generator;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelMemory;
import org.estafette.algorithm.model.ModelWorkspace;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredWeights;

/**
 * Adapters for a language model that only takes its weights as one vector in float32, as a user's
 * own does. They are added to a copy of the weights before a batch, and stay there until they
 * change.
 */
final class MergedModel implements Model {
  private final Device device;
  private final LanguageModel base;
  private final LoraLayout layout;
  private final Float32Vector weights;
  private final ModelWorkspace<Buffers> workspace;
  private AdapterMatrices parameters = AdapterMatrices.NONE;
  private AdapterMatrices gradient = AdapterMatrices.NONE;

  private final class Buffers {
    /** The model's own weights with the adapters added. */
    final DeviceVector merged;

    /** The original values of the adapted matrices, on the host. */
    private final Float32Vector[] shared;

    /** Copies of them on a GPU, from where they are restored faster. The CPU needs none. */
    private final DeviceVector[] frozen;

    /** The adapters that were added last, if {@link #isMerged}. */
    private final DeviceVector added;

    private boolean isMerged;

    final Adapters adapters;
    final AdapterBackward gradients;
    final DeviceVector activations;

    private final DeviceVector[] matrices;

    /** Where the tensors that are trained in full belong. */
    private final DeviceVector[] originals;

    Buffers(SliceAllocator allocator) {
      List<LoraLayout.Target> targets = layout.targets();
      merged = allocator.next(base.layout().length());
      shared = targets.stream().map(t -> weights.view(t.matrix())).toArray(Float32Vector[]::new);
      matrices = layout.matricesIn(merged);
      frozen = new DeviceVector[device.name().equals("cpu") ? 0 : matrices.length];
      Arrays.setAll(frozen, i -> allocator.next(matrices[i].length()));
      added = allocator.next(layout.adapters().length());
      originals = layout.originalsIn(merged);
      adapters = new Adapters(device, allocator.next(Adapters.workspace(layout)));
      gradients =
          layout.onlyHidden()
              ? new AdapterGradients(device, base, layout, allocator)
              : new ProjectedGradients(device, base, layout, allocator);
      activations = allocator.next(base.memory().elements());
    }

    void prepare() {
      device.upload(weights, merged);
      for (int i = 0; i < frozen.length; i++) {
        device.copy(matrices[i], frozen[i]);
      }
      if (activations.length() > 0) {
        base.memory().workIn(activations);
      }
    }

    void merge(AdapterMatrices parameters) {
      if (isMerged) {
        // Validation and the batches of one step all use the same adapters.
        device.axpy(-1, parameters.source, added);
        isMerged = device.squaredNorm(added) == 0;
      }
      device.copy(parameters.source, added);
      if (isMerged) {
        return;
      }
      for (int i = 0; i < matrices.length; i++) {
        if (frozen.length == 0) {
          device.upload(shared[i], matrices[i]);
        } else {
          device.copy(frozen[i], matrices[i]);
        }
        adapters.add(layout.targets().get(i), parameters.a[i], parameters.b[i], matrices[i]);
      }
      for (int i = 0; i < originals.length; i++) {
        device.copy(parameters.copies[i], originals[i]);
      }
      isMerged = true;
    }
  }

  /**
   * Allocates nothing on the device.
   *
   * @param base the frozen model
   * @param layout of the adapters of such a model
   * @param weights the model's own, not changed; several models may share them
   */
  MergedModel(Device device, LanguageModel base, LoraLayout layout, Float32Vector weights) {
    this.device = device;
    this.base = base;
    this.layout = layout;
    this.weights = weights;
    this.workspace =
        new ModelWorkspace<>(
            device,
            "the frozen model, and " + base.memory().purpose(),
            SliceAllocator.elements(Buffers::new),
            memory -> {
              Buffers buffers = new Buffers(new SliceAllocator(memory));
              buffers.prepare();
              return buffers;
            });
  }

  @Override
  public Layout layout() {
    return layout.adapters();
  }

  @Override
  public void initialize(Float32Vector x, long seed) {
    layout.initialize(x, seed, StoredWeights.of(base.layout(), weights));
  }

  @Override
  public double lossAndGradient(Batch batch, DeviceVector x, DeviceVector dx) {
    Buffers buffers = merged(x);
    gradient = gradient.in(dx, layout);
    // Accumulating into zeros gives float32 results, whatever precision the device computes in.
    device.fill(dx, 0);
    double loss = buffers.gradients.lossAndGradient(batch, buffers.merged, parameters, gradient);
    for (int i = 0; i < gradient.a.length; i++) {
      float scale = layout.targets().get(i).scale();
      device.scale(gradient.a[i], scale);
      device.scale(gradient.b[i], scale);
    }
    return loss;
  }

  @Override
  public void reportFigures(ObjDoubleConsumer<String> figures) {
    base.reportFigures(figures);
  }

  @Override
  public double loss(Batch batch, DeviceVector x) {
    return base.loss(batch, merged(x).merged);
  }

  /** Continues texts with these adapters, until this model is used for something else. */
  Generator generator(DeviceVector x) {
    return new Generator(base, merged(x).merged);
  }

  private Buffers merged(DeviceVector x) {
    Buffers buffers = workspace.get();
    parameters = parameters.in(x, layout);
    buffers.merge(parameters);
    return buffers;
  }

  @Override
  public ModelMemory memory() {
    return workspace;
  }

  @Override
  public void close() {
    workspace.close();
  }
}
