package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * Memory that outlives a worker's process. It holds the codec's error buffer, so that the next
 * incarnation can send it.
 */
public interface PersistentMemory {
  /** Persists nothing. */
  PersistentMemory NONE =
      new PersistentMemory() {
        @Override
        public @Nullable MemorySegment previous() {
          return null;
        }

        @Override
        public @Nullable MemorySegment allocate(long bytes) {
          return null;
        }

        @Override
        public void publish() {}
      };

  /** The previous incarnation's memory; null if there is none. */
  @Nullable MemorySegment previous();

  /**
   * Allocates zeroed memory, aligned to 64 bytes; null if none is available. Called at most once.
   */
  @Nullable MemorySegment allocate(long bytes);

  /** Makes the new memory the one that the next incarnation finds. */
  void publish();
}
