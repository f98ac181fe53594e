package org.estafette.training.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.estafette.format.data.ZipExcerpt;
import org.estafette.platform.FileVersion;
import org.estafette.training.security.SecretFiles;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * What is served in place of a zip or folder that holds more than the run reads. It lies in the
 * run's folder while that lasts.
 */
final class ServedExcerpts implements AutoCloseable {
  private static final String PREFIX = ".served-";

  private final Path run;
  private @Nullable Path folder;
  private boolean closed;

  ServedExcerpts(Path run) {
    this.run = run;
  }

  /** Writes an excerpt under the name of its zip, by which readers go. */
  LocalFiles write(Part part, ZipExcerpt excerpt, String name) throws IOException {
    Path file = folderFor(part).resolve(name);
    excerpt.write(file);
    return LocalFiles.of(file, List.of(""));
  }

  /** The files of a folder, with an empty one in place of each that has one of these names. */
  LocalFiles emptied(Part part, LocalFiles all, Set<String> names) throws IOException {
    if (all.files().stream()
        .noneMatch(file -> names.contains(file.name()) && file.version().size() > 0)) {
      return all;
    }
    Path empty = Files.createFile(folderFor(part).resolve("empty"));
    FileVersion version = FileVersion.of(empty);
    return new LocalFiles(
        all.root(),
        all.files().stream()
            .map(file ->
                names.contains(file.name())
                    ? new LocalFiles.File(file.name(), empty, version, version.isSettled(), null)
                    : file)
            .toList());
  }

  private synchronized Path folderFor(Part part) throws IOException {
    if (closed) {
      throw new IOException("the run is over");
    }
    if (folder == null) {
      // A server that was killed has left its own.
      try (DirectoryStream<Path> left =
          Files.newDirectoryStream(Files.createDirectories(run), PREFIX + "*")) {
        left.forEach(ServedExcerpts::delete);
      }
      folder = Files.createTempDirectory(run, PREFIX);
    }
    return Files.createDirectories(folder.resolve(part.key));
  }

  private static void delete(Path folder) {
    try {
      SecretFiles.delete(folder);
    } catch (IOException e) {
      LoggerFactory.getLogger(ServedExcerpts.class)
          .warn("cannot delete {}: {}", folder, e.toString());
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
