package org.estafette.format.download;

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
import org.apache.commons.io.function.Uncheck;
import org.estafette.platform.Platform;

/**
 * A file on its way into a cache. It grows under another name, over as many connections and
 * processes as it takes, and gets its own only with the right digest. The caller keeps others from
 * writing it. Failures of this disk are thrown as {@link UncheckedIOException}, so that they are
 * not taken for those of the link.
 */
public final class PartialFile implements AutoCloseable {
  private final Path path;
  private final Transfer transfer;
  private final FileChannel out;
  private final byte[] buffer = new byte[1 << 16];
  private MessageDigest digest;
  private long length;

  /** The greatest length so far. Only what gets beyond it is a success. */
  private long furthest;

  /**
   * Fetches what is missing. If the result is damaged, which it may be by what an earlier process
   * left, it fetches the whole file once more.
   *
   * @return the digest of what has arrived; the target exists only if that is the right one
   * @throws IOException the failure of the link at which the retries gave up
   */
  public static String fetch(Transfer transfer, Path path, Path target, Retries retries)
      throws IOException {
    String digest = fetchOnce(transfer, path, target, retries);
    if (digest.equals(transfer.digest())) {
      return digest;
    }
    transfer.startsAgain();
    return fetchOnce(transfer, path, target, retries);
  }

  /** As {@link #fetch}, but a damaged file is not fetched again. */
  public static String fetchOnce(Transfer transfer, Path path, Path target, Retries retries)
      throws IOException {
    try (PartialFile partial = new PartialFile(path, transfer)) {
      while (!partial.isFull()) {
        try (InputStream in = transfer.open(partial)) {
          partial.append(in, retries);
        } catch (IOException e) {
          retries.failed(e);
        }
      }
      return partial.finish(target);
    }
  }

  /** Goes on with what an earlier attempt has left. */
  private PartialFile(Path path, Transfer transfer) {
    this.path = path;
    this.transfer = transfer;
    this.digest = transfer.newDigest();
    try {
      Files.createDirectories(path.resolveSibling(""));
      this.out =
          FileChannel.open(
              path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    try {
      out.truncate(transfer.size());
      for (int n; (n = out.read(ByteBuffer.wrap(buffer))) >= 0; length += n) {
        digest.update(buffer, 0, n);
      }
      furthest = length;
    } catch (IOException e) {
      close();
      throw new UncheckedIOException(e);
    }
  }

  public long length() {
    return length;
  }

  /** Drops the bytes received so far, because the source cannot go on from there. */
  public void clear() {
    Uncheck.run(() -> out.truncate(0));
    digest = transfer.newDigest();
    length = 0;
  }

  private boolean isFull() {
    return length == transfer.size();
  }

  /** Appends until the file is full, and reads no further. */
  private void append(InputStream in, Retries retries) throws IOException {
    while (!isFull()) {
      int n = in.read(buffer, 0, (int) Math.min(buffer.length, transfer.size() - length));
      if (n < 0) {
        throw transfer.endedEarly(length);
      }
      ByteBuffer bytes = ByteBuffer.wrap(buffer, 0, n);
      while (bytes.hasRemaining()) {
        Uncheck.run(() -> out.write(bytes));
      }
      digest.update(buffer, 0, n);
      length += n;
      if (length > furthest) {
        furthest = length;
        retries.succeeded();
      }
      transfer.arrived(n, length);
    }
  }

  /** Gives the full file its name if it has the right digest, and otherwise deletes it. */
  private String finish(Path target) {
    String seen = HexFormat.of().formatHex(digest.digest());
    try {
      if (seen.equals(transfer.digest())) {
        out.force(true);
        out.close(); // Windows may refuse to rename an open file.
        Files.createDirectories(target.resolveSibling(""));
        Platform.current().files().replace(path, target);
      } else {
        out.close();
        Platform.current().files().delete(path);
      }
      return seen;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    Uncheck.run(out::close);
  }
}
