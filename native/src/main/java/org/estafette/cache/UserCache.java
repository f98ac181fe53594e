package org.estafette.cache;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.estafette.platform.Platform;
import org.estafette.platform.PlatformFiles;
import org.estafette.platform.Sha256;

/** The {@link Cache} of this machine's user, as the environment and the current run set it. */
public final class UserCache {
  /** The environment variable that names it; a system property of the same name wins. */
  public static final String VARIABLE = "ESTAFETTE_CACHE";

  /** The system property that names another folder for libraries and kernels. */
  public static final String PROGRAMS_PROPERTY = "estafette.cache";

  private static volatile OptionalLong bound = OptionalLong.empty();

  private static volatile boolean dry;

  private UserCache() {}

  /** The cache with the bound of this process, or else with that of the last run. */
  public static Cache get() {
    return new Cache(folder(), bound, Cache.Disk.REAL, dry);
  }

  /**
   * Begins a dry run, in which this process removes nothing to make room and stores no bound.
   *
   * @return ends it
   */
  public static Runnable beginDryRun() {
    dry = true;
    return () -> dry = false;
  }

  /**
   * Sets the bound for what this process adds from now on. Like the folder it is the process's,
   * because data sets and models add entries without knowing of a run. A run that begins also
   * closes the cache to other users.
   */
  public static void limit(long bytes) {
    bound = OptionalLong.of(bytes);
    if (!dry) {
      get().keepPrivate();
    }
  }

  /**
   * The folder for libraries and kernels. It is {@link #folder} unless {@link #VARIABLE} names a
   * place for data, from which the system may not load programs.
   */
  public static Path programs() {
    String named = System.getProperty(PROGRAMS_PROPERTY);
    if (named != null) {
      return Path.of(named);
    }
    String xdg = System.getenv("XDG_CACHE_HOME");
    PlatformFiles files = Platform.current().files();
    Path home = files.home(Objects.requireNonNullElse(System.getenv("HOME"), "").strip());
    return (xdg != null && !xdg.isBlank() ? Path.of(xdg) : files.caches(home)).resolve("estafette");
  }

  /**
   * Keeps a folder of libraries in {@link #programs} from being removed while this process runs.
   */
  public static void keepLibraries(Path libraries) {
    try {
      new Cache(programs(), OptionalLong.empty(), Cache.Disk.REAL)
          .keep(new CacheEntry(CacheKind.LIBRARY, libraries));
    } catch (IOException e) {
      // What cannot be written cannot be removed either.
    }
  }

  /** The cache's folder, which need not exist yet. */
  public static Path folder() {
    if (!variable(VARIABLE).isEmpty()) {
      return Path.of(variable(VARIABLE)).toAbsolutePath();
    }
    if (!variable("XDG_CACHE_HOME").isEmpty()) {
      return Path.of(variable("XDG_CACHE_HOME"), "estafette").toAbsolutePath();
    }
    PlatformFiles files = Platform.current().files();
    return files.caches(files.home(variable("HOME"))).resolve("estafette").toAbsolutePath();
  }

  /** Where the files lie that were fetched from coordinators. */
  public static Path fetched() {
    return folder().resolve(Inventory.FETCHED);
  }

  private static String variable(String name) {
    String value = System.getProperty(name, System.getenv(name));
    return value == null ? "" : value.strip();
  }

  public static String key(List<String> lines) {
    byte[] text = String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
    return HexFormat.of().formatHex(Sha256.of(text), 0, 16);
  }

  /** Why the cache cannot be used, without a path. */
  public static String reason(IOException e) {
    return switch (e) {
      case AccessDeniedException _ -> "permission denied";
      case FileSystemException f -> f.getReason() == null ? "it is no folder" : f.getReason();
      default -> String.valueOf(e.getMessage());
    };
  }
}
