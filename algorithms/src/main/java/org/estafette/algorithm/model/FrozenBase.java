package org.estafette.algorithm.model;

import org.estafette.device.Device;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredWeights;
import org.jspecify.annotations.Nullable;

/**
 * The weights of a frozen model on one device, in the formats in which they are stored. All models
 * on that device share them, from any thread. Nothing is put on the device before it is used.
 */
public final class FrozenBase implements AutoCloseable {
  private final StoredWeights weights;
  private @Nullable Float32Vector widened;

  /** Allocates nothing. */
  public FrozenBase(Device device, StoredWeights weights) {
    this.weights = weights;
  }

  /** The tensors. */
  public Layout layout() {
    return weights.layout();
  }

  /** What is put on the device, besides the stored weights themselves. */
  public Footprint footprint() {
    return Footprint.NONE;
  }

  /** All weights in float32 on the host, for models that need them in one vector. */
  public synchronized Float32Vector widened() {
    if (widened == null) {
      widened = weights.widen();
    }
    return widened;
  }

  /** Frees what is on the device; models that use it must be closed first. */
  @Override
  public void close() {}
}
