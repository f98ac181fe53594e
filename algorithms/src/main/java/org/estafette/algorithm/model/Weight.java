package org.estafette.algorithm.model;

import java.util.Arrays;
import java.util.List;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/**
 * Tensors in float32 that are used as one, with their gradient: a norm's weights, the biases of
 * matrices that share their input, or such matrices. They are usually a slice of the parameters. If
 * they are frozen, or padding separates them, a copy is used.
 */
public final class Weight {
  private static final DeviceVector NONE = new DeviceVector(0, 0);

  /** Where a tensor comes from. */
  sealed interface Source {
    long size();
  }

  record Trained(TensorSpec tensor) implements Source {
    @Override
    public long size() {
      return tensor.size();
    }
  }

  /** A frozen tensor. The base need not have it before the weight is prepared. */
  record Stored(FrozenBase base, TensorSpec tensor) implements Source {
    @Override
    public long size() {
      return tensor.size();
    }
  }

  /** A trained tensor, and its place in the copies. */
  private static final class Part {
    final TensorSpec tensor;
    final long at;
    DeviceVector values = NONE;
    DeviceVector valuesCopy = NONE;
    DeviceVector gradient = NONE;
    DeviceVector gradientCopy = NONE;

    Part(TensorSpec tensor, long at) {
      this.tensor = tensor;
      this.at = at;
    }
  }

  private final Device device;
  private final List<Source> sources;
  private final Part[] parts;
  private final long size;
  private final boolean plusOne;
  private final @Nullable DeviceVector valuesCopy;
  private final @Nullable DeviceVector gradientCopy;

  /** Receives the gradient of a bias or norm if nobody wants it; it is never read. */
  private final DeviceVector discarded;

  private DeviceVector values = NONE;
  private DeviceVector gradient;
  private boolean wanted;
  private boolean written;

  /**
   * @param isVector whether it is a bias or norm
   * @param plusOne whether the values are 1 + the tensors'
   */
  Weight(
      Device device,
      List<Source> sources,
      boolean isVector,
      boolean plusOne,
      boolean gradients,
      SliceAllocator allocator) {
    this.device = device;
    this.sources = sources;
    this.plusOne = plusOne;
    Part[] trained = new Part[sources.size()];
    int count = 0;
    long end = 0;
    boolean adjacent = true;
    for (Source source : sources) {
      if (source instanceof Trained(TensorSpec tensor)) {
        trained[count++] = new Part(tensor, end);
        adjacent &= tensor.offset() == trained[0].tensor.offset() + end;
      } else {
        adjacent = false;
      }
      end += source.size();
    }
    this.parts = Arrays.copyOf(trained, count);
    this.size = end;
    this.valuesCopy = adjacent && !plusOne ? null : allocator.next(size);
    this.gradientCopy = adjacent || count == 0 || !gradients ? null : allocator.next(size);
    this.discarded = isVector && gradients ? allocator.shared("discarded", size) : NONE;
    this.gradient = discarded;
    if (valuesCopy != null) {
      values = valuesCopy;
    }
  }

  public DeviceVector values() {
    return values;
  }

  /** Their gradient. That of a bias or norm can always be added to. */
  public DeviceVector gradient() {
    return gradient;
  }

  /** Whether anybody reads the {@link #gradient}. */
  public boolean wantsGradient() {
    return wanted;
  }

  /**
   * Notes that a matrix's gradient is about to be written. The first product of a batch overwrites
   * it, which saves zeroing it.
   *
   * @return whether it must be added to
   */
  boolean markWritten() {
    boolean before = written;
    written = true;
    return before;
  }

  /** Uploads the frozen tensors, once. */
  void prepare() {
    long at = 0;
    for (Source source : sources) {
      if (source instanceof Stored(FrozenBase base, TensorSpec tensor)) {
        Float32Vector wide = base.widen(tensor.name());
        for (long i = 0; plusOne && i < wide.length(); i++) {
          wide.set(i, 1 + wide.get(i));
        }
        device.upload(wide, values.slice(at, tensor.size()));
      }
      at += source.size();
    }
  }

  /** Finds itself in another vector of parameters. */
  void sliceValues(DeviceVector parameters) {
    if (valuesCopy == null) {
      values = parameters.slice(parts[0].tensor.offset(), size);
      return;
    }
    for (Part part : parts) {
      part.values = parameters.slice(part.tensor);
      part.valuesCopy = valuesCopy.slice(part.at, part.tensor.size());
    }
  }

  /** Refreshes any copy from the parameters. */
  void gather() {
    if (valuesCopy == null) {
      return;
    }
    for (Part part : parts) {
      if (plusOne) {
        device.fill(part.valuesCopy, 1);
        device.axpy(1, part.values, part.valuesCopy);
      } else {
        device.copy(part.values, part.valuesCopy);
      }
    }
  }

  /**
   * Finds itself in another gradient.
   *
   * @param all null if no gradient is wanted
   */
  void sliceGradient(@Nullable DeviceVector all) {
    wanted = all != null && parts.length > 0;
    if (all == null || parts.length == 0) {
      gradient = discarded;
    } else if (gradientCopy == null) {
      gradient = all.slice(parts[0].tensor.offset(), size);
    } else {
      gradient = gradientCopy;
      for (Part part : parts) {
        part.gradient = all.slice(part.tensor);
        part.gradientCopy = gradientCopy.slice(part.at, part.tensor.size());
      }
    }
  }

  /** Called before a batch. */
  void beginGradient() {
    written = false;
    if (gradientCopy != null) {
      device.fill(gradientCopy, 0);
    }
  }

  /** Writes any copy of the gradient back. */
  void scatter() {
    if (gradientCopy != null) {
      for (Part part : parts) {
        device.copy(part.gradientCopy, part.gradient);
      }
    }
  }
}
