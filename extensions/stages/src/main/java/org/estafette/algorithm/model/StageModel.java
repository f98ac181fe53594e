package org.estafette.algorithm.model;

import java.util.Objects;
import java.util.function.Function;
import org.estafette.algorithm.data.Batch;
import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Layout;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * A {@linkplain LayerRange range} of a decoder's layers, as one stage of a pipeline computes it. A
 * micro-batch is always a single pass. The activations of several can be kept at once, each in a
 * slot of its own. {@link DecoderStages} makes one. Not thread-safe.
 */
public final class StageModel implements AutoCloseable {
  private final Device device;
  private final DecoderConfig config;
  private final LayerRange range;
  private final Layout layout;

  /** Whether anything before this stage is trained. */
  private final boolean trainsBefore;

  private final PassShape largest;
  private final ModelWorkspace<Slot[]> workspace;

  /** This pack only counts rows, so it has no memory on the device. */
  private final Pack counting;

  private PassShape smaller;
  private @Nullable DeviceVector gradient;

  /** Whether a backward pass has written the gradient since it began. */
  private boolean written;

  private static final class Slot {
    final DecoderPasses passes;
    final DecoderPasses.Ends ends;

    /** The shape of the forward pass whose activations are kept. */
    @Nullable PassShape shape;

    Slot(DecoderPasses passes) {
      this.passes = passes;
      this.ends = Objects.requireNonNull(passes.ends());
    }
  }

  /**
   * @param passes makes those of all slots, on the same weights
   */
  StageModel(
      Device device,
      DecoderConfig config,
      LayerRange range,
      Layout layout,
      boolean trainsBefore,
      PassShape largest,
      Function<SliceAllocator, DecoderPasses[]> passes) {
    this.device = device;
    this.config = config;
    this.range = range;
    this.layout = layout;
    this.trainsBefore = trainsBefore;
    this.largest = largest;
    this.smaller = largest;
    this.counting = new Pack(device, config, largest, false, SliceAllocator.unbounded());
    this.workspace =
        new ModelWorkspace<>(
            device,
            "activations of " + range + " of " + config + " for " + largest.rows() + " tokens",
            SliceAllocator.elements(allocator -> {
              var _ = passes.apply(allocator);
            }),
            memory -> prepare(passes.apply(new SliceAllocator(memory))));
  }

  private static Slot[] prepare(DecoderPasses[] passes) {
    passes[0].weights.prepare();
    Slot[] slots = new Slot[passes.length];
    for (int i = 0; i < slots.length; i++) {
      passes[i].prepare();
      slots[i] = new Slot(passes[i]);
    }
    return slots;
  }

  /**
   * The tensors that are trained here, under their names in the whole model's layout but at offsets
   * of their own. There may be none. Both ends have a tied table.
   */
  public Layout layout() {
    return layout;
  }

  /** Memory for the activations of all slots. */
  public ModelMemory memory() {
    return workspace;
  }

  /** The most numbers that cross a boundary for one micro-batch. */
  public long largestBoundary() {
    return elements(largest.rows());
  }

  /**
   * The numbers that cross a boundary for this micro-batch, the same at every stage. Rows on which
   * no loss depends are left out. A micro-batch with 0 must not be computed.
   */
  public long boundary(Batch.Tokens batch) {
    if (!hasMarks(batch)) {
      return elements(batch.tokens());
    }
    counting.read(batch, 0);
    return elements(counting.rows());
  }

  private long elements(int rows) {
    return (long) rows * config.width();
  }

  private DecoderWeights weights() {
    return workspace.get()[0].passes.weights;
  }

  /** Zeroes the gradient, to which the backward passes from now on add. */
  public void beginGradient(DeviceVector target) {
    gradient = target;
    written = false;
    if (layout.length() > 0) {
      weights().beginGradient(target);
    }
  }

  /**
   * The forward pass of any stage but the last. It replaces what the slot has kept.
   *
   * @param in from the stage before; null at the first
   * @param out for the next stage; null if the pass is only repeated for its gradient
   */
  public void forward(
      int slot,
      Batch.Tokens batch,
      DeviceVector parameters,
      @Nullable DeviceVector in,
      @Nullable DeviceVector out) {
    expectLast(false);
    Slot own = workspace.get()[slot];
    own.shape = null;
    PassShape shape = load(own, batch, parameters, in);
    own.passes.forwardAndKeep(shape);
    own.shape = shape;
    if (out != null) {
      copy(own.passes.norm, out, shape);
    }
  }

  /**
   * The backward pass of the micro-batch in that slot.
   *
   * @param parameters those of its forward pass, possibly in another vector
   * @param dIn for the stage before; null at the first. It is zero if nothing before is trained
   */
  public void backward(
      int slot, DeviceVector parameters, DeviceVector dOut, @Nullable DeviceVector dIn) {
    expectLast(false);
    Slot own = workspace.get()[slot];
    PassShape shape = own.shape;
    if (shape == null) {
      throw new IllegalStateException(
          "slot " + slot + " is empty (expected a forward pass before each backward pass)");
    }
    // The backward pass overwrites what was kept.
    own.shape = null;
    weights().read(parameters);
    copy(dOut, own.ends.gradient(), shape);
    own.passes.backward(shape);
    finish(own, shape, dIn);
  }

  /**
   * Both passes of the last stage.
   *
   * @param in null if this is also the first stage, as is {@code dIn}
   * @param scale factor on every counted token's gradient, such as 1 / the step's counted tokens
   * @return the sum of the counted tokens' losses
   */
  public double lossAndBackward(
      Batch.Tokens batch,
      DeviceVector parameters,
      @Nullable DeviceVector in,
      float scale,
      @Nullable DeviceVector dIn) {
    expectLast(true);
    Slot own = workspace.get()[0];
    PassShape shape = load(own, batch, parameters, in);
    double loss = own.passes.pass(shape, scale);
    if (scale != 0) {
      finish(own, shape, dIn);
    }
    return loss;
  }

  private PassShape load(
      Slot slot, Batch.Tokens batch, DeviceVector parameters, @Nullable DeviceVector in) {
    Require.argument(batch.counted() != 0, "no token of the micro-batch counts (expected one)");
    PassShape shape;
    if (hasMarks(batch)) {
      shape = slot.passes.loadExamples(batch);
    } else {
      shape = shapeOf(batch);
      slot.passes.load(batch, 0, shape);
    }
    weights().read(parameters);
    if (range.first() > 0) {
      copy(
          Objects.requireNonNull(in, "the activations of the stage before"), slot.ends.in(), shape);
    }
    return shape;
  }

  private void finish(Slot slot, PassShape shape, @Nullable DeviceVector dIn) {
    written = true;
    if (dIn == null) {
      return;
    }
    if (trainsBefore) {
      copy(slot.ends.gradient(), dIn, shape);
    } else {
      // The backward pass has ended earlier, since nobody needs this gradient.
      device.fill(dIn.slice(0, elements(shape.rows())), 0);
    }
  }

  private void copy(DeviceVector from, DeviceVector to, PassShape shape) {
    device.copy(from, to.slice(0, elements(shape.rows())));
  }

  /** Completes the gradient after the last backward pass of a step. */
  public void endGradient() {
    if (layout.length() == 0) {
      return;
    }
    if (written) {
      weights().endGradient();
    } else {
      // A matrix's gradient is not zeroed, but overwritten by its first product.
      device.fill(Objects.requireNonNull(gradient, "a gradient that has begun"), 0);
    }
  }

  /** Also checks that the micro-batch fits. */
  private boolean hasMarks(Batch.Tokens batch) {
    AttentionShape most = largest.block(0);
    if (batch.size() > most.sequences() || batch.length() > most.tokens()) {
      throw new IllegalArgumentException(
          Texts.format(
              "micro-batch of %d sequences of %d tokens (expected at most %d of %d)",
              batch.size(), batch.length(), most.sequences(), most.tokens()));
    }
    return batch.counted() < batch.tokens();
  }

  private PassShape shapeOf(Batch.Tokens batch) {
    if (largest.is(batch.size(), batch.length())) {
      return largest;
    }
    if (!smaller.is(batch.size(), batch.length())) {
      smaller = new PassShape(config, batch.size(), batch.length());
    }
    return smaller;
  }

  private void expectLast(boolean last) {
    if (last != (range.end() == config.layers())) {
      throw new IllegalStateException(
          last
              ? range + " have no output layer (expected forward and backward)"
              : range + " end the model (expected lossAndBackward)");
    }
  }

  @Override
  public void close() {
    workspace.close();
  }
}
