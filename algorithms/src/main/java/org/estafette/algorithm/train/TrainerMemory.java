package org.estafette.algorithm.train;

import java.util.Arrays;
import java.util.Objects;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelMemory;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Pages;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * A trainer's memory: one arena with its vectors of n elements each, followed by the model's
 * activations. What only some uses need is allocated when it is first asked for.
 */
final class TrainerMemory implements AutoCloseable {
  private final Device device;
  private final TrainerVectors plan;
  private final DeviceArena arena;
  final DeviceVector parameters;
  final DeviceVector gradient;
  final DeviceVector[] moments;
  final @Nullable DeviceVector transfer;
  final @Nullable DeviceVector sum;

  final DeviceVector work;

  private long used;
  private @Nullable DeviceArena startArena;
  private @Nullable DeviceVector ownStart;
  private @Nullable Lease sharedStart;
  private @Nullable Float32Vector exchange;

  /**
   * Allocates, and gives the model its part.
   *
   * @throws org.estafette.device.DeviceMemoryException if the device has too little memory; nothing
   *     is allocated then
   */
  TrainerMemory(Device device, Model model, TrainerVectors plan) {
    this.device = device;
    this.plan = plan;
    arena =
        device.allocate(
            purpose(model, plan.own()),
            Math.addExact(plan.activationsOffset(), plan.activations()));
    try {
      parameters = next();
      ownStart = plan.onHost() ? null : next();
      gradient = next();
      moments = new DeviceVector[plan.moments()];
      Arrays.setAll(moments, i -> next());
      transfer = plan.transfer() ? next() : null;
      sum = plan.sum() ? next() : null;
      work = arena.all().slice(used, plan.workspace());
      if (plan.activations() > 0) {
        model.memory().workIn(arena.all().slice(plan.activationsOffset(), plan.activations()));
      }
    } catch (RuntimeException | Error e) {
      arena.close();
      throw e;
    }
  }

  private DeviceVector next() {
    DeviceVector vector = arena.all().slice(used, plan.length());
    used += plan.stride();
    return vector;
  }

  /**
   * Describes the parts for the out-of-memory message: the remedy depends on which one is large.
   */
  private static String purpose(Model model, long vectors) {
    ModelMemory requested = model.memory();
    String own =
        Texts.format(
            "a trainer with parameters, gradient and moments of %s (%,d elements)",
            model.layout(), vectors);
    return requested.elements() == 0
        ? own
        : Texts.format("%s and %s (%,d elements)", own, requested.purpose(), requested.elements());
  }

  /** Whether the device can read and write vectors of the host in place. */
  boolean onHost() {
    return plan.onHost();
  }

  /** Views a host vector as a vector of such a device. The caller keeps it reachable. */
  static DeviceVector inPlace(Float32Vector vector) {
    return new DeviceVector(vector.address(), vector.length());
  }

  /** The parameters from which the round started; only to be read. */
  DeviceVector start() {
    return sharedStart == null ? ownStart() : inPlace((Float32Vector) sharedStart.vector());
  }

  /** Makes a copy of these parameters the start. */
  void copyStart(DeviceVector from) {
    dropSharedStart();
    device.copy(from, ownStart());
  }

  /** Makes a float32 vector of the host the start, and holds it until it is replaced or dropped. */
  void shareStart(Lease from) {
    Lease held = from.retain();
    dropSharedStart();
    sharedStart = held;
    if (ownStart != null) {
      release(ownStart);
    }
  }

  /** The trainer's own vector for the start. */
  DeviceVector ownStart() {
    if (ownStart == null) {
      startArena = device.allocate("the start of a round", plan.length());
      ownStart = startArena.all();
    }
    return ownStart;
  }

  /** Lets go of a start that is read in place. */
  void dropSharedStart() {
    if (sharedStart != null) {
      sharedStart.close();
      sharedStart = null;
    }
  }

  /** Frees a large vector in main memory until it is written again; its values are lost. */
  void release(DeviceVector vector) {
    if (plan.onHost()) {
      Pages.release(Objects.requireNonNull(device.onHost(vector)));
    }
  }

  /** n elements on the host, for vectors of another precision. */
  Float32Vector exchange() {
    if (exchange == null) {
      exchange = Float32Vector.allocate(plan.length());
    }
    return exchange;
  }

  @Override
  public void close() {
    dropSharedStart();
    if (startArena != null) {
      startArena.close();
    }
    arena.close();
  }
}
