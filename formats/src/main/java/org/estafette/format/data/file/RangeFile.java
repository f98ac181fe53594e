package org.estafette.format.data.file;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file of a corpus, on this disk or on the Hub, that is read in ranges.
 *
 * @param name its path within the corpus, with slashes
 * @param changed its time in milliseconds; 0 if it cannot change
 */
public record RangeFile(String name, long size, long changed, DataFile format, Ranges ranges) {
  /** A whole file is read in ranges of this size. */
  private static final int CHUNK = 1 << 22;

  /** Reads so many bytes, which the file has. */
  @FunctionalInterface
  public interface Ranges {
    byte[] read(long from, int length) throws IOException;
  }

  /** The bytes cannot be had, which says nothing against the data. */
  public static final class Outage extends IOException {
    private final String file;
    private final String reason;
    private final boolean lasting;

    public Outage(String message, @Nullable Throwable cause) {
      super(message, cause);
      this.file = "of the corpus";
      this.reason = message;
      this.lasting = false;
    }

    /**
     * @param lasting whether they are refused, so that waiting does not help
     */
    public Outage(String file, String reason, boolean lasting, @Nullable Throwable cause) {
      super(file + " cannot be read: " + reason, cause);
      this.file = file;
      this.reason = reason;
      this.lasting = lasting;
    }

    public boolean isLasting() {
      return lasting;
    }

    public String reason() {
      return reason;
    }

    /** In the form in which a command ends with it. */
    public UnreadableDataException unreadable() {
      return new UnreadableDataException(file, 0, reason, this);
    }

    /** Throws if the outage is lasting, so that callers do not wait for its end. */
    public void checkPassing() throws UnreadableDataException {
      if (lasting) {
        throw unreadable();
      }
    }

    /**
     * The outage that has caused a failure; null if there is none. Readers wrap what they meet, and
     * one that is thrown on closing is only suppressed.
     */
    public static @Nullable Outage behind(@Nullable Throwable failure) {
      if (failure == null || failure instanceof Outage) {
        return (Outage) failure;
      }
      Outage outage = behind(failure.getCause());
      for (Throwable suppressed : failure.getSuppressed()) {
        outage = outage == null ? behind(suppressed) : outage;
      }
      return outage;
    }
  }

  public static RangeFile onDisk(Path path, String name, long size, long changed, DataFile format) {
    return new RangeFile(
        name,
        size,
        changed,
        format,
        (from, length) -> {
          // Unlike a channel, this is not closed by an interrupt.
          try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            if (file.length() != size) {
              throw new IOException("its size has changed since the run began");
            }
            byte[] bytes = new byte[length];
            file.seek(from);
            file.readFully(bytes);
            return bytes;
          }
        });
  }

  /** Reads so many bytes, or up to the end. */
  public byte[] read(long from, long length) throws Outage {
    try {
      return ranges.read(from, (int) Math.min(length, size - from));
    } catch (Outage e) {
      throw e;
    } catch (IOException e) {
      throw new Outage(name, UnreadableDataException.reason(e), false, e);
    }
  }

  public InputStream stream() {
    return new InputStream() {
      private InputStream chunk = InputStream.nullInputStream();
      private long next;

      /** The failure of the last read, if it failed. */
      private @Nullable Outage failure;

      private InputStream chunk() throws IOException {
        if (chunk.available() == 0 && next < size) {
          try {
            chunk = new ByteArrayInputStream(RangeFile.this.read(next, CHUNK));
          } catch (Outage e) {
            failure = e;
            throw e;
          }
          failure = null;
          next += chunk.available();
        }
        return chunk;
      }

      @Override
      public int read() throws IOException {
        return chunk().read();
      }

      @Override
      public int read(byte[] into, int at, int length) throws IOException {
        return chunk().read(into, at, length);
      }

      /** gzip looks for a further member only if more is available. */
      @Override
      public int available() throws IOException {
        return chunk().available();
      }

      /** Between two members, gzip takes any failure for the end of the file. */
      @Override
      public void close() throws Outage {
        Outage last = failure;
        failure = null;
        if (last != null) {
          throw new Outage(last.file, last.reason, last.lasting, last.getCause());
        }
      }
    };
  }
}
