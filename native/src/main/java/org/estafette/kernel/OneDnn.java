package org.estafette.kernel;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.estafette.platform.Libraries.Bundled.ONE_DNN;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.List;
import org.estafette.platform.Libraries;
import org.estafette.platform.Platform;

/** The bundled oneDNN library, limited to the thread that calls it. */
final class OneDnn {
  private static final String FOLDER = "onednn-3.11-1.5.13";

  /** Folder of the libraries; set before {@link Library} is initialised. */
  private static volatile Path libraries = Path.of(".");

  private static boolean loaded;

  private OneDnn() {}

  /** Extracts the library from the class path and loads it, unless that was done before. */
  static synchronized void load() throws GemmUnavailableException {
    if (loaded) {
      return;
    }
    List<String> resources = NativeLibraries.resources(Platform.current(), ONE_DNN, "oneDNN");
    try (NativeLibraries.Folder folder =
        NativeLibraries.extract(FOLDER, resources.toArray(String[]::new))) {
      libraries = folder.path();
      // Calls it now, so that a broken library is detected here and not during training.
      ensureOneThread();
    } catch (ExceptionInInitializerError | NoClassDefFoundError e) {
      throw GemmUnavailableException.notLoaded("oneDNN in " + libraries, e);
    }
    loaded = true;
  }

  static MethodHandle function(String name, FunctionDescriptor descriptor) {
    return Linker.nativeLinker().downcallHandle(Library.SYMBOLS.findOrThrow(name), descriptor);
  }

  /** Links a matrix product that has the signature of {@code dnnl_sgemm}. */
  static MethodHandle gemm(String name) {
    return function(
        name,
        FunctionDescriptor.of(
            JAVA_INT,
            JAVA_BYTE,
            JAVA_BYTE,
            JAVA_LONG,
            JAVA_LONG,
            JAVA_LONG,
            JAVA_FLOAT,
            JAVA_LONG,
            JAVA_LONG,
            JAVA_LONG,
            JAVA_LONG,
            JAVA_FLOAT,
            JAVA_LONG,
            JAVA_LONG));
  }

  /** Whether the library may use these instructions of x86: a {@code dnnl_cpu_isa_t}. */
  static boolean has(int instructions) {
    if (Platform.current().cpu() != Platform.Cpu.X86_64) {
      return false; // The same bits stand for other instructions there.
    }
    try {
      int all = (int) Library.INSTRUCTIONS.invokeExact();
      return (all & instructions) == instructions;
    } catch (Throwable e) {
      throw new IllegalStateException("dnnl_get_effective_cpu_isa could not be called", e);
    }
  }

  /**
   * Limits OpenMP to one thread for the calling thread. Must precede every product, because ND4J
   * shares the OpenMP runtime and raises the limit again. It only stores a number.
   */
  static void ensureOneThread() {
    // Outside the try block, so that load() sees if the library cannot be initialised.
    MethodHandle setThreads = Library.SET_THREADS;
    try {
      setThreads.invokeExact(1);
    } catch (Throwable e) {
      throw new IllegalStateException("omp_set_num_threads could not be called", e);
    }
  }

  private static final class Library {
    private static final Libraries NAMES = Platform.current().libraries();

    static final SymbolLookup SYMBOLS = open();

    /**
     * The function of the OpenMP runtime that oneDNN actually uses, which need not be the bundled
     * one.
     */
    static final MethodHandle SET_THREADS =
        Linker.nativeLinker()
            .downcallHandle(
                NAMES
                    .openMp()
                    .map(name -> SymbolLookup.libraryLookup(name, Arena.global()))
                    .orElse(SYMBOLS)
                    .findOrThrow("omp_set_num_threads"),
                FunctionDescriptor.ofVoid(JAVA_INT));

    static final MethodHandle INSTRUCTIONS =
        function("dnnl_get_effective_cpu_isa", FunctionDescriptor.of(JAVA_INT));

    private static SymbolLookup open() {
      // oneDNN finds those before it, unless the process has others of the same name already.
      return NAMES.resources(ONE_DNN).stream().map(Library::open).toList().getLast();
    }

    private static SymbolLookup open(String resource) {
      return SymbolLookup.libraryLookup(
          libraries.resolve(NativeLibraries.fileName(resource)), Arena.global());
    }
  }
}
