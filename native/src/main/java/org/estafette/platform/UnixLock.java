package org.estafette.platform;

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
final class UnixLock implements Flock {
  private static final int O_RDWR = 2;

  /** LOCK_EX and LOCK_NB. */
  private static final int LOCK_FLAGS = 2 | 4;

  private static final int ENOENT = 2;

  private static final StructLayout STATE = Linker.Option.captureStateLayout();
  private static final long ERRNO =
      STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
  private static final MethodHandle OPEN = function("open", ADDRESS, JAVA_INT);
  private static final MethodHandle FLOCK = function("flock", JAVA_INT, JAVA_INT);
  private static final MethodHandle CLOSE = function("close", JAVA_INT);

  private int descriptor;

  private UnixLock(int descriptor) {
    this.descriptor = descriptor;
  }

  static @Nullable Flock tryLock(String file, boolean mac) {
    int closeOnExec = mac ? 0x1000000 : 0x80000;
    int wouldBlock = mac ? 35 : 11;
    try (Arena arena = Arena.ofConfined()) {
      int descriptor = call(OPEN, arena.allocateFrom(file), O_RDWR | closeOnExec);
      if (descriptor == -ENOENT) {
        return null;
      }
      if (descriptor >= 0 && call(FLOCK, descriptor, LOCK_FLAGS) == -wouldBlock) {
        call(CLOSE, descriptor);
        return null;
      }
      return new UnixLock(descriptor);
    }
  }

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
