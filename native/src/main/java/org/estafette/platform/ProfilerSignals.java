package org.estafette.platform;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * Blocks the signals with which profilers interrupt a thread. Does nothing except on Linux.
 *
 * <p>For a long inner dimension, oneDNN's sgemm points the stack pointer at a buffer on the C heap.
 * A signal handler that runs meanwhile overwrites what lies below that buffer.
 */
public final class ProfilerSignals {
  private static final int BLOCK = 0;
  private static final int UNBLOCK = 1;
  private static final int SIGUSR2 = 12;
  private static final int SIGVTALRM = 26;
  private static final int SIGPROF = 27;

  static final ProfilerSignals LINUX = new ProfilerSignals(true);
  static final ProfilerSignals NONE = new ProfilerSignals(false);

  /** The binding, which is made on first use. */
  private static final class Mask {
    /** A {@code sigset_t}: bit n − 1 stands for signal n. */
    private static final MemorySegment SIGNALS = Arena.global().allocate(JAVA_LONG, 16);

    /**
     * The function {@code sigprocmask}, which acts on the calling thread as {@code pthread_sigmask}
     * does. The latter is in libc only since glibc 2.32.
     */
    private static final MethodHandle MASK =
        Linker.nativeLinker()
            .downcallHandle(
                Linker.nativeLinker().defaultLookup().findOrThrow("sigprocmask"),
                FunctionDescriptor.ofVoid(JAVA_INT, JAVA_LONG, JAVA_LONG));

    static {
      SIGNALS.set(JAVA_LONG, 0, (1L << SIGUSR2 | 1L << SIGVTALRM | 1L << SIGPROF) >>> 1);
    }
  }

  private final boolean masks;

  private ProfilerSignals(boolean masks) {
    this.masks = masks;
  }

  /** Blocks the signals for the calling thread. */
  public void block() {
    mask(BLOCK);
  }

  /** Unblocks the signals, which also delivers those that arrived meanwhile. */
  public void unblock() {
    mask(UNBLOCK);
  }

  private void mask(int how) {
    if (!masks) {
      return;
    }
    try {
      Mask.MASK.invokeExact(how, Mask.SIGNALS.address(), 0L);
    } catch (Throwable e) {
      throw new IllegalStateException("sigprocmask could not be called", e);
    }
  }
}
