package org.estafette.algorithm.train;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apiguardian.api.API;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/**
 * An inner optimizer that is written once, for float32 on every device and for float64. It computes
 * on the host: in place on the CPU, and on copies with a GPU, which is slower than optimizers that
 * have their own kernels.
 */
@API(status = API.Status.STABLE)
public interface PortableOptimizer extends InnerOptimizer {
  /** Vectors, as long as the parameters, that steps need besides the moments. Not saved. */
  default int scratch() {
    return 0;
  }

  /** Prepares steps; called once. */
  Step on(Vectors vectors);

  /**
   * The state that steps operate on.
   *
   * @param layout of all vectors
   * @param x the parameters, changed by each step
   * @param gradient of the current batch; may be overwritten
   * @param moments as many as {@link #moments} returns, initially 0
   * @param scratch as many as {@link #scratch} returns, with undefined contents
   * @param losses of this worker
   */
  record Vectors(
      Layout layout,
      FlatVector x,
      FlatVector gradient,
      List<FlatVector> moments,
      List<FlatVector> scratch,
      Losses losses) {
    public Vectors {
      moments = List.copyOf(moments);
      scratch = List.copyOf(scratch);
    }

    /** Sets the padding between tensors back to 0, which random numbers must not change. */
    public void clearPadding(FlatVector vector) {
      List<TensorSpec> tensors = layout.tensors();
      for (int i = 0; i < tensors.size(); i++) {
        long end = i + 1 < tensors.size() ? tensors.get(i + 1).offset() : vector.length();
        for (long at = tensors.get(i).offset() + tensors.get(i).size(); at < end; at++) {
          vector.set(at, 0);
        }
      }
    }
  }

  @Override
  default long workspace(Layout layout) {
    return scratch() * layout.length();
  }

  @Override
  default int hostCopies() {
    return 2 + moments() + scratch();
  }

  @Override
  default Step on(
      Device device,
      Layout layout,
      DeviceVector x,
      DeviceVector gradient,
      DeviceVector[] moments,
      DeviceVector work,
      Losses losses) {
    List<DeviceVector> all = new ArrayList<>(List.of(gradient, x));
    all.addAll(List.of(moments));
    if (device.onHost(x) == null) {
      return new OnDevice(this, device, layout, all, losses);
    }
    for (int i = 0; i < scratch(); i++) {
      all.add(work.slice(i * layout.length(), layout.length()));
    }
    List<FlatVector> views =
        all.stream().<FlatVector>map(v -> Objects.requireNonNull(device.onHost(v))).toList();
    return on(vectors(layout, views, moments.length, losses));
  }

  /** Names the gradient, the parameters, that many moments, and the scratch vectors after them. */
  private static Vectors vectors(Layout layout, List<FlatVector> all, int moments, Losses losses) {
    List<FlatVector> scratch = all.subList(2 + moments, all.size());
    return new Vectors(
        layout, all.get(1), all.get(0), all.subList(2, 2 + moments), scratch, losses);
  }

  @Override
  default Step on(
      Device device, Layout layout, DeviceVector x, DeviceVector gradient, DeviceVector[] moments) {
    throw new IllegalStateException(
        this + " was given no Losses (expected a trainer that provides them)");
  }

  @Override
  default Step inFloat64(
      @Nullable Layout layout,
      Float64Vector x,
      Float64Vector gradient,
      List<FlatVector> moments,
      Losses losses) {
    List<FlatVector> scratch = new ArrayList<>();
    for (int i = 0; i < scratch(); i++) {
      scratch.add(Float64Vector.zeros(x.length()));
    }
    Layout known = layout == null ? Layout.of("x", Math.toIntExact(x.length())) : layout;
    return on(new Vectors(known, x, gradient, moments, scratch, losses));
  }

  @Override
  default Step inFloat64(Float64Vector x, Float64Vector gradient, List<FlatVector> moments) {
    throw new IllegalStateException(
        this + " was given no Losses (expected a trainer that provides them)");
  }

  /** Steps on vectors of a device. */
  final class OnDevice implements Step {
    private final Device device;
    private final Step step;

    /** The device's vectors and their copies on the host, pairwise. */
    private final List<DeviceVector> onDevice;

    private final List<Float32Vector> hostCopies = new ArrayList<>();

    private OnDevice(
        PortableOptimizer optimizer,
        Device device,
        Layout layout,
        List<DeviceVector> onDevice,
        Losses losses) {
      this.device = device;
      this.onDevice = onDevice;
      for (int i = 0; i < optimizer.hostCopies(); i++) {
        hostCopies.add(Float32Vector.allocate(layout.length()));
      }
      this.step =
          optimizer.on(vectors(layout, List.copyOf(hostCopies), onDevice.size() - 2, losses));
    }

    private void fetch() {
      for (int i = 0; i < onDevice.size(); i++) {
        device.download(onDevice.get(i), hostCopies.get(i));
      }
    }

    /** Uploads all vectors, because evaluating losses overwrote the device's vectors. */
    private void store() {
      for (int i = 0; i < onDevice.size(); i++) {
        device.upload(hostCopies.get(i), onDevice.get(i));
      }
    }

    @Override
    public void beginRound() {
      fetch();
      step.beginRound();
      store();
    }

    @Override
    public void endRound() {
      fetch();
      step.endRound();
      store();
    }

    @Override
    public boolean estimates() {
      return step.estimates();
    }

    @Override
    public double lossAndGradient(long number) {
      fetch();
      double loss = step.lossAndGradient(number);
      store();
      return loss;
    }

    @Override
    public double[] numbers() {
      return step.numbers();
    }

    @Override
    public @Nullable TrainedRound exchange(TrainOrder order) {
      fetch();
      TrainedRound done = step.exchange(order);
      store();
      return done;
    }

    @Override
    public void apply(double rate, long number, double gradientScale) {
      fetch();
      step.apply(rate, number, gradientScale);
      store();
    }
  }
}
