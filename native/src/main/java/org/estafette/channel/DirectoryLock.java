package org.estafette.channel;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/**
 * Prevents two media drivers from using the same directory. A driver deletes the existing contents
 * of its directory, so that a killed node can restart at once; this file lock, which the kernel
 * releases when a process dies, ensures that no other driver is using them.
 */
final class DirectoryLock implements AutoCloseable {
  private final Path directory;
  private final Path file;
  private final FileChannel channel;

  private DirectoryLock(Path directory, Path file, FileChannel channel) {
    this.directory = directory;
    this.file = file;
    this.channel = channel;
  }

  /**
   * Locks {@code directory}, which need not exist yet.
   *
   * @throws ChannelException if another driver holds the lock
   */
  static synchronized DirectoryLock acquire(Path directory) {
    Path file = fileOf(directory);
    try {
      while (true) {
        FileChannel channel =
            FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (tryLock(channel) == null) {
          channel.close();
          throw new ChannelException(
              directory
                  + " is in use by another media driver (expected one per directory);"
                  + " give this node a different name, or stop the other node",
              null);
        }
        if (setLengthToPid(channel) == sizeOf(file)) {
          return new DirectoryLock(directory, file, channel);
        }
        // The previous holder deleted the file between our open and our lock: retry with the new
        // file.
        channel.close();
      }
    } catch (IOException e) {
      throw new ChannelException(file + " cannot be locked: " + e.getMessage(), e);
    }
  }

  /**
   * Whether the lock file exists and is not held. Must not be called for a directory that this
   * process has locked: closing another descriptor of the file would release that lock.
   */
  static synchronized boolean isFree(Path directory) throws IOException {
    Path file = fileOf(directory);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
        FileLock lock = tryLock(channel)) {
      return lock != null;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /**
   * Sets the file's length to this process's pid. The length then shows whether the path still
   * refers to the file that we locked. Opening the path to compare the content is not possible:
   * closing any other descriptor of a file releases its POSIX locks.
   */
  private static long setLengthToPid(FileChannel channel) throws IOException {
    long length = ProcessHandle.current().pid();
    channel.truncate(0);
    channel.write(ByteBuffer.allocate(1), length - 1);
    return length;
  }

  static Path fileOf(Path directory) {
    return directory.resolveSibling(directory.getFileName() + ".lock");
  }

  private static long sizeOf(Path file) throws IOException {
    try {
      return Files.size(file);
    } catch (NoSuchFileException e) {
      return -1;
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      return null;
    }
  }

  @Override
  public void close() {
    synchronized (DirectoryLock.class) {
      try {
        // Where mapped files have kept the directory, the lock file lets a later sweep find it.
        if (Platform.current().files().replacesOpenFiles(directory) || !Files.exists(directory)) {
          Files.deleteIfExists(file);
        }
        channel.close();
      } catch (IOException e) {
        throw new ChannelException(file + " cannot be unlocked: " + e.getMessage(), e);
      }
    }
  }
}
