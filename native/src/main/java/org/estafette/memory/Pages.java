package org.estafette.memory;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives the memory of a large vector back to the operating system while nobody needs its values.
 * The vector stays valid, so a late reader cannot crash the process, and it takes memory again when
 * it is written.
 */
public final class Pages {
  /** Smaller vectors save little, and their rounds are too short to pay for the page faults. */
  private static final long MIN_BYTES = 32L << 20;

  /** A multiple of every page size in use. */
  private static final long BOUNDARY = 64L << 10;

  private static final boolean LINUX = "Linux".equals(System.getProperty("os.name"));
  private static final int MADV_DONTNEED = 4;
  private static final int MADV_HUGEPAGE = 14;

  private static final Set<Float32Vector> PINNED = ConcurrentHashMap.newKeySet();

  private Pages() {}

  /**
   * Keeps the vector's memory until {@link #unpinned}: a GPU would go on using the pages that it
   * has pinned, while the host would get new ones.
   */
  public static void pinned(Float32Vector vector) {
    PINNED.add(vector);
  }

  /** Ends {@link #pinned}. */
  public static void unpinned(Float32Vector vector) {
    PINNED.remove(vector);
  }

  /** Whether {@link #release} frees a vector of that size. */
  public static boolean releases(long bytes) {
    return LINUX && bytes >= MIN_BYTES;
  }

  /** Frees the vector's memory if it is large. Its values are undefined afterwards. */
  // No finally block is needed around the fence: if the call throws, nothing uses the memory.
  @SuppressWarnings("ReachabilityFenceUsage")
  public static void release(FlatVector vector) {
    if (vector instanceof Float32Vector f
        && releases(f.segment().byteSize())
        && !PINNED.contains(f)) {
      // The pages at both ends may hold something else, too.
      long from = Math.ceilDiv(f.address(), BOUNDARY) * BOUNDARY;
      long to = (f.address() + f.segment().byteSize()) / BOUNDARY * BOUNDARY;
      Advice.give(from, to - from, MADV_DONTNEED);
      Advice.give(from, to - from, MADV_HUGEPAGE); // Fewer faults when it is written again.
      Reference.reachabilityFence(f);
    }
  }

  /** The binding of madvise, which is made on first use. */
  private static final class Advice {
    private static final MethodHandle MADVISE =
        Linker.nativeLinker()
            .downcallHandle(
                Linker.nativeLinker().defaultLookup().findOrThrow("madvise"),
                FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));

    /** Ignores errors, after which the memory simply stays. */
    static void give(long address, long bytes, int advice) {
      try {
        int _ = (int) MADVISE.invokeExact(address, bytes, advice);
      } catch (Throwable e) {
        throw new IllegalStateException("madvise could not be called", e);
      }
    }
  }
}
