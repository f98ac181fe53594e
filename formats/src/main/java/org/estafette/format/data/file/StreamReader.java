package org.estafette.format.data.file;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** Reads whole streams. An error message says how many bytes were read. */
public final class StreamReader {
  /** The maximum length of an array. */
  public static final int MAX_BYTES = Integer.MAX_VALUE - 8;

  private StreamReader() {}

  @FunctionalInterface
  public interface Opener {
    InputStream open() throws IOException;
  }

  public static byte[] read(String file, int size, Opener opener) throws UnreadableDataException {
    byte[] bytes = new byte[size];
    int read = 0;
    try (InputStream in = opener.open()) {
      while (read < size) {
        int n = in.read(bytes, read, size - read);
        if (n < 0) {
          return Arrays.copyOf(bytes, read);
        }
        read += n;
      }
      return bytes;
    } catch (IOException e) {
      throw UnreadableDataException.wrap(file, read, e);
    }
  }
}
