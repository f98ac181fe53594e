package org.estafette.device;

/** An asynchronous copy from or to a device. */
public interface PendingCopy extends AutoCloseable {
  PendingCopy DONE = () -> {};

  void await();

  /** Whether the copy is complete. Must be called by the thread that uses the device. */
  default boolean arrived() {
    return true;
  }

  /** Waits until the copy is complete, so that its memory can be reused safely. */
  @Override
  default void close() {
    await();
  }
}
