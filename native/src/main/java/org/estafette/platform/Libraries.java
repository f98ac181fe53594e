package org.estafette.platform;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The native libraries that Estafette itself loads from jars on one platform. A release keeps these
 * files; ND4J, Snappy, LZ4 and Zstandard find their own.
 */
public record Libraries(Platform platform) {
  /** A library that comes in a jar. */
  public enum Bundled {
    ONE_DNN,
    OPEN_BLAS,
    TOKENIZERS
  }

  /** A library for matrix products. */
  public enum Blas {
    ONE_DNN("oneDNN"),
    OPEN_BLAS("OpenBLAS"),
    ACCELERATE("Accelerate");

    private final String title;

    Blas(String title) {
      this.title = title;
    }

    /** Its name in a sentence. */
    public String title() {
      return title;
    }
  }

  /** Apple's framework. Only the system's loader knows this name: there is no such file. */
  public static final String ACCELERATE =
      "/System/Library/Frameworks/Accelerate.framework/Accelerate";

  /**
   * Microsoft's runtime. Java has loaded its own copies of all but OpenMP, and Windows binds
   * imports to the copy that came first.
   */
  private static final String VISUAL_C = "org/bytedeco/javacpp/windows-x86_64/";

  /** The Maven classifier of JavaCPP's and ND4J's jars, and the folder of the libraries in them. */
  public String classifier() {
    return platform.id().replace("macos", "macosx");
  }

  /**
   * The class-path resources of a library in the order of loading: each may import those before it,
   * and the last is the library itself. Empty if it does not exist for the platform.
   */
  public List<String> resources(Bundled library) {
    if (!Platform.RELEASED.contains(platform)) {
      return List.of();
    }
    return switch (library) {
      case ONE_DNN -> oneDnn();
      case OPEN_BLAS -> openBlas();
      case TOKENIZERS -> tokenizers();
    };
  }

  /**
   * The libraries for matrix products, the preferred one first. On Arm the bundled oneDNN has only
   * its portable product, while OpenBLAS has kernels for NEON.
   */
  public List<Blas> blas() {
    if (platform.cpu() != Platform.Cpu.ARM64 && platform.os() != Platform.Os.MACOS) {
      return List.of(Blas.ONE_DNN, Blas.OPEN_BLAS);
    }
    return platform.os() == Platform.Os.MACOS
        ? List.of(Blas.ACCELERATE, Blas.OPEN_BLAS, Blas.ONE_DNN)
        : List.of(Blas.OPEN_BLAS, Blas.ONE_DNN);
  }

  /**
   * The name under which the system's loader knows the OpenMP runtime of a loaded oneDNN. Empty
   * where its functions are found through oneDNN, because a lookup also searches the imports.
   */
  public Optional<String> openMp() {
    return platform.os() == Platform.Os.WINDOWS ? Optional.of("vcomp140.dll") : Optional.empty();
  }

  /**
   * Whether this is a Windows without a system-wide runtime of Visual C++. Most Pythons bring only
   * the part for C, but conda's has all of it.
   */
  public boolean lacksVisualCpp(Map<String, String> environment) {
    return platform.os() == Platform.Os.WINDOWS
        && platform
            .tools(environment)
            .variable("SystemRoot")
            .filter(windows -> Files.notExists(Path.of(windows, "System32", "msvcp140.dll")))
            .isPresent();
  }

  private List<String> oneDnn() {
    String folder = "org/bytedeco/dnnl/" + classifier() + "/";
    return switch (platform.os()) {
      case WINDOWS ->
          List.of(
              VISUAL_C + "vcruntime140.dll",
              VISUAL_C + "vcruntime140_1.dll",
              VISUAL_C + "msvcp140.dll",
              VISUAL_C + "vcomp140.dll",
              folder + "dnnl.dll");
      // Its search path does not lead to libomp, which is found only if it is loaded already.
      case MACOS -> List.of(folder + "libomp.dylib", folder + "libdnnl.3.dylib");
      default -> List.of(folder + "libgomp.so.1", folder + "libdnnl.so.3");
    };
  }

  private List<String> openBlas() {
    String folder = "org/bytedeco/openblas/" + classifier() + "/";
    return switch (platform.os()) {
      case WINDOWS -> List.of(folder + "libopenblas.dll");
      case MACOS -> List.of(folder + "libopenblas.0.dylib");
      default ->
          platform.cpu() == Platform.Cpu.ARM64
              ? List.of(folder + "libgfortran.so.4", folder + "libopenblas.so.0")
              : List.of(
                  folder + "libquadmath.so.0",
                  folder + "libgfortran.so.5",
                  folder + "libopenblas.so.0");
    };
  }

  private List<String> tokenizers() {
    String cpu = platform.cpu() == Platform.Cpu.ARM64 ? "aarch64" : "x86_64";
    return switch (platform.os()) {
      case WINDOWS ->
          List.of(VISUAL_C + "vcruntime140.dll", "native/lib/win-" + cpu + "/cpu/tokenizers.dll");
      case MACOS -> List.of("native/lib/osx-" + cpu + "/cpu/libtokenizers.dylib");
      default -> List.of("native/lib/linux-" + cpu + "/cpu/libtokenizers.so");
    };
  }
}
