package org.estafette.kernel;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock by the C library's {@code flock}, as Python's filelock takes it. On Linux these
 * locks and those of Java's {@code FileChannel} do not see each other. It also excludes other
 * threads of this process.
 */
public final class Flock implements AutoCloseable {
  private static final boolean MAC = System.getProperty("os.name").startsWith("Mac");

  /** O_RDWR and O_CLOEXEC. */
  private static final int OPEN_FLAGS = 2 | (MAC ? 0x1000000 : 0x80000);

  /** LOCK_EX and LOCK_NB. */
  private static final int LOCK_FLAGS = 2 | 4;

  private static final int ENOENT = 2;
  private static final int EWOULDBLOCK = MAC ? 35 : 11;

  private static final StructLayout STATE = Linker.Option.captureStateLayout();
  private static final long ERRNO =
      STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
  private static final MethodHandle OPEN = function("open", ADDRESS, JAVA_INT);
  private static final MethodHandle FLOCK = function("flock", JAVA_INT, JAVA_INT);
  private static final MethodHandle CLOSE = function("close", JAVA_INT);

  private int descriptor;

  private Flock(int descriptor) {
    this.descriptor = descriptor;
  }

  /**
   * Locks an existing file without waiting. Where files cannot be locked, the result locks nothing.
   *
   * @return null if somebody else has the lock, or has just deleted the file
   */
  public static @Nullable Flock tryLock(String file) {
    try (Arena arena = Arena.ofConfined()) {
      int descriptor = call(OPEN, arena.allocateFrom(file), OPEN_FLAGS);
      if (descriptor == -ENOENT) {
        return null;
      }
      if (descriptor >= 0 && call(FLOCK, descriptor, LOCK_FLAGS) == -EWOULDBLOCK) {
        call(CLOSE, descriptor);
        return null;
      }
      return new Flock(descriptor);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(String name, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name),
        FunctionDescriptor.of(JAVA_INT, parameters),
        Linker.Option.captureCallState("errno"));
  }

  /** The function's result, or minus errno if it fails. */
  private static int call(MethodHandle function, Object... arguments) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(STATE);
      int result = (int) function.bindTo(state).invokeWithArguments(arguments);
      return result < 0 ? -state.get(JAVA_INT, ERRNO) : result;
    } catch (Throwable t) {
      throw new IllegalStateException("a C function throws nothing", t);
    }
  }

  @Override
  public void close() {
    if (descriptor >= 0) {
      call(CLOSE, descriptor);
      descriptor = -1;
    }
  }
}
