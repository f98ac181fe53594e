package org.estafette.device.cuda;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.estafette.notice.Texts;

/**
 * Links the functions of a native library. Addresses are passed as longs, which avoids an
 * allocation per call.
 */
final class Binding {
  private static final int MAX_TEXT = 4096;

  private final SymbolLookup symbols;
  private final String library;
  private final Map<String, MethodHandle> declared = new HashMap<>();

  /**
   * @param library the library's name in error messages
   */
  Binding(SymbolLookup symbols, String library) {
    this.symbols = symbols;
    this.library = library;
  }

  /** Links a function that returns an int. */
  MethodHandle link(String name, MemoryLayout... arguments) throws CudaUnavailableException {
    MemorySegment symbol =
        symbols
            .find(name)
            .orElseThrow(() ->
                new CudaUnavailableException(
                    Texts.format(
                        "%s has no function %s: it is too old or the wrong library.",
                        library, name)));
    return Linker.nativeLinker().downcallHandle(symbol, FunctionDescriptor.of(JAVA_INT, arguments));
  }

  /**
   * Links a function for {@link #invoke}, where its name has no version suffix. Call it only before
   * the binding is shared between threads.
   */
  void declare(String name, MemoryLayout... arguments) throws CudaUnavailableException {
    declared.put(name.replace("_v2", ""), link(name, arguments));
  }

  /**
   * Calls a declared function and returns its status. For infrequent calls: boxes the arguments.
   */
  int invoke(String function, Object... arguments) {
    try {
      return (int)
          Objects.requireNonNull(declared.get(function), "not declared")
              .invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw notCalled(function, e);
    }
  }

  /**
   * Throws unless the status code is 0.
   *
   * @param errorText describes a code; from {@link #linkText}
   */
  static void check(MethodHandle errorText, int code, String function, String doing) {
    if (code != 0) {
      String text;
      try {
        text = text(((MemorySegment) errorText.invokeExact(code)).address());
      } catch (Throwable e) {
        text = "unknown";
      }
      throw new CudaException(function, code, text, doing);
    }
  }

  /** Links a function that takes an int and returns a string. */
  MethodHandle linkText(String name) throws CudaUnavailableException {
    MemorySegment symbol =
        symbols
            .find(name)
            .orElseThrow(() -> new CudaUnavailableException(library + " has no function " + name));
    return Linker.nativeLinker().downcallHandle(symbol, FunctionDescriptor.of(ADDRESS, JAVA_INT));
  }

  /** Reads the C string at an address. */
  static String text(long address) {
    return address == 0 ? "" : MemorySegment.ofAddress(address).reinterpret(MAX_TEXT).getString(0);
  }

  /** The exception for a failed downcall, which is a bug in this program. */
  static CudaException notCalled(String function, Throwable e) {
    return new CudaException(function + " could not be called", e);
  }

  /** Allocates a zeroed output parameter. */
  static MemorySegment slot(Arena arena) {
    return arena.allocate(JAVA_LONG);
  }
}
