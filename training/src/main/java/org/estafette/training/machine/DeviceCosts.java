package org.estafette.training.machine;

import java.util.function.ToLongFunction;
import org.estafette.device.Device;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Item;
import org.estafette.memory.Footprint.Place;
import org.estafette.memory.Layout;

/**
 * What memory really takes on a device of the built-in engine. Trainers and models count four bytes
 * for an element and nothing else, which is true of the CPU alone.
 */
public final class DeviceCosts {
  /** An allowance for what the driver takes of a GPU for each further process that uses it. */
  public static final long PROCESS = 500_000_000;

  /** More than a trainer or a validation allocates. */
  private static final int ARENAS = 4;

  private final int element;
  private final long unit;
  private final long thread;

  public DeviceCosts(Device device) {
    this.element = device.bytesPerElement();
    this.unit = device.allocationUnit();
    this.thread = device.bytesPerThread() + ARENAS * (unit - 1);
  }

  /** What a thread takes whose arenas are counted as so many bytes. */
  public long ofThread(long counted) {
    return ofArenas(counted) + thread;
  }

  /** The reverse: how much a thread may count with, if so many bytes are free. */
  public long counted(long bytes) {
    return element == Float.BYTES
        ? bytes - thread
        : Math.floorDiv(bytes - thread, element) * Float.BYTES;
  }

  /** As {@link #ofThread(long)}, item by item. */
  public Footprint ofThread(String holder, Footprint counted) {
    return new Footprint(
            counted.items().stream()
                .map(i ->
                    i.place() == Place.DEVICE
                        ? new Item(i.holder(), i.purpose(), i.place(), ofArenas(i.bytes()))
                        : i)
                .toList())
        .plus(Footprint.of(holder, "workspace of its thread", Place.DEVICE, thread));
  }

  private long ofArenas(long counted) {
    return counted + counted / Float.BYTES * (element - Float.BYTES);
  }

  /**
   * What a frozen model takes beyond its size, because each matrix is allocated by itself.
   *
   * @param bytes of a tensor, by its name
   */
  public long rounding(Layout base, ToLongFunction<String> bytes) {
    return unit == 1
        ? 0
        : base.tensors().stream()
            .filter(tensor -> tensor.shape().size() > 1)
            .mapToLong(tensor -> Math.floorMod(-bytes.applyAsLong(tensor.name()), unit))
            .sum();
  }
}
