package org.estafette.channel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;

/**
 * Checks whether shared memory has room for a channel's buffers. Done before a media driver starts,
 * because a tmpfs that fills up later kills the JVM with SIGBUS instead of an error message.
 *
 * @param place an existing directory on the file system that was checked
 * @param freeBytes free space there
 * @param neededBytes space that the channel may need
 */
public record ShmCheck(Path place, long freeBytes, long neededBytes) {
  /** The driver's own files: commands, counters, error log, loss report. */
  private static final long DRIVER_BYTES = 16L << 20;

  /** Metadata page of a stream's log buffer. */
  private static final long LOG_METADATA_BYTES = 4096;

  /** Checks the file system that contains, or will contain, {@code directory}. */
  public static ShmCheck of(Path directory, long neededBytes) {
    Path place = directory.toAbsolutePath();
    while (!Files.isDirectory(place) && place.getParent() != null) {
      place = place.getParent();
    }
    try {
      return new ShmCheck(place, Files.getFileStore(place).getUsableSpace(), neededBytes);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the free space of " + place, e);
    }
  }

  public static long needed(int links, int termLength) {
    return DRIVER_BYTES + links * (ChannelConfig.streamBytes(termLength) + LOG_METADATA_BYTES);
  }

  /** /dev/shm, or the temporary directory on systems without it. */
  public static Path sharedMemory() {
    return Platform.current().sharedMemory().folder();
  }

  public boolean enough() {
    return freeBytes >= neededBytes;
  }

  /** The result in one sentence, including what to do if there is not enough space. */
  public String message() {
    String figures =
        Texts.format(
            "%s: %.0f MiB free (expected >= %.0f MiB for the tensor channel)",
            place, freeBytes / 1048576.0, neededBytes / 1048576.0);
    return enough()
        ? figures
        : figures
            + "; reduce the channel's term length, or "
            + Platform.current().sharedMemory().howToEnlarge(place);
  }
}
