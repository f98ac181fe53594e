package org.estafette.device.cuda;

import static org.estafette.platform.cuda.CudaFiles.children;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.SymbolLookup;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.estafette.cache.CacheFiles;
import org.estafette.cache.UserCache;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.platform.cuda.CudaFiles;
import org.estafette.platform.cuda.CudaFiles.Library;
import org.jspecify.annotations.Nullable;

/**
 * Finds the CUDA libraries. Searches, in this order: the folder set with {@value #PROPERTY}, the
 * {@linkplain CudaFiles#folders platform's folders}, JavaCPP's redistributable jars (on the class
 * path and in the local Maven repository), and finally the system's loader. Prefers versions that
 * the driver supports.
 *
 * <p>The platform's folders are those of {@code CUDA_HOME}, {@code CUDA_PATH} and {@code
 * LD_LIBRARY_PATH}, the system's folders and Python environments. On Windows they are those of
 * {@code CUDA_HOME}, {@code CUDA_PATH} and the {@code PATH}, the installer's folder and pip's
 * packages.
 */
final class CudaLibraries {
  /** System property with the folder to search first. */
  static final String PROPERTY = "estafette.cuda.libraries";

  /** Oldest version with all required functions. */
  static final int OLDEST = 12;

  static final int ANY = Integer.MAX_VALUE;
  private static final int UNKNOWN = 0;

  private final Platform platform;
  private final CudaFiles files;
  private final Map<String, String> environment;
  private final Path home;
  private final @Nullable String named;

  /**
   * @param environment environment variables
   * @param home the user's home folder
   * @param named the folder to search first; null for none
   */
  CudaLibraries(
      Platform platform, Map<String, String> environment, Path home, @Nullable String named) {
    this.platform = platform;
    this.files = new CudaFiles(platform);
    this.environment = environment;
    this.home = home;
    this.named = named;
  }

  static CudaLibraries ofProcess() {
    return new CudaLibraries(
        Platform.current(),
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
        return folder != null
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

  /** The driver library, which is installed with the GPU's driver. */
  Found driver() throws CudaUnavailableException {
    return driver(CudaLibraries::loads, files.driverFolders(environment, home));
  }

  /** NVIDIA's management library, which is installed with the driver, too; it may be missing. */
  Found management() {
    String name = files.management();
    Found found =
        installed(CudaLibraries::loads, files.driverFolders(environment, home), List.of(name));
    return found == null ? new Found(name, name, "") : found;
  }

  /**
   * The library that the system's loader finds comes first: with NVIDIA's cuda-compat it is newer
   * than the one in the system's folder.
   *
   * @param loader whether the system's loader finds a library
   * @param folders to search if it does not
   */
  Found driver(Predicate<String> loader, List<Path> folders) throws CudaUnavailableException {
    requireCuda("CUDA");
    Found found = installed(loader, folders, files.driver());
    if (found == null) {
      throw new CudaUnavailableException(
          "There is no NVIDIA driver ("
              + files.driver().getFirst()
              + "): training runs on the CPU.");
    }
    return found;
  }

  private void requireCuda(String title) throws CudaUnavailableException {
    if (!files.exist()) {
      throw new CudaUnavailableException(
          platform.unsupported(title, "NVIDIA has no driver for it."));
    }
  }

  private static @Nullable Found installed(
      Predicate<String> loader, List<Path> folders, List<String> names) {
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
    return nvrtc(max, _ -> true);
  }

  /**
   * The same, but one that suits the GPUs comes first: a distribution's toolkit is often older than
   * the GPU, and precedes pip's.
   */
  Found nvrtc(int max, Predicate<Found> suits) throws CudaUnavailableException {
    return toolkit("NVRTC", files.nvrtc(), max, suits);
  }

  Found cublas(int max) throws CudaUnavailableException {
    return toolkit("cuBLAS", files.cublas(), max, _ -> true);
  }

  /**
   * The same, but one that was installed with this NVRTC comes first. It knows the same GPUs, and
   * cuBLAS cannot be asked.
   */
  Found cublas(int max, Found nvrtc) throws CudaUnavailableException {
    Path installation = installation(nvrtc);
    return toolkit(
        "cuBLAS", files.cublas(), max, found -> Objects.equals(installation(found), installation));
  }

  /** A library's folder, or for pip's nvidia/NAME/lib the folder of all NVIDIA's packages. */
  private @Nullable Path installation(Found library) {
    Path folder = home.getFileSystem().getPath(library.name()).getParent();
    Path pip = folder == null || folder.getParent() == null ? null : folder.getParent().getParent();
    return pip != null && pip.endsWith("nvidia") ? pip : folder;
  }

  /** How to get libraries for a driver of that major version of CUDA. */
  static String remedy(int max) {
    if (max < OLDEST) {
      return "update the driver to one for CUDA " + OLDEST + " or newer";
    }
    // Since CUDA 13 the names have no suffix.
    return max == 12
        ? "install the CUDA 12 toolkit, or pip's nvidia-cuda-nvrtc-cu12 and nvidia-cublas-cu12"
        : "install the CUDA toolkit, or pip's nvidia-cuda-nvrtc and nvidia-cublas";
  }

  private Found toolkit(String title, Library library, int max, Predicate<Found> suits)
      throws CudaUnavailableException {
    requireCuda(title);
    // A folder that was set explicitly is used regardless of the version.
    Found found =
        named == null
            ? null
            : findIn(List.of(home.getFileSystem().getPath(named)), library, 0, ANY, _ -> true);
    if (found == null) {
      found = search(library, OLDEST, max, suits);
    }
    if (found == null) {
      found = search(library, OLDEST, max, _ -> true);
    }
    if (found == null) {
      found = search(library, 0, ANY, _ -> true);
    }
    if (found != null) {
      return found;
    }
    throw new CudaUnavailableException(
        Texts.format(
            "%s (%s) was not found; %s, or set its folder with CUDA_HOME or -D%s=DIR.",
            title, library.shown(), remedy(max), PROPERTY));
  }

  private @Nullable Found search(Library library, int oldest, int max, Predicate<Found> suits) {
    List<Path> folders = files.folders(environment, home).stream().distinct().toList();
    Found found = findIn(folders, library, oldest, max, suits);
    if (found == null) {
      found = inJars(library, max);
    }
    if (found == null || !suits.test(found)) {
      found = byName(library, max);
    }
    return found != null && suits.test(found) ? found : null;
  }

  private static @Nullable Found findIn(
      List<Path> folders, Library library, int oldest, int max, Predicate<Found> suits) {
    return folders.stream()
        .flatMap(folder -> Stream.ofNullable(newest(folder, library, oldest, max)))
        .map(file -> new Found(file.toString(), file.toString(), library.companion()))
        .filter(suits)
        .findFirst()
        .orElse(null);
  }

  private static @Nullable Found byName(Library library, int max) {
    for (int version = Math.min(max, 13); version >= OLDEST; version--) {
      String name = library.name(version);
      if (loads(name)) {
        return new Found(name, name, "");
      }
    }
    String file = library.prefix();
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

  /**
   * The newest library in a folder within the version range. Files of unknown version are accepted.
   */
  private static @Nullable Path newest(Path folder, Library library, int oldest, int max) {
    Path best = null;
    int rank = -1;
    for (Path candidate : children(folder, library.prefix() + "*")) {
      if (candidate.getFileName().toString().contains(".alt.")) {
        continue; // An alternative build: nvrtc64_120_0.alt.dll.
      }
      int ownVersion = version(candidate);
      // If a file has several names, prefer the soname: libcublas.so.13.
      int ranked =
          2 * ownVersion + (candidate.toString().endsWith(library.name(ownVersion)) ? 1 : 0);
      if (ranked > rank && (ownVersion == UNKNOWN || (ownVersion >= oldest && ownVersion <= max))) {
        best = candidate;
        rank = ranked;
      }
    }
    return best;
  }

  /** 13 for libcublas.so.13.0.2 and for a link of any name to it. */
  private static int version(Path library) {
    OptionalInt named = CudaFiles.version(library.getFileName().toString());
    if (named.isPresent()) {
      return named.getAsInt();
    }
    try {
      return CudaFiles.version(library.toRealPath().getFileName().toString()).orElse(UNKNOWN);
    } catch (IOException e) {
      return UNKNOWN;
    }
  }

  /** Extracts the library from JavaCPP's jars. */
  private @Nullable Found inJars(Library library, int max) {
    Path jar = null;
    for (int version = Math.min(max, 13); version >= OLDEST && jar == null; version--) {
      URL url = CudaLibraries.class.getClassLoader().getResource(redist() + library.name(version));
      if (url != null && url.getPath().contains("!")) {
        jar = Path.of(URI.create(url.getPath().substring(0, url.getPath().indexOf('!'))));
      }
    }
    for (Path candidate : jar != null ? List.of(jar) : jars()) {
      try {
        Path folder = unpack(candidate, library, max);
        Path found = newest(folder, library, OLDEST, max);
        if (found != null) {
          String where = found + " (of " + candidate.getFileName() + ")";
          return new Found(found.toString(), where, library.companion());
        }
      } catch (IOException | UncheckedIOException e) {
        continue; // A damaged jar: try the next one.
      }
    }
    return null;
  }

  private List<Path> jars() {
    String local =
        System.getProperty("maven.repo.local", home.resolve(".m2/repository").toString());
    Path repository = home.getFileSystem().getPath(local);
    List<Path> jars = new ArrayList<>();
    for (String artifact : new String[] {"cuda-redist", "cuda"}) {
      for (Path version : children(repository.resolve("org/bytedeco/" + artifact), "*")) {
        jars.addAll(
            children(version, artifact + "-*-" + platform.libraries().classifier() + "*.jar"));
      }
    }
    return jars;
  }

  private String redist() {
    return "org/bytedeco/cuda/" + platform.libraries().classifier() + "/";
  }

  private Path unpack(Path jar, Library library, int max) throws IOException {
    String name = jar.getFileName().toString();
    Path folder = CudaCache.folder().resolve(name.substring(0, name.length() - ".jar".length()));
    UserCache.keepLibraries(folder);
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        String last = entry.getName().substring(entry.getName().lastIndexOf('/') + 1);
        if (entry.getName().startsWith(redist())
            && !last.equals(library.prefix())
            && (last.startsWith(library.prefix()) || last.startsWith(library.companion()))
            && version(Path.of(last)) <= max) {
          Path to = folder.resolve(last);
          if (!Files.exists(to) || Files.size(to) != entry.getSize()) {
            try (InputStream in = zip.getInputStream(entry)) {
              CacheFiles.write(to, part -> Files.copy(in, part));
            }
          }
        }
      }
    }
    return folder;
  }
}
