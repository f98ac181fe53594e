package org.estafette.algorithm.stage.chain;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.StageModel;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Layout;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * A stage's work on a device. Its slices, stashes and activations form one arena, allocated before
 * the first pass.
 */
public final class DeviceStageWork implements StageWork {
  /** 256 bytes, the alignment of a device's own allocations. */
  private static final int ALIGNMENT = 64;

  private final Device device;
  private final StageModel model;
  private final StageNeeds needs;
  private final DeviceArena arena;
  private final DeviceVector parameters;
  private final DeviceVector gradient;
  private final DeviceVector[] moments;
  private final DeviceVector[] stashes;

  /** What has arrived from a neighbour, and what leaves for one. */
  private final DeviceVector arrived;

  private final DeviceVector leaving;

  /** For each slot, what a forward pass needs to be repeated. */
  private final DeviceVector[] inputs;

  private final Batch.@Nullable Tokens[] batches;
  private final InnerOptimizer.Step step;
  private long used;

  /** The elements of each part of the arena. */
  private record Sizes(
      long slice,
      int moments,
      int stashes,
      long boundary,
      int inputs,
      long workspace,
      long activations) {
    static Sizes of(StageModel model, InnerOptimizer optimizer, StageNeeds needs) {
      Layout layout = model.layout();
      return new Sizes(
          aligned(layout.length()),
          optimizer.moments(),
          needs.stashes(),
          aligned(model.largestBoundary()),
          needs.recomputes() ? needs.slots() : 0,
          layout.length() == 0 ? 0 : aligned(optimizer.workspace(layout)),
          aligned(model.memory().elements()));
    }

    long total() {
      return (2 + moments + stashes) * slice + (2 + inputs) * boundary + workspace + activations;
    }
  }

  /**
   * Allocates the arena.
   *
   * @param model with {@link StageNeeds#modelSlots} slots; closed with this, even if this throws
   * @throws org.estafette.device.DeviceMemoryException if the device has too little memory
   */
  public DeviceStageWork(
      Device device, StageModel model, InnerOptimizer optimizer, StageNeeds needs) {
    this.device = device;
    this.model = model;
    this.needs = needs;
    Layout layout = model.layout();
    Sizes sizes;
    try {
      sizes = Sizes.of(model, optimizer, needs);
      arena =
          device.allocate(
              Texts.format(
                  "a stage with parameters, gradient and moments of %s and %s",
                  layout, model.memory().purpose()),
              sizes.total());
    } catch (RuntimeException | Error e) {
      model.close();
      throw e;
    }
    try {
      parameters = next(layout.length());
      gradient = next(layout.length());
      moments = next(sizes.moments(), layout.length());
      stashes = next(sizes.stashes(), layout.length());
      arrived = next(sizes.boundary());
      leaving = next(sizes.boundary());
      inputs = next(sizes.inputs(), sizes.boundary());
      batches = new Batch.Tokens[needs.slots()];
      DeviceVector work = next(layout.length() == 0 ? 0 : optimizer.workspace(layout));
      if (sizes.activations() > 0) {
        model.memory().workIn(next(sizes.activations()));
      }
      step =
          layout.length() == 0
              ? (_, _, _) -> {}
              : optimizer.on(
                  device, layout, parameters, gradient, moments, work, AbsentModel.LOSSES);
    } catch (RuntimeException | Error e) {
      model.close();
      arena.close();
      throw e;
    }
  }

  /**
   * What a stage with such work holds, apart from a frozen base. Allocates nothing.
   *
   * @param model with {@link StageNeeds#modelSlots} slots
   */
  public static Footprint footprint(
      String holder, Device device, StageModel model, InnerOptimizer optimizer, StageNeeds needs) {
    Sizes sizes = Sizes.of(model, optimizer, needs);
    boolean onHost = device.onHost(new DeviceVector(0, 0)) != null;
    // Each micro-batch in flight is in at most one packet each way; 8 bits need room to unpack.
    long packets =
        (2L * needs.slots() + 4) * sizes.boundary()
            + 2 * Math.min(sizes.slice(), (long) Span.WINDOW * Span.PIECE);
    return new Footprint(
        List.of(
            onDevice(holder, "parameters", sizes.slice()),
            onDevice(holder, "gradient", sizes.slice()),
            onDevice(holder, "moments", sizes.moments() * sizes.slice()),
            onDevice(holder, "stashed weights", sizes.stashes() * sizes.slice()),
            onDevice(holder, "workspace of the optimizer", sizes.workspace()),
            onDevice(
                holder,
                "activations",
                sizes.activations() + (2 + sizes.inputs()) * sizes.boundary()),
            onHost(holder, "packets", packets),
            onHost(
                holder,
                "copies for the optimizer",
                onHost ? 0 : optimizer.hostCopies() * sizes.slice())));
  }

  private static Footprint.Item onDevice(String holder, String purpose, long elements) {
    return new Footprint.Item(holder, purpose, Footprint.Place.DEVICE, Float.BYTES * elements);
  }

  private static Footprint.Item onHost(String holder, String purpose, long elements) {
    return new Footprint.Item(holder, purpose, Footprint.Place.HOST, Float.BYTES * elements);
  }

  private static long aligned(long elements) {
    return Math.ceilDiv(elements, ALIGNMENT) * ALIGNMENT;
  }

  private DeviceVector next(long elements) {
    DeviceVector vector = arena.all().slice(used, elements);
    used += aligned(elements);
    return vector;
  }

  private DeviceVector[] next(int count, long elements) {
    DeviceVector[] vectors = new DeviceVector[count];
    Arrays.setAll(vectors, _ -> next(elements));
    return vectors;
  }

  @Override
  public long length() {
    return parameters.length();
  }

  @Override
  public int moments() {
    return moments.length;
  }

  private DeviceVector vector(int number) {
    return switch (number) {
      case PARAMETERS -> parameters;
      case GRADIENT -> gradient;
      default -> moments[number - 1];
    };
  }

  @Override
  public void write(int vector, long offset, Float32Vector from) {
    device.upload(from, vector(vector).slice(offset, from.length()));
  }

  @Override
  public void read(int vector, long offset, Float32Vector into) {
    device.download(vector(vector).slice(offset, into.length()), into);
  }

  @Override
  public long boundary(Batch.Tokens batch) {
    return model.boundary(batch);
  }

  @Override
  public void beginRound() {
    step.beginRound();
  }

  @Override
  public void beginGradient() {
    model.beginGradient(gradient);
  }

  @Override
  public void forward(int slot, Batch.Tokens batch, @Nullable Float32Vector in, Float32Vector out) {
    batches[slot] = batch;
    boolean again = needs.recomputes();
    model.forward(
        again ? 0 : slot, batch, parameters, upload(in, again ? inputs[slot] : arrived), leaving);
    device.download(leaving, out);
  }

  @Override
  public void backward(int slot, int stash, Float32Vector dOut, @Nullable Float32Vector dIn) {
    DeviceVector weights = stash == CURRENT ? parameters : stashes[stash];
    boolean again = needs.recomputes();
    if (again) {
      model.forward(
          0,
          Objects.requireNonNull(batches[slot]),
          weights,
          dIn == null ? null : inputs[slot],
          null);
    }
    device.upload(dOut, arrived);
    model.backward(again ? 0 : slot, weights, arrived, dIn == null ? null : leaving);
    if (dIn != null) {
      device.download(leaving, dIn);
    }
  }

  @Override
  public double lossAndBackward(
      Batch.Tokens batch, @Nullable Float32Vector in, double scale, @Nullable Float32Vector dIn) {
    double loss =
        model.lossAndBackward(
            batch, parameters, upload(in, arrived), (float) scale, dIn == null ? null : leaving);
    if (dIn != null) {
      device.download(leaving, dIn);
    }
    return loss;
  }

  private @Nullable DeviceVector upload(@Nullable Float32Vector from, DeviceVector to) {
    if (from == null) {
      return null;
    }
    device.upload(from, to);
    return to;
  }

  @Override
  public void endGradient() {
    model.endGradient();
  }

  @Override
  public double squaredGradient(long offset, long count) {
    return count == 0 ? 0 : device.squaredNorm(gradient.slice(offset, count));
  }

  @Override
  public void stash(int stash) {
    if (length() > 0) {
      device.copy(parameters, stashes[stash]);
    }
  }

  @Override
  public void step(double rate, long number, double gradientScale) {
    step.apply(rate, number, gradientScale);
  }

  @Override
  public boolean endRound() {
    step.endRound();
    return length() == 0 || (finite(parameters) && Arrays.stream(moments).allMatch(this::finite));
  }

  private boolean finite(DeviceVector vector) {
    return Double.isFinite(device.squaredNorm(vector));
  }

  @Override
  public void resetMoments() {
    for (int i = 0; i < moments.length && length() > 0; i++) {
      device.fill(moments[i], 0);
    }
  }

  @Override
  public double[] numbers() {
    return step.numbers();
  }

  @Override
  public void close() {
    model.close();
    arena.close();
  }
}
