package org.estafette.kernel;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.util.NoSuchElementException;
import org.estafette.platform.Libraries;

/** Apple's Accelerate framework, which uses the matrix units of Apple's chips. */
final class GemmAccelerate {
  static final String NAME = "accelerate";

  /** {@code BLAS_THREADING_SINGLE_THREADED}. */
  private static final int SINGLE_THREADED = 1;

  private GemmAccelerate() {}

  static Gemm open() throws GemmUnavailableException {
    return open(Libraries.ACCELERATE);
  }

  /**
   * @param name for the system's loader
   */
  static Gemm open(String name) throws GemmUnavailableException {
    try {
      return of(SymbolLookup.libraryLookup(name, Arena.global()));
    } catch (IllegalArgumentException | NoSuchElementException | IllegalCallerException e) {
      throw GemmUnavailableException.notLoaded("Accelerate", e);
    }
  }

  static Gemm of(SymbolLookup library) {
    // Exists from macOS 15 on, and holds for the thread that calls it.
    MemorySegment threading = library.find("BLASSetThreading").orElse(null);
    return threading == null
        ? new GemmCblas(
            NAME, "Accelerate (cblas_sgemm), with threads of its own", library, () -> {})
        : new GemmCblas(
            NAME,
            "Accelerate (cblas_sgemm), one thread per caller",
            library,
            () -> GemmCblas.set(threading, SINGLE_THREADED));
  }
}
