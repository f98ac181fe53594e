package org.estafette.kernel;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * Blocks the signals with which profilers interrupt a thread, on Linux x86-64.
 *
 * <p>For a long inner dimension, oneDNN's sgemm points the stack pointer at a buffer on the C heap.
 * A signal handler that runs meanwhile overwrites what lies below that buffer.
 */
final class ProfilerSignals {
  private static final int BLOCK = 0;
  private static final int UNBLOCK = 1;
  private static final int SIGUSR2 = 12;
  private static final int SIGVTALRM = 26;
  private static final int SIGPROF = 27;

  /** A {@code sigset_t}: bit n − 1 stands for signal n. */
  private static final MemorySegment SIGNALS = Arena.global().allocate(JAVA_LONG, 16);

  /** Acts on the calling thread, like pthread_sigmask, which libc has only since glibc 2.32. */
  private static final MethodHandle MASK =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("sigprocmask"),
              FunctionDescriptor.ofVoid(JAVA_INT, JAVA_LONG, JAVA_LONG));

  static {
    SIGNALS.set(JAVA_LONG, 0, (1L << SIGUSR2 | 1L << SIGVTALRM | 1L << SIGPROF) >>> 1);
  }

  private ProfilerSignals() {}

  static void block() {
    mask(BLOCK);
  }

  /** Also delivers those that arrived meanwhile. */
  static void unblock() {
    mask(UNBLOCK);
  }

  private static void mask(int how) {
    try {
      MASK.invokeExact(how, SIGNALS.address(), 0L);
    } catch (Throwable e) {
      throw new IllegalStateException("sigprocmask could not be called", e);
    }
  }
}
