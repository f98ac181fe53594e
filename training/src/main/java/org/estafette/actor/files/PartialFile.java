package org.estafette.actor.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.IntConsumer;
import org.estafette.format.model.KnownDigests;
import org.estafette.format.model.UserCache;
import org.estafette.platform.Platform;

/**
 * A file on its way into the cache. Failures of this disk are thrown as {@link
 * UncheckedIOException}, so that they are not taken for those of the link.
 */
final class PartialFile implements AutoCloseable {
  private final Path path;
  private final ListedFile listed;
  private final FileChannel out;
  private final MessageDigest sha = UserCache.sha256();
  private final byte[] buffer = new byte[1 << 16];
  private long length;

  /** Goes on with what an earlier attempt has left. */
  PartialFile(Path path, ListedFile listed) {
    this.path = path;
    this.listed = listed;
    try {
      this.out =
          FileChannel.open(
              path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    try {
      out.truncate(listed.size());
      for (int n; (n = out.read(ByteBuffer.wrap(buffer))) >= 0; length += n) {
        sha.update(buffer, 0, n);
      }
    } catch (IOException e) {
      close();
      throw new UncheckedIOException(e);
    }
  }

  long length() {
    return length;
  }

  boolean isFull() {
    return length == listed.size();
  }

  /**
   * Appends until the file is full, and reads no further.
   *
   * @throws IOException if the stream fails or ends before that
   */
  void append(InputStream in, IntConsumer progress) throws IOException {
    while (!isFull()) {
      int n = in.read(buffer, 0, (int) Math.min(buffer.length, listed.size() - length));
      if (n < 0) {
        throw new IOException("a file ended after " + length + " of " + listed.size() + " bytes");
      }
      write(ByteBuffer.wrap(buffer, 0, n));
      sha.update(buffer, 0, n);
      length += n;
      progress.accept(n);
    }
  }

  private void write(ByteBuffer bytes) {
    try {
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Gives the full file its name if it has the listed digest, and otherwise deletes it. */
  boolean finish(Path target) {
    try {
      if (!HexFormat.of().formatHex(sha.digest()).equals(listed.sha256())) {
        out.close();
        Platform.current().files().delete(path);
        return false;
      }
      out.force(true);
      out.close(); // Windows may refuse to rename an open file.
      Files.createDirectories(target.resolveSibling(""));
      Platform.current().files().replace(path, target);
      KnownDigests.set(target, listed.sha256());
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try {
      out.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
