package org.estafette.algorithm.model;

import java.util.function.Function;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * A model's working memory: provided by the trainer, or else allocated on first use. Not
 * thread-safe.
 *
 * @param <A> the buffers sliced from the memory
 */
public final class ModelWorkspace<A> implements ModelMemory, AutoCloseable {
  private static final long ALIGNMENT = 64;

  private final Device device;
  private final String purpose;
  private final long elements;
  private final Function<DeviceVector, A> slicer;
  private @Nullable DeviceArena own;
  private @Nullable A buffers;
  private boolean closed;

  /**
   * Allocates nothing.
   *
   * @param purpose what the memory holds, in words
   * @param elements 4-byte elements that are needed
   * @param slicer slices the zeroed memory into the model's buffers; called once
   */
  public ModelWorkspace(
      Device device, String purpose, long elements, Function<DeviceVector, A> slicer) {
    this.device = device;
    this.purpose = purpose;
    this.elements = elements;
    this.slicer = slicer;
  }

  @Override
  public String purpose() {
    return purpose;
  }

  @Override
  public long elements() {
    return elements;
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalArgumentException if the memory is too short or not aligned
   * @throws IllegalStateException if it already has memory, or the model is closed
   */
  @Override
  public void workIn(DeviceVector memory) {
    if (buffers != null || closed) {
      String state =
          closed ? "is closed" : own == null ? "already has memory" : "has allocated its own";
      throw new IllegalStateException(
          Texts.format(
              "%s: memory was given to a model that %s (expected once, before its first loss;"
                  + " create one model per trainer)",
              purpose, state));
    }
    if (memory.length() < elements || memory.address() % ALIGNMENT != 0) {
      throw new IllegalArgumentException(
          Texts.format(
              "%s: memory of %d elements at address 0x%x (expected at least elements()=%d"
                  + " at a multiple of %d)",
              purpose, memory.length(), memory.address(), elements, ALIGNMENT));
    }
    buffers = slicer.apply(memory);
  }

  /**
   * The buffers. The first call allocates them if no memory was provided.
   *
   * @throws org.estafette.device.DeviceMemoryException if the device has too little memory
   * @throws IllegalStateException if the model is closed
   */
  public A get() {
    A known = buffers;
    return known == null ? allocate() : known;
  }

  private A allocate() {
    if (closed) {
      throw new IllegalStateException(purpose + ": the model is closed (expected no more losses)");
    }
    DeviceArena arena = device.allocate(purpose, elements);
    try {
      A created = slicer.apply(arena.all());
      own = arena;
      buffers = created;
      return created;
    } catch (RuntimeException | Error e) {
      arena.close();
      throw e;
    }
  }

  @Override
  public void close() {
    closed = true;
    buffers = null;
    if (own != null) {
      own.close();
    }
  }
}
