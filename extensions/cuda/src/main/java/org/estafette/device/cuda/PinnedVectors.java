package org.estafette.device.cuda;

import java.util.ArrayList;
import java.util.List;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Pages;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pins host vectors, so that the GPUs can copy them directly. Pinning a large vector takes longer
 * than copying it once, so a vector is pinned when it is copied for the second time: the exchange
 * of updates reuses the same few vectors. Pinned vectors are kept reachable and are not unpinned
 * during a copy.
 *
 * <p>Shared by all GPUs: memory pinned by one GPU is pinned for all, and cannot be pinned twice.
 */
final class PinnedVectors {
  private static final int MAX_IDLE = 8;

  private static final long MIN_BYTES = 1L << 20;
  private static final int ALREADY_REGISTERED = 712;

  private static final Logger LOG = LoggerFactory.getLogger(PinnedVectors.class);

  private final CudaDriver driver;

  /** Ordered by last use, most recent last. */
  private final List<Pinned> pinned = new ArrayList<>();

  private final List<Float32Vector> seen = new ArrayList<>();
  private boolean unavailable;
  private int gpus;

  private static final class Pinned {
    final Float32Vector vector;
    final GpuContext owner;
    int copies;

    /** Whether its GPU was closed during a copy. */
    boolean orphaned;

    Pinned(Float32Vector vector, GpuContext owner) {
      this.vector = vector;
      this.owner = owner;
    }
  }

  PinnedVectors(CudaDriver driver) {
    this.driver = driver;
  }

  synchronized void open() {
    gpus++;
  }

  private int maxIdle() {
    return MAX_IDLE * Math.max(1, gpus);
  }

  /**
   * Pins the vector if worthwhile; returns whether it is pinned. It stays pinned until {@link
   * #copied}.
   *
   * @param gpu the GPU whose context is current
   * @param atOnce whether to pin it on first use
   */
  synchronized boolean pin(GpuContext gpu, Float32Vector vector, boolean atOnce) {
    Pinned known = find(vector);
    if (known == null) {
      if (unavailable || (!atOnce && !isWorthwhile(vector))) {
        return false;
      }
      known = register(gpu, vector);
      if (known == null) {
        return false;
      }
    }
    pinned.remove(known);
    pinned.add(known);
    known.copies++;
    return true;
  }

  /** Called when a copy has finished for which {@link #pin} returned true. */
  synchronized void copied(GpuContext gpu, Float32Vector vector) {
    Pinned p = find(vector);
    if (p != null) {
      p.copies--;
      if (p.orphaned && p.copies == 0) {
        pinned.remove(p);
        unpin(p);
      }
      shrink(gpu);
    }
  }

  private @Nullable Pinned find(Float32Vector vector) {
    for (Pinned p : pinned) {
      if (p.vector == vector) {
        return p;
      }
    }
    return null;
  }

  /** Whether the vector is large and was copied before. */
  private boolean isWorthwhile(Float32Vector vector) {
    if (vector.segment().byteSize() < MIN_BYTES) {
      return false;
    }
    boolean again = seen.removeIf(v -> v == vector);
    if (!again) {
      seen.add(vector);
      if (seen.size() > maxIdle()) {
        seen.removeFirst();
      }
    }
    return again;
  }

  private @Nullable Pinned register(GpuContext gpu, Float32Vector vector) {
    try {
      driver.registerHost(vector.address(), vector.segment().byteSize());
    } catch (CudaException e) {
      // ALREADY_REGISTERED only affects this vector, which shares a page with a pinned one. Any
      // other error is a limit on locked memory, so stop trying. Copies use the staging buffers
      // instead.
      if (e.code() != ALREADY_REGISTERED) {
        unavailable = true;
        LOG.warn(
            "host memory cannot be pinned, so copies to and from GPUs take longer and"
                + " block: {}; is the locked-memory limit too low (ulimit -l)?",
            e.getMessage());
      }
      return null;
    }
    Pages.pinned(vector);
    return new Pinned(vector, gpu);
  }

  /** Unpins the least recently used idle vectors. */
  private void shrink(GpuContext gpu) {
    for (int i = 0; i < pinned.size() && pinned.size() > maxIdle(); ) {
      if (pinned.get(i).copies == 0) {
        unpin(pinned.remove(i));
      } else {
        i++;
      }
    }
    gpu.makeCurrent();
  }

  private void unpin(Pinned p) {
    p.owner.makeCurrent();
    driver.unregisterHost(p.vector.address());
    Pages.unpinned(p.vector);
  }

  /** Unpins the vectors that this GPU has pinned, as soon as they are not being copied. */
  synchronized void close(GpuContext gpu) {
    gpus--;
    for (Pinned p : List.copyOf(pinned)) {
      if (p.owner == gpu && p.copies > 0) {
        p.orphaned = true;
      } else if (p.owner == gpu) {
        pinned.remove(p);
        unpin(p);
      }
    }
    if (gpus == 0) {
      seen.clear();
    }
  }
}
