package org.estafette.actor.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.estafette.actor.security.SecretFiles;
import org.estafette.format.data.ZipExcerpt;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The excerpts that are served in place of zips. They lie in the run's folder while it lasts. */
final class ServedZips implements AutoCloseable {
  private static final String PREFIX = ".served-";

  private final Path run;
  private @Nullable Path folder;
  private boolean closed;

  ServedZips(Path run) {
    this.run = run;
  }

  /** Writes an excerpt under the name of its zip, by which readers go. */
  LocalFiles write(Part part, ZipExcerpt excerpt, String name) throws IOException {
    Path file = folderFor(part).resolve(name);
    excerpt.write(file);
    return LocalFiles.of(file, List.of(""));
  }

  private synchronized Path folderFor(Part part) throws IOException {
    if (closed) {
      throw new IOException("the run is over");
    }
    if (folder == null) {
      // A server that was killed has left its own.
      try (DirectoryStream<Path> left =
          Files.newDirectoryStream(Files.createDirectories(run), PREFIX + "*")) {
        left.forEach(ServedZips::delete);
      }
      folder = Files.createTempDirectory(run, PREFIX);
    }
    return Files.createDirectories(folder.resolve(part.key));
  }

  private static void delete(Path folder) {
    try {
      SecretFiles.delete(folder);
    } catch (IOException e) {
      LoggerFactory.getLogger(ServedZips.class).warn("cannot delete {}: {}", folder, e.toString());
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (folder != null) {
      delete(folder);
    }
  }
}
