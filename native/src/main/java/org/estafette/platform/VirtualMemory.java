package org.estafette.platform;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/**
 * Maps huge pages, and gives pages back to the system. Only Linux does either on request: macOS has
 * pages of 16 KiB and no larger ones, and Windows has no such functions in its C library.
 */
public final class VirtualMemory {
  /** A multiple of every page size in use. */
  public static final long PAGE_BOUNDARY = 64L << 10;

  private static final int READ_WRITE = 3;
  private static final int PRIVATE_ANONYMOUS = 0x22;
  private static final int MADV_DONTNEED = 4;
  private static final int MADV_HUGEPAGE = 14;

  private final boolean linux;

  VirtualMemory(Platform platform) {
    this.linux = platform.os() == Platform.Os.LINUX;
  }

  /** Whether {@link #release} frees anything. */
  public boolean releases() {
    return linux;
  }

  /** The address of new memory that is filled with zeros; −1 if it cannot be had this way. */
  public long map(long bytes) {
    if (!linux) {
      return -1;
    }
    try {
      return (long) Mapping.MMAP.invokeExact(0L, bytes, READ_WRITE, PRIVATE_ANONYMOUS, -1, 0L);
    } catch (Throwable e) {
      throw new IllegalStateException("mmap could not be called", e);
    }
  }

  /** Frees what {@link #map} has returned. */
  public void unmap(long address, long bytes) {
    int status;
    try {
      status = (int) Mapping.MUNMAP.invokeExact(address, bytes);
    } catch (Throwable e) {
      throw new IllegalStateException("munmap could not be called", e);
    }
    if (status != 0) {
      throw new IllegalStateException("munmap of " + bytes + " bytes failed: status=" + status);
    }
  }

  /** Asks for huge pages. Ignores errors, which only affect speed. */
  public void adviseHuge(long address, long bytes) {
    advise(address, bytes, MADV_HUGEPAGE);
  }

  /** Frees whole pages, which stay valid. Ignores errors, after which the memory simply stays. */
  public void release(long address, long bytes) {
    advise(address, bytes, MADV_DONTNEED);
  }

  private void advise(long address, long bytes, int advice) {
    if (!linux) {
      return;
    }
    try {
      int _ = (int) Advice.MADVISE.invokeExact(address, bytes, advice);
    } catch (Throwable e) {
      throw new IllegalStateException("madvise could not be called", e);
    }
  }

  private static MethodHandle link(String name, FunctionDescriptor descriptor) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor);
  }

  /** The bindings of mmap and munmap, which are made on first use. */
  private static final class Mapping {
    static final MethodHandle MMAP =
        link(
            "mmap",
            FunctionDescriptor.of(
                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG));
    static final MethodHandle MUNMAP =
        link("munmap", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG));
  }

  private static final class Advice {
    static final MethodHandle MADVISE =
        link("madvise", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
  }
}
