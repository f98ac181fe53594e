package org.estafette.device.cuda;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.SymbolLookup;
import java.net.URL;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Finds the CUDA libraries. Searches, in this order: the folder set with {@value #PROPERTY},
 * CUDA_HOME and CUDA_PATH, LD_LIBRARY_PATH, /usr/local/cuda*, pip's nvidia packages (first those of
 * active environments and of those on the PATH), JavaCPP's redistributable jars (on the class path
 * and in the local Maven repository), and finally the system's loader. Prefers versions that the
 * driver supports.
 */
final class CudaLibraries {
  /** System property with the folder to search first. */
  static final String PROPERTY = "estafette.cuda.libraries";

  private static final String REDIST = "org/bytedeco/cuda/linux-x86_64/";
  private static final Pattern VERSIONED = Pattern.compile("lib[a-zA-Z-]+\\.so\\.(\\d+)(?:\\..*)?");

  /** Oldest version with all required functions. */
  private static final int OLDEST = 12;

  static final int ANY = Integer.MAX_VALUE;
  private static final int UNKNOWN = 0;

  private final Map<String, String> environment;
  private final Path home;
  private final @Nullable String named;

  /**
   * @param environment environment variables
   * @param home the user's home folder
   * @param named the folder to search first; null for none
   */
  CudaLibraries(Map<String, String> environment, Path home, @Nullable String named) {
    this.environment = environment;
    this.home = home;
    this.named = named;
  }

  /** Uses this process's environment. */
  static CudaLibraries ofProcess() {
    return new CudaLibraries(
        System.getenv(),
        Path.of(System.getProperty("user.home", ".")),
        System.getProperty(PROPERTY));
  }

  /**
   * A library that has been found.
   *
   * @param name path, or name for the system's loader
   * @param where location for messages
   * @param companion prefix of the file names of its dependencies in the same folder
   */
  record Found(String name, String where, String companion) {
    /**
     * Loads the library. Its dependencies are loaded first: the system's loader does not search
     * this folder, but recognises libraries that are already loaded.
     */
    SymbolLookup open() throws CudaUnavailableException {
      try {
        Path folder = Path.of(name).getParent();
        if (folder != null && !companion.isEmpty()) {
          int ownVersion = version(Path.of(name));
          for (Path dependency : children(folder, companion + "*")) {
            // Skips other versions. Loading a library again through a symbolic link is harmless.
            if (ownVersion == UNKNOWN
                || version(dependency) == UNKNOWN
                || version(dependency) == ownVersion) {
              SymbolLookup.libraryLookup(dependency, Arena.global());
            }
          }
        }
        return name.contains("/")
            ? SymbolLookup.libraryLookup(Path.of(name), Arena.global())
            : SymbolLookup.libraryLookup(name, Arena.global());
      } catch (IllegalArgumentException e) {
        throw new CudaUnavailableException(
            where + " cannot be loaded (" + e.getMessage() + ").", e);
      }
    }

    @Override
    public String toString() {
      return where;
    }
  }

  /** Folders to search if the system's loader does not find the driver. */
  private static final List<Path> SYSTEM =
      Stream.of(
              "/usr/lib/x86_64-linux-gnu",
              "/usr/lib64",
              "/usr/lib/wsl/lib",
              "/usr/local/nvidia/lib64",
              "/usr/local/nvidia/lib")
          .map(Path::of)
          .toList();

  /** The driver library, which is installed with the GPU's driver. */
  Found driver() throws CudaUnavailableException {
    return driver(CudaLibraries::loads, SYSTEM);
  }

  /** NVIDIA's management library, which is installed with the driver, too; it may be missing. */
  static Found management() {
    String name = "libnvidia-ml.so.1";
    Found found = installed(CudaLibraries::loads, SYSTEM, name);
    return found == null ? new Found(name, name, "") : found;
  }

  /**
   * The library that the system's loader finds comes first: with NVIDIA's cuda-compat it is newer
   * than the one in the system's folder.
   *
   * @param loader whether the system's loader finds a library
   * @param folders to search if it does not
   */
  static Found driver(Predicate<String> loader, List<Path> folders)
      throws CudaUnavailableException {
    Found found = installed(loader, folders, "libcuda.so.1", "libcuda.so");
    if (found == null) {
      throw new CudaUnavailableException(
          "There is no NVIDIA driver (libcuda.so.1): training runs on the CPU.");
    }
    return found;
  }

  private static @Nullable Found installed(
      Predicate<String> loader, List<Path> folders, String... names) {
    for (String name : names) {
      if (loader.test(name)) {
        return new Found(name, name, "");
      }
      for (Path folder : folders) {
        Path file = folder.resolve(name);
        if (Files.exists(file)) {
          return new Found(file.toString(), file.toString(), "");
        }
      }
    }
    return null;
  }

  /** NVRTC, the kernel compiler, in any version. */
  Found nvrtc() throws CudaUnavailableException {
    return nvrtc(ANY);
  }

  /**
   * NVRTC, the kernel compiler.
   *
   * @param max maximum version: 13 for a CUDA 13 driver. A newer one is returned only if there is
   *     no other
   */
  Found nvrtc(int max) throws CudaUnavailableException {
    return toolkit("NVRTC", "nvrtc", "libnvrtc.so", "libnvrtc-builtins.so", max);
  }

  /** cuBLAS; see {@link #nvrtc(int)}. */
  Found cublas(int max) throws CudaUnavailableException {
    return toolkit("cuBLAS", "cublas", "libcublas.so", "libcublasLt.so", max);
  }

  private Found toolkit(String title, String pip, String file, String companion, int max)
      throws CudaUnavailableException {
    // A folder that was set explicitly is used regardless of the version.
    Found found = named == null ? null : findIn(List.of(Path.of(named)), file, companion, 0, ANY);
    if (found == null) {
      found = search(file, companion, OLDEST, max);
    }
    if (found == null) {
      found = search(file, companion, 0, ANY);
    }
    if (found != null) {
      return found;
    }
    throw new CudaUnavailableException(
        String.format(
                Locale.ROOT,
                "%s (%s) was not found; install the CUDA toolkit or pip's nvidia-%s, or set its"
                    + " folder",
                title,
                file,
                pip.equals("nvrtc") ? "cuda-nvrtc" : pip)
            + " with CUDA_HOME or -D"
            + PROPERTY
            + "=DIR.");
  }

  private @Nullable Found search(String file, String companion, int oldest, int max) {
    Found found = findIn(folders(), file, companion, oldest, max);
    if (found == null) {
      found = inJars(file, companion, max);
    }
    return found == null ? byName(file, max) : found;
  }

  private static @Nullable Found findIn(
      List<Path> folders, String file, String companion, int oldest, int max) {
    for (Path folder : folders) {
      Path found = newest(folder, file, oldest, max);
      if (found != null) {
        return new Found(found.toString(), found.toString(), companion);
      }
    }
    return null;
  }

  private static @Nullable Found byName(String file, int max) {
    for (int version = Math.min(max, 13); version >= OLDEST; version--) {
      if (loads(file + "." + version)) {
        return new Found(file + "." + version, file + "." + version, "");
      }
    }
    return loads(file) ? new Found(file, file, "") : null;
  }

  private static boolean loads(String name) {
    try {
      SymbolLookup.libraryLookup(name, Arena.global());
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** The existing folders to search, in order. */
  private List<Path> folders() {
    Set<Path> all = new LinkedHashSet<>();
    if (named != null) {
      all.add(Path.of(named));
    }
    for (String variable : new String[] {"CUDA_HOME", "CUDA_PATH"}) {
      String root = environment.get(variable);
      if (root != null && !root.isBlank()) {
        addToolkit(all, Path.of(root));
      }
    }
    for (String folder : environment.getOrDefault("LD_LIBRARY_PATH", "").split(":", -1)) {
      if (!folder.isBlank()) {
        all.add(Path.of(folder));
      }
    }
    children(Path.of("/usr/local"), "cuda*").forEach(root -> addToolkit(all, root));
    all.add(Path.of("/usr/lib/x86_64-linux-gnu"));
    sitePackages().forEach(site -> addPip(all, site));
    return all.stream().filter(Files::isDirectory).toList();
  }

  private static void addToolkit(Set<Path> all, Path root) {
    all.add(root.resolve("lib64"));
    all.add(root.resolve("targets/x86_64-linux/lib"));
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
    String virtual = environment.get("VIRTUAL_ENV");
    if (virtual != null) {
      roots.add(Path.of(virtual, "lib"));
    }
    String conda = environment.get("CONDA_PREFIX");
    if (conda != null) {
      roots.add(Path.of(conda, "lib"));
    }
    // Environments that are not active, but whose Python is on the PATH.
    for (String folder : environment.getOrDefault("PATH", "").split(":", -1)) {
      addPythons(roots, Path.of(folder).resolve("python3"));
    }
    roots.add(home.resolve(".local/lib"));
    children(home.resolve(".pyenv/versions"), "*").forEach(v -> roots.add(v.resolve("lib")));
    roots.add(Path.of("/usr/local/lib"));
    roots.add(Path.of("/usr/lib"));
    for (Path part : children(Path.of("/opt"), "*")) {
      roots.add(part.resolve("lib"));
      roots.add(part.resolve(".venv/lib"));
      roots.add(part.resolve("venv/lib"));
    }
    List<Path> sites = new ArrayList<>();
    for (String folder : environment.getOrDefault("PYTHONPATH", "").split(":", -1)) {
      if (!folder.isBlank()) {
        sites.add(Path.of(folder));
      }
    }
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

  private static List<Path> children(Path folder, String pattern) {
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

  /**
   * The newest library in a folder within the version range. Files of unknown version are accepted.
   */
  private static @Nullable Path newest(Path folder, String file, int oldest, int max) {
    Path best = null;
    int rank = -1;
    // The pattern excludes the alternative builds (libnvrtc.alt.so).
    for (Path candidate : children(folder, file + "*")) {
      int ownVersion = version(candidate);
      // If a file has several names, prefer the soname: libcublas.so.13.
      int ranked = 2 * ownVersion + (candidate.toString().endsWith(".so." + ownVersion) ? 1 : 0);
      if (ranked > rank && (ownVersion == UNKNOWN || (ownVersion >= oldest && ownVersion <= max))) {
        best = candidate;
        rank = ranked;
      }
    }
    return best;
  }

  /** 13 for libcublas.so.13.0.2 and for a link of any name to it. */
  private static int version(Path library) {
    Matcher m = VERSIONED.matcher(library.getFileName().toString());
    if (m.matches()) {
      return Integer.parseInt(m.group(1));
    }
    try {
      m = VERSIONED.matcher(library.toRealPath().getFileName().toString());
      return m.matches() ? Integer.parseInt(m.group(1)) : UNKNOWN;
    } catch (IOException e) {
      return UNKNOWN;
    }
  }

  /** Extracts the library from JavaCPP's jars. */
  private @Nullable Found inJars(String file, String companion, int max) {
    Path jar = null;
    for (int version = Math.min(max, 13); version >= OLDEST && jar == null; version--) {
      URL url = CudaLibraries.class.getClassLoader().getResource(REDIST + file + "." + version);
      if (url != null && url.getPath().contains("!")) {
        jar = Path.of(url.getPath().substring("file:".length(), url.getPath().indexOf('!')));
      }
    }
    for (Path candidate : jar != null ? List.of(jar) : jars()) {
      try {
        Path folder = unpack(candidate, file, companion, max);
        Path found = newest(folder, file, OLDEST, max);
        if (found != null) {
          return new Found(
              found.toString(), found + " (of " + candidate.getFileName() + ")", companion);
        }
      } catch (IOException | UncheckedIOException e) {
        continue; // A damaged jar: try the next one.
      }
    }
    return null;
  }

  private List<Path> jars() {
    Path repository =
        Path.of(System.getProperty("maven.repo.local", home.resolve(".m2/repository").toString()));
    List<Path> jars = new ArrayList<>();
    for (String artifact : new String[] {"cuda-redist", "cuda"}) {
      for (Path version : children(repository.resolve("org/bytedeco/" + artifact), "*")) {
        jars.addAll(children(version, artifact + "-*-linux-x86_64*.jar"));
      }
    }
    return jars;
  }

  private static Path unpack(Path jar, String file, String companion, int max) throws IOException {
    String name = jar.getFileName().toString();
    Path folder = CudaCache.folder().resolve(name.substring(0, name.length() - ".jar".length()));
    try (ZipFile zip = new ZipFile(jar.toFile());
        Stream<? extends ZipEntry> entries = zip.stream()) {
      for (ZipEntry entry : (Iterable<ZipEntry>) entries.map(e -> (ZipEntry) e)::iterator) {
        String last = entry.getName().substring(entry.getName().lastIndexOf('/') + 1);
        if (entry.getName().startsWith(REDIST)
            && (last.startsWith(file + ".") || last.startsWith(companion))
            && version(Path.of(last)) <= max) {
          Path to = folder.resolve(last);
          if (!Files.exists(to) || Files.size(to) != entry.getSize()) {
            try (InputStream in = zip.getInputStream(entry)) {
              CudaCache.write(to, in);
            }
          }
        }
      }
    }
    return folder;
  }
}
