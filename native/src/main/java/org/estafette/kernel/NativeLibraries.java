package org.estafette.kernel;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.estafette.cache.CacheFiles;
import org.estafette.cache.UserCache;
import org.estafette.notice.Texts;
import org.estafette.platform.Folders;
import org.estafette.platform.Libraries;
import org.estafette.platform.Platform;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extracts shared libraries from jars on the class path into the user's cache folder. A file is
 * written under a temporary name and renamed, so that processes starting at the same time never
 * load an incomplete library; its size is compared with that in the jar at every start. If the
 * cache cannot be written, as in containers, a process extracts them into a temporary folder.
 */
final class NativeLibraries {
  static final String CACHE_PROPERTY = UserCache.PROGRAMS_PROPERTY;

  private static final String TEMPORARY = "estafette-libraries-";

  /** A process has loaded an extracted library within this time. */
  private static final Duration LOADED = Duration.ofHours(1);

  private static final Logger LOG = LoggerFactory.getLogger(NativeLibraries.class);

  private NativeLibraries() {}

  /** The resources of a library on a platform, in the order of loading. */
  static List<String> resources(Platform platform, Libraries.Bundled library, String name)
      throws GemmUnavailableException {
    List<String> resources = platform.libraries().resources(library);
    if (resources.isEmpty()) {
      List<String> released = Platform.RELEASED.stream().map(Platform::id).toList();
      throw new GemmUnavailableException(
          platform.unsupported(
              name, "it is bundled only for " + String.join(", ", released) + "."));
    }
    return resources;
  }

  static String fileName(String resource) {
    return resource.substring(resource.lastIndexOf('/') + 1);
  }

  /** The name of a library's folder in the cache. Machines of several kinds may share a home. */
  static String folderName(Platform platform, String library) {
    return platform.equals(Platform.LINUX_X86_64) ? library : library + "-" + platform.id();
  }

  /**
   * A folder of extracted libraries. Close it once they are loaded: a loaded library outlives its
   * file. Windows keeps the file, so a later process deletes it there.
   *
   * @param temporary whether closing deletes it
   */
  record Folder(Path path, boolean temporary) implements AutoCloseable {
    Path resolve(String library) {
      return path.resolve(library);
    }

    @Override
    public void close() {
      if (temporary) {
        remove(path);
      }
    }
  }

  /**
   * Extracts class-path resources into one folder.
   *
   * @param library its name in the cache, with its version
   * @param resources paths of the resources
   */
  static Folder extract(String library, String... resources) throws GemmUnavailableException {
    Path folder = UserCache.programs().resolve(folderName(Platform.current(), library));
    UserCache.keepLibraries(folder);
    return System.getProperty(CACHE_PROPERTY) != null
        ? into(folder, false, resources)
        : extract(folder, resources);
  }

  /** Extracts them into this folder or, if that cannot be written, into a new one. */
  static Folder extract(Path cached, String... resources) throws GemmUnavailableException {
    try {
      return into(cached, false, resources);
    } catch (GemmUnavailableException e) {
      Path own;
      try {
        own = Files.createTempDirectory(TEMPORARY);
      } catch (IOException none) {
        e.addSuppressed(none);
        throw e;
      }
      if (!Platform.current().files().replacesOpenFiles(own)) {
        removeLeftovers(Objects.requireNonNull(own.getParent()), Instant.now());
      }
      try {
        return into(own, true, resources);
      } catch (GemmUnavailableException again) {
        remove(own);
        e.addSuppressed(again);
        throw e;
      }
    }
  }

  private static Folder into(Path target, boolean temporary, String... resources)
      throws GemmUnavailableException {
    try {
      Files.createDirectories(target);
      for (String resource : resources) {
        copy(resource, target.resolve(fileName(resource)));
      }
    } catch (IOException | UncheckedIOException e) {
      throw new GemmUnavailableException(
          Texts.format(
              "its libraries cannot be written to %s (%s); set a writable folder with"
                  + " XDG_CACHE_HOME=DIR or -D%s=DIR.",
              target, e, CACHE_PROPERTY),
          e);
    }
    return new Folder(target, temporary);
  }

  /** Deletes the temporary folders of earlier processes, except for what is still loaded. */
  static void removeLeftovers(Path temporary, Instant now) {
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(temporary, TEMPORARY + "*")) {
      for (Path folder : folders) {
        BasicFileAttributes seen =
            Files.readAttributes(folder, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        // A junction is both a directory and "other".
        if (seen.isDirectory()
            && !seen.isOther()
            && seen.lastModifiedTime().toInstant().isBefore(now.minus(LOADED))) {
          remove(folder);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.debug("cannot clean {}", temporary, e);
    }
  }

  private static void remove(Path folder) {
    try {
      for (Path file : Folders.list(folder)) {
        Files.deleteIfExists(file);
      }
      Files.deleteIfExists(folder);
    } catch (IOException | UncheckedIOException e) {
      LOG.debug("cannot delete {}", folder, e);
    }
  }

  private static void copy(String resource, Path target)
      throws IOException, GemmUnavailableException {
    URL url = NativeLibraries.class.getClassLoader().getResource(resource);
    if (url == null) {
      throw new GemmUnavailableException(
          resource
              + " is not on the class path; add its Maven artifact (classifier "
              + Platform.current().libraries().classifier()
              + ").");
    }
    URLConnection connection = url.openConnection();
    long size = connection.getContentLengthLong();
    if (Files.exists(target) && Files.size(target) == size) {
      connection.getInputStream().close();
      return;
    }
    try (InputStream in = connection.getInputStream()) {
      CacheFiles.write(target, part -> Files.copy(in, part));
    }
  }
}
