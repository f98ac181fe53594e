package org.estafette.algorithm.train;

import java.util.List;
import org.estafette.algorithm.model.Model;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Item;
import org.estafette.memory.Footprint.Place;

/**
 * The plan of a trainer's arena, from which both its allocation and its footprint follow.
 *
 * @param length elements of a vector
 * @param onHost whether the device computes in main memory, where it can read the round's start in
 *     place
 * @param moments vectors that the optimizer keeps
 * @param workspace scratch elements for its steps
 * @param transfer whether there is a buffer for copies during steps
 * @param sum whether there is one for a sum of gradients
 * @param activations elements that the model needs
 * @param hostCopies vectors that the optimizer keeps in main memory
 */
record TrainerVectors(
    long length,
    boolean onHost,
    int moments,
    long workspace,
    boolean transfer,
    boolean sum,
    long activations,
    int hostCopies) {
  /** Elements per cache line; every vector starts at one. */
  private static final int LINE = 16;

  /**
   * 256 bytes, the alignment of a device's own allocations; the activations start at such a
   * boundary.
   */
  private static final int BOUNDARY = 64;

  /**
   * @throws IllegalArgumentException if the model asks for a negative size
   */
  static TrainerVectors of(
      Device device, Model model, TrainerOptions options, boolean asynchronous) {
    InnerOptimizer optimizer = options.optimizer();
    boolean onHost = computesOnHost(device);
    return new TrainerVectors(
        model.layout().length(),
        onHost,
        optimizer.moments(),
        optimizer.workspace(model.layout()),
        asynchronous,
        options.steps() > 0,
        activations(model),
        onHost ? 0 : optimizer.hostCopies());
  }

  static boolean computesOnHost(Device device) {
    return device.onHost(new DeviceVector(0, 0)) != null;
  }

  /**
   * @throws IllegalArgumentException if the model asks for a negative size
   */
  static long activations(Model model) {
    long elements = model.memory().elements();
    if (elements < 0) {
      throw new IllegalArgumentException(
          model.getClass().getName() + ": memory of elements()=" + elements + " (expected >= 0)");
    }
    return elements;
  }

  /** The distance between two vectors. */
  long stride() {
    return Math.ceilDiv(length, LINE) * LINE;
  }

  /** The elements of the trainer's vectors and the optimizer's workspace. */
  long own() {
    int vectors = 2 + (onHost ? 0 : 1) + moments + (transfer ? 1 : 0) + (sum ? 1 : 0);
    return Math.addExact(vectors * stride(), workspace);
  }

  long activationsOffset() {
    return activations == 0 ? own() : aligned(own());
  }

  /** Rounds an offset up to one at which activations may begin. */
  static long aligned(long elements) {
    return Math.ceilDiv(elements, BOUNDARY) * BOUNDARY;
  }

  Footprint footprint(String holder) {
    return new Footprint(
        List.of(
            onDevice(holder, "parameters", stride()),
            onDevice(holder, "start of the round", onHost ? 0 : stride()),
            onDevice(holder, "gradient", stride()),
            onDevice(holder, "moments", moments * stride()),
            onDevice(holder, "copies during steps", transfer ? stride() : 0),
            onDevice(holder, "sum of gradients", sum ? stride() : 0),
            onDevice(holder, "workspace of the optimizer", workspace),
            onDevice(holder, "activations", activationsOffset() - own() + activations),
            new Item(
                holder,
                "copies for the optimizer",
                Place.HOST,
                Float.BYTES * length * hostCopies)));
  }

  private static Item onDevice(String holder, String purpose, long elements) {
    return new Item(holder, purpose, Place.DEVICE, Float.BYTES * elements);
  }
}
