package org.estafette.platform.cuda;

import static org.estafette.platform.cuda.CudaFiles.children;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.estafette.platform.Platform;

/**
 * Where CUDA's toolkit may be on Linux: CUDA_HOME and CUDA_PATH, LD_LIBRARY_PATH, /usr/local/cuda*,
 * and pip's nvidia packages, first those of active environments and of those on the PATH.
 */
record CudaFoldersLinux(Platform platform, Map<String, String> environment, Path home) {
  static String systemFolder(Platform platform) {
    return "/usr/lib/"
        + (platform.cpu() == Platform.Cpu.ARM64 ? "aarch64" : "x86_64")
        + "-linux-gnu";
  }

  List<Path> all() {
    Set<Path> all = new LinkedHashSet<>();
    for (String variable : List.of("CUDA_HOME", "CUDA_PATH")) {
      String root = environment.get(variable);
      if (root != null && !root.isBlank()) {
        addToolkit(all, path(root));
      }
    }
    all.addAll(folders("LD_LIBRARY_PATH"));
    children(path("/usr/local"), "cuda*").forEach(root -> addToolkit(all, root));
    all.add(path(systemFolder(platform)));
    sitePackages().forEach(site -> addPip(all, site));
    return List.copyOf(all);
  }

  private void addToolkit(Set<Path> all, Path root) {
    all.add(root.resolve("lib64"));
    if (platform.cpu() == Platform.Cpu.ARM64) {
      all.add(root.resolve("targets/sbsa-linux/lib"));
      all.add(root.resolve("targets/aarch64-linux/lib"));
    } else {
      all.add(root.resolve("targets/x86_64-linux/lib"));
    }
    all.add(root.resolve("lib"));
  }

  /** pip's layout: nvidia/NAME/lib, and nvidia/cu13/lib since CUDA 13. */
  private static void addPip(Set<Path> all, Path site) {
    for (Path part : children(site.resolve("nvidia"), "*")) {
      all.add(part.resolve("lib"));
    }
  }

  private List<Path> sitePackages() {
    List<Path> roots = new ArrayList<>();
    for (String variable : List.of("VIRTUAL_ENV", "CONDA_PREFIX")) {
      String root = environment.get(variable);
      if (root != null) {
        roots.add(path(root, "lib"));
      }
    }
    // Environments that are not active, but whose Python is on the PATH.
    for (String folder : environment.getOrDefault("PATH", "").split(":", -1)) {
      addPythons(roots, path(folder).resolve("python3"));
    }
    roots.add(home.resolve(".local/lib"));
    children(home.resolve(".pyenv/versions"), "*").forEach(v -> roots.add(v.resolve("lib")));
    roots.add(path("/usr/local/lib"));
    roots.add(path("/usr/lib"));
    for (Path part : children(path("/opt"), "*")) {
      roots.add(part.resolve("lib"));
      roots.add(part.resolve(".venv/lib"));
      roots.add(part.resolve("venv/lib"));
    }
    List<Path> sites = new ArrayList<>(folders("PYTHONPATH"));
    for (Path root : roots) {
      for (Path python : children(root, "python3*")) {
        sites.add(python.resolve("site-packages"));
        sites.add(python.resolve("dist-packages"));
      }
    }
    return sites;
  }

  /**
   * Follows the symbolic links of a Python executable and adds the lib folder next to each bin
   * folder.
   */
  private static void addPythons(List<Path> roots, Path python) {
    for (int links = 0; links < 8 && Files.exists(python); links++) {
      Path bin = python.getParent();
      if (bin != null && bin.endsWith("bin")) {
        roots.add(bin.resolveSibling("lib"));
      }
      try {
        python = python.resolveSibling(Files.readSymbolicLink(python));
      } catch (IOException | UnsupportedOperationException e) {
        return; // Not a link: the actual executable.
      }
    }
  }

  private List<Path> folders(String variable) {
    return Stream.of(environment.getOrDefault(variable, "").split(":"))
        .filter(folder -> !folder.isBlank())
        .map(this::path)
        .toList();
  }

  private Path path(String first, String... more) {
    return home.getFileSystem().getPath(first, more);
  }
}
