package org.estafette.training.checkpoint;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.apache.commons.io.function.IOConsumer;
import org.estafette.format.safetensors.SafetensorsWriter;
import org.estafette.platform.Platform;

/** File operations that can force their result to disk, with a crash point before each. */
record DurableFiles(CrashPoints points) {

  /** Size and checksum of a written file. */
  record Written(long bytes, int crc32c) {}

  void makeFolder(Path folder) throws IOException {
    points.before(CrashPoints.Step.MAKE_FOLDER, folder);
    Files.createDirectory(folder);
  }

  /** Writes a new file and forces it to disk. */
  Written write(Path file, IOConsumer<SafetensorsWriter.Sink> content) throws IOException {
    points.before(CrashPoints.Step.OPEN, file);
    CRC32C crc = new CRC32C();
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      content.accept(bytes -> {
        points.before(CrashPoints.Step.WRITE, file);
        crc.update(bytes.duplicate());
        while (bytes.hasRemaining()) {
          channel.write(bytes);
        }
      });
      points.before(CrashPoints.Step.FORCE, file);
      channel.force(true);
      return new Written(channel.size(), (int) crc.getValue());
    }
  }

  Written write(Path file, byte[] content) throws IOException {
    return write(file, sink -> sink.write(ByteBuffer.wrap(content)));
  }

  /** Forces a folder's entries to disk. */
  void forceFolder(Path folder) throws IOException {
    points.before(CrashPoints.Step.FORCE_FOLDER, folder);
    Platform.current().files().syncFolder(folder);
  }

  /** Renames atomically. The new name must not exist. */
  void rename(Path from, Path to) throws IOException {
    points.before(CrashPoints.Step.RENAME, to);
    Platform.current().files().replace(from, to);
  }

  /** Deletes a folder with its contents, if it exists. Symbolic links are not followed. */
  void deleteFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
      for (Path entry : entries) {
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          deleteFolder(entry);
        } else {
          points.before(CrashPoints.Step.DELETE, entry);
          Platform.current().files().delete(entry);
        }
      }
    }
    points.before(CrashPoints.Step.DELETE, folder);
    Platform.current().files().delete(folder);
  }
}
