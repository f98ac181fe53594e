package org.estafette.algorithm.model;

import org.estafette.device.DeviceVector;

/**
 * Device memory that a model needs besides parameters and gradient. The trainer allocates it in one
 * block with its own.
 */
public interface ModelMemory {
  /** For a model that manages its own memory. */
  ModelMemory ITS_OWN =
      new ModelMemory() {
        @Override
        public long elements() {
          return 0;
        }

        @Override
        public String purpose() {
          return "nothing";
        }

        @Override
        public void workIn(DeviceVector memory) {}
      };

  /** The number of 4-byte elements needed; may be 0. */
  long elements();

  /** Describes its content, for out-of-memory messages. */
  String purpose();

  /**
   * Provides the memory. Called at most once, before the first loss; a model that is used without
   * it allocates its own.
   *
   * @param memory at least {@link #elements} zeros, aligned to 64 bytes. The model has exclusive
   *     use until it is closed, but must not release it, nor use it after this method throws
   */
  void workIn(DeviceVector memory);
}
