package org.estafette.platform.cuda;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.platform.Platform;

/** What the CUDA libraries are called on one platform, and in which folders they may be. */
public record CudaFiles(Platform platform) {
  private static final Pattern LINUX = Pattern.compile("lib[a-zA-Z-]+\\.so\\.(\\d+)(?:\\..*)?");

  /** Some names append the minor version to the major one: nvrtc64_120_0.dll is of CUDA 12. */
  private static final Pattern WINDOWS =
      Pattern.compile("[a-zA-Z-]+64_(1\\d|\\d)\\d*(?:_\\d+)?\\.dll");

  /**
   * The files of one library of the toolkit.
   *
   * @param prefix of their names
   * @param companion prefix of the names of its dependencies in the same folder
   * @param shown their name in messages
   * @param suffix what follows the major version in the name that the system's loader knows
   */
  public record Library(String prefix, String companion, String shown, String suffix) {
    /** The name of a major version for the system's loader, such as libcublas.so.13. */
    public String name(int version) {
      return prefix + (suffix.isEmpty() ? "." : "") + version + suffix;
    }
  }

  public boolean exist() {
    return platform.os() != Platform.Os.MACOS;
  }

  /** The names of the driver's library, the usual one first. */
  public List<String> driver() {
    return onWindows() ? List.of("nvcuda.dll") : List.of("libcuda.so.1", "libcuda.so");
  }

  public String management() {
    return onWindows() ? "nvml.dll" : "libnvidia-ml.so.1";
  }

  public Library nvrtc() {
    return onWindows()
        ? new Library("nvrtc64_", "nvrtc-builtins64_", "nvrtc64_*.dll", "0_0.dll")
        : new Library("libnvrtc.so", "libnvrtc-builtins.so", "libnvrtc.so", "");
  }

  public Library cublas() {
    return onWindows()
        ? new Library("cublas64_", "cublasLt64_", "cublas64_*.dll", ".dll")
        : new Library("libcublas.so", "libcublasLt.so", "libcublas.so", "");
  }

  /** The major version of CUDA in the name of a library's file, of whichever platform. */
  public static OptionalInt version(String file) {
    return Stream.of(LINUX.matcher(file), WINDOWS.matcher(file))
        .filter(Matcher::matches)
        .mapToInt(m -> Integer.parseInt(m.group(1)))
        .findFirst();
  }

  /** Folders to search for the driver's libraries if the system's loader does not find them. */
  public List<Path> driverFolders(Map<String, String> environment, Path home) {
    if (onWindows()) {
      return CudaFoldersWindows.drivers(environment, home);
    }
    return Stream.of(
            CudaFoldersLinux.systemFolder(platform),
            "/usr/lib64",
            "/usr/lib/wsl/lib",
            "/usr/local/nvidia/lib64",
            "/usr/local/nvidia/lib")
        .map(folder -> home.getFileSystem().getPath(folder))
        .toList();
  }

  /** Folders to search for the toolkit's libraries, in order. They need not exist. */
  public List<Path> folders(Map<String, String> environment, Path home) {
    return onWindows()
        ? CudaFoldersWindows.toolkits(environment, home)
        : new CudaFoldersLinux(platform, environment, home).all();
  }

  /** The entries of a folder that match a glob; empty if it cannot be read. */
  public static List<Path> children(Path folder, String pattern) {
    List<Path> found = new ArrayList<>();
    if (Files.isDirectory(folder)) {
      try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder, pattern)) {
        stream.forEach(found::add);
      } catch (IOException e) {
        return List.of();
      }
    }
    // Newest version first.
    found.sort((a, b) -> b.getFileName().toString().compareTo(a.getFileName().toString()));
    return found;
  }

  private boolean onWindows() {
    return platform.os() == Platform.Os.WINDOWS;
  }
}
