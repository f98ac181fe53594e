package org.estafette.algorithm.train;

import java.util.Arrays;
import java.util.Locale;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelMemory;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/**
 * A trainer's device memory: one arena with its vectors of n elements each, followed by the model's
 * activations.
 */
final class TrainerMemory implements AutoCloseable {
  /** Elements per cache line; every vector starts at one. */
  private static final int LINE = 16;

  /**
   * 256 bytes, the alignment of a device's own allocations; the activations start at such a
   * boundary.
   */
  private static final int BOUNDARY = 64;

  private final DeviceArena arena;
  final DeviceVector parameters;
  final DeviceVector start;
  final DeviceVector gradient;
  final DeviceVector[] moments;
  final @Nullable DeviceVector transfer;
  final @Nullable DeviceVector sum;

  /** The optimizer's workspace. */
  final DeviceVector work;

  /** n elements on the host. */
  final Float32Vector exchange;

  /**
   * Allocates, and gives the model its part.
   *
   * @param moments vectors that the optimizer keeps
   * @param workspace scratch elements for its steps
   * @param asynchronous whether to add a buffer for copies during steps
   * @param summing whether to add one for a sum of gradients
   * @throws org.estafette.device.DeviceMemoryException if the device has too little memory; nothing
   *     is allocated then
   * @throws IllegalArgumentException if the model asks for a negative size
   */
  TrainerMemory(
      Device device,
      Model model,
      int moments,
      long workspace,
      boolean asynchronous,
      boolean summing) {
    long n = model.layout().length();
    ModelMemory requested = model.memory();
    long activations = requested.elements();
    if (activations < 0) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "%s: memory of elements()=%d (expected >= 0)",
              model.getClass().getName(),
              activations));
    }
    int own = 3 + moments;
    int count = own + (asynchronous ? 1 : 0) + (summing ? 1 : 0);
    long stride = ceil(n, LINE);
    long vectorsAndWork = Math.addExact(count * stride, workspace);
    long activationsOffset = activations == 0 ? vectorsAndWork : ceil(vectorsAndWork, BOUNDARY);
    arena =
        device.allocate(
            purpose(model, vectorsAndWork, requested),
            Math.addExact(activationsOffset, activations));
    try {
      DeviceVector[] vectors = new DeviceVector[count];
      for (int i = 0; i < count; i++) {
        vectors[i] = arena.all().slice(i * stride, n);
      }
      parameters = vectors[0];
      start = vectors[1];
      gradient = vectors[2];
      this.moments = Arrays.copyOfRange(vectors, 3, own);
      transfer = asynchronous ? vectors[own] : null;
      sum = summing ? vectors[count - 1] : null;
      work = arena.all().slice(count * stride, workspace);
      exchange = Float32Vector.allocate(n);
      if (activations > 0) {
        requested.workIn(arena.all().slice(activationsOffset, activations));
      }
    } catch (RuntimeException | Error e) {
      arena.close();
      throw e;
    }
  }

  private static long ceil(long elements, int multiple) {
    return (elements + multiple - 1) / multiple * multiple;
  }

  /**
   * Describes the parts for the out-of-memory message: the remedy depends on which one is large.
   */
  private static String purpose(Model model, long vectors, ModelMemory requested) {
    String own =
        String.format(
            Locale.ROOT,
            "a trainer with parameters, gradient and moments of %s (%,d elements)",
            model.layout(),
            vectors);
    return requested.elements() == 0
        ? own
        : String.format(
            Locale.ROOT,
            "%s and %s (%,d elements)",
            own,
            requested.purpose(),
            requested.elements());
  }

  @Override
  public void close() {
    arena.close();
  }
}
