package org.estafette.kernel;

import java.lang.foreign.Arena;
import java.lang.foreign.SymbolLookup;
import java.nio.file.Path;
import java.util.List;
import java.util.NoSuchElementException;
import org.estafette.platform.Libraries;
import org.estafette.platform.Platform;

/** The bundled OpenBLAS, single-threaded. */
final class GemmOpenBlas {
  static final String NAME = "openblas";
  static final String FOLDER = "openblas-bytedeco";

  private GemmOpenBlas() {}

  static Gemm open() throws GemmUnavailableException {
    List<String> resources =
        NativeLibraries.resources(Platform.current(), Libraries.Bundled.OPEN_BLAS, "OpenBLAS");
    try (NativeLibraries.Folder folder =
        NativeLibraries.extract(FOLDER, resources.toArray(String[]::new))) {
      // It finds what it imports in its own folder.
      return open(folder.resolve(NativeLibraries.fileName(resources.getLast())));
    }
  }

  private static Gemm open(Path file) throws GemmUnavailableException {
    try {
      SymbolLookup library = SymbolLookup.libraryLookup(file, Arena.global());
      // For the whole process.
      GemmCblas.set(library.findOrThrow("openblas_set_num_threads"), 1);
      return new GemmCblas(
          NAME, "OpenBLAS (cblas_sgemm), one thread per caller", library, () -> {});
    } catch (IllegalArgumentException
        | NoSuchElementException
        | IllegalCallerException
        | ExceptionInInitializerError
        | NoClassDefFoundError e) {
      throw GemmUnavailableException.notLoaded("OpenBLAS in " + file.getParent(), e);
    }
  }
}
