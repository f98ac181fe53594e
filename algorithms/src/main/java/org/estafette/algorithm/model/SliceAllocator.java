package org.estafette.algorithm.model;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.estafette.device.DeviceVector;

/** A bump allocator: hands out consecutive, aligned slices of a block of device memory. */
public final class SliceAllocator {
  /** 64 bytes. */
  private static final int ALIGNMENT = 16;

  private final DeviceVector all;
  private final Map<Use, DeviceVector> shared = new HashMap<>();
  private long end;

  private record Use(String purpose, long elements) {}

  /** Allocates from {@code all}, whose elements must be aligned to 64 bytes. */
  public SliceAllocator(DeviceVector all) {
    this.all = all;
  }

  /** The number of elements that {@code allocations} needs. */
  public static long elements(Consumer<SliceAllocator> allocations) {
    SliceAllocator unbounded = unbounded();
    allocations.accept(unbounded);
    return unbounded.end;
  }

  /** An allocator without memory, whose slices must not be used. */
  static SliceAllocator unbounded() {
    return new SliceAllocator(new DeviceVector(0, Long.MAX_VALUE));
  }

  public DeviceVector next(long elements) {
    DeviceVector piece = all.slice(end, elements);
    end += (elements + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    return piece;
  }

  /** The same slice for all who ask with this purpose and size, and use it one after another. */
  public DeviceVector shared(String purpose, long elements) {
    return shared.computeIfAbsent(new Use(purpose, elements), _ -> next(elements));
  }

  /** The {@link #next} slice, or else a {@link #shared} one. */
  public DeviceVector ownOrShared(boolean own, String purpose, long elements) {
    return own ? next(elements) : shared(purpose, elements);
  }
}
