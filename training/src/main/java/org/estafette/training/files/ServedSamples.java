package org.estafette.training.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.estafette.algorithm.data.Dataset;
import org.estafette.format.data.SampleFile;
import org.estafette.platform.Platform;
import org.estafette.training.security.SecretFiles;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The {@link SampleFile} that is served in place of a run's files of data. It lies in the run's
 * folder, from the first node's request until the run ends.
 */
final class ServedSamples implements AutoCloseable {
  private static final String PREFIX = ".served-";

  private final Dataset data;
  private final Path run;
  private @Nullable Path folder;
  private boolean closed;

  ServedSamples(Dataset data, Path run) {
    this.data = data;
    this.run = run;
  }

  LocalFiles write() throws IOException {
    Path file = newFolder().resolve(SampleFile.NAME);
    SampleFile.write(data, file);
    return LocalFiles.of(file, List.of(""));
  }

  /** See {@link SampleFile#passages}. */
  List<String> passages(int most) {
    return SampleFile.passages(data, most);
  }

  private synchronized Path newFolder() throws IOException {
    if (closed) {
      throw new IOException("the run is over");
    }
    // A server that was killed has left its own.
    try (DirectoryStream<Path> left =
        Files.newDirectoryStream(Files.createDirectories(run), PREFIX + "*")) {
      left.forEach(ServedSamples::delete);
    }
    folder = Platform.current().ownerOnly().createTempFolder(run, PREFIX);
    return folder;
  }

  private static void delete(Path folder) {
    try {
      SecretFiles.delete(folder);
    } catch (IOException e) {
      LoggerFactory.getLogger(ServedSamples.class)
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
