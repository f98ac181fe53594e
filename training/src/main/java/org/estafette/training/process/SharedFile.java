package org.estafette.training.process;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.estafette.platform.Platform;

/**
 * The file behind {@link SharedVectors} or a {@link MappedVector}. It is unlinked as soon as both
 * processes have mapped it, so nothing is left even if both crash. Windows keeps a mapped file, so
 * there it is deleted at the end, or else when the next one is created.
 */
final class SharedFile {
  private static final String PREFIX = "estafette-process-";

  /** A younger file may be about to be mapped. */
  private static final Duration LEFT_AFTER = Duration.ofMinutes(1);

  private final Platform platform;
  private final Path path;

  SharedFile(Platform platform, Path folder) {
    this.platform = platform;
    this.path = folder.resolve(PREFIX + UUID.randomUUID());
  }

  Path path() {
    return path;
  }

  /** Creates it, for this user alone. */
  FileChannel create() throws IOException {
    if (!platform.files().replacesOpenFiles(path)) {
      deleteLeftovers(path.resolveSibling("."));
    }
    return platform.ownerOnly().createFile(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  private static void deleteLeftovers(Path folder) {
    Instant before = Instant.now().minus(LEFT_AFTER);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, PREFIX + "*")) {
      for (Path file : files) {
        try {
          if (Files.getLastModifiedTime(file).toInstant().isBefore(before)) {
            Files.delete(file);
          }
        } catch (IOException e) {
          // Another worker has it mapped.
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      // Leftovers cost only space.
    }
  }

  /** Unlinks it while it is mapped, where that is possible. */
  void unlink() {
    if (platform.files().replacesOpenFiles(path)) {
      delete();
    }
  }

  /** Deletes it after it was unmapped. */
  void delete() {
    try {
      platform.files().deleteIfExists(path);
    } catch (IOException e) {
      path.toFile().deleteOnExit();
    }
  }
}
