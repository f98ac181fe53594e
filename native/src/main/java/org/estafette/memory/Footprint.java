package org.estafette.memory;

import java.util.List;
import java.util.stream.Stream;

/**
 * The large blocks of memory that a part of a run holds at its peak, and what for. Each part
 * derives this list and its allocations from the same plan; their sum is a run's estimate.
 */
public record Footprint(List<Item> items) {
  public static final Footprint NONE = new Footprint(List.of());

  public enum Place {
    HOST,

    /** The memory of the device that computes; main memory if that is the CPU. */
    DEVICE,

    /** Pages of a file in main memory, which the processes of a machine share. */
    FILE
  }

  /**
   * Blocks of one kind.
   *
   * @param holder who holds them, such as {@code worker}
   * @param purpose what they hold, such as {@code gradient}
   * @param bytes of all of them
   */
  public record Item(String holder, String purpose, Place place, long bytes) {}

  /** Leaves out empty items. */
  public Footprint {
    items = items.stream().filter(item -> item.bytes() > 0).toList();
  }

  public static Footprint of(String holder, String purpose, Place place, long bytes) {
    return new Footprint(List.of(new Item(holder, purpose, place, bytes)));
  }

  public Footprint plus(Footprint other) {
    return new Footprint(Stream.concat(items.stream(), other.items.stream()).toList());
  }

  /** The footprint of so many holders. */
  public Footprint times(int count) {
    return new Footprint(
        items.stream()
            .map(i -> new Item(i.holder(), i.purpose(), i.place(), i.bytes() * count))
            .toList());
  }

  public long bytes(Place place) {
    return items.stream().filter(item -> item.place() == place).mapToLong(Item::bytes).sum();
  }

  public long bytes() {
    return items.stream().mapToLong(Item::bytes).sum();
  }
}
