package org.estafette.platform.cuda;

import static org.estafette.platform.cuda.CudaFiles.children;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Where CUDA's toolkit may be on Windows: CUDA_HOME and CUDA_PATH, the PATH, the installer's
 * folder, and pip's packages, first those of active environments and of those on the PATH.
 */
final class CudaFoldersWindows {
  /** Windows ignores the case of these names, and mostly writes Path. */
  private final Map<String, String> environment = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  private final Path home;
  private final List<Path> all = new ArrayList<>();

  private CudaFoldersWindows(Map<String, String> environment, Path home) {
    this.environment.putAll(environment);
    this.home = home;
  }

  static List<Path> toolkits(Map<String, String> environment, Path home) {
    return new CudaFoldersWindows(environment, home).toolkits();
  }

  /** Older drivers keep the management library outside of the loader's path. */
  static List<Path> drivers(Map<String, String> environment, Path home) {
    return new CudaFoldersWindows(environment, home)
        .paths("ProgramFiles").stream().map(p -> p.resolve("NVIDIA Corporation/NVSMI")).toList();
  }

  private List<Path> toolkits() {
    paths("CUDA_HOME").forEach(this::addToolkit);
    paths("CUDA_PATH").forEach(this::addToolkit);
    all.addAll(paths("PATH"));
    for (Path programs : paths("ProgramFiles")) {
      children(programs.resolve("NVIDIA GPU Computing Toolkit/CUDA"), "v*")
          .forEach(this::addToolkit);
    }
    paths("PYTHONPATH").forEach(this::addPip);
    paths("VIRTUAL_ENV").forEach(this::addPython);
    for (Path conda : paths("CONDA_PREFIX")) {
      addToolkit(conda.resolve("Library"));
      addPython(conda);
    }
    for (Path folder : paths("PATH")) {
      // A virtual environment has its python.exe in Scripts, an installation at its top.
      Path above = folder.getParent();
      addPython(above != null && folder.endsWith("Scripts") ? above : folder);
    }
    for (Path roaming : paths("APPDATA")) {
      children(roaming.resolve("Python"), "Python3*")
          .forEach(p -> addPip(p.resolve("site-packages")));
    }
    for (Path local : paths("LOCALAPPDATA")) {
      children(local.resolve("Programs/Python"), "Python3*").forEach(this::addPython);
    }
    return all;
  }

  /** From CUDA 13 on, the installer uses bin/x64 and pip uses bin/x86_64. */
  private void addToolkit(Path root) {
    all.add(root.resolve("bin/x64"));
    all.add(root.resolve("bin/x86_64"));
    all.add(root.resolve("bin"));
  }

  private void addPython(Path root) {
    addPip(root.resolve("Lib/site-packages"));
  }

  private void addPip(Path site) {
    children(site.resolve("nvidia"), "*").forEach(this::addToolkit);
    // PyTorch for Windows brings the libraries itself.
    all.add(site.resolve("torch/lib"));
  }

  private List<Path> paths(String variable) {
    List<Path> paths = new ArrayList<>();
    for (String entry : environment.getOrDefault(variable, "").split(";", -1)) {
      String name = entry.replace("\"", "").strip();
      try {
        if (!name.isEmpty()) {
          paths.add(home.getFileSystem().getPath(name));
        }
      } catch (InvalidPathException e) {
        // Windows skips such an entry too.
      }
    }
    return paths;
  }
}
