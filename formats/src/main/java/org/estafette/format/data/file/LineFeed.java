package org.estafette.format.data.file;

import java.io.IOException;
import java.io.InputStream;

/** Hands a parser at most one line at a time, so that another can go on after a damaged one. */
final class LineFeed extends InputStream {
  private final InputStream in;
  private final byte[] buffer = new byte[1 << 16];
  private int filled;
  private int next;

  /** Where the bytes that were handed over last begin, and whether a line begins there. */
  private int last;

  private boolean lastBeganLine;
  private boolean atLineStart = true;

  /** The number of the line that they belong to. */
  private int line;

  LineFeed(InputStream in) {
    this.in = in;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    int count = advance(length);
    System.arraycopy(buffer, last, into, offset, Math.max(0, count));
    return count;
  }

  private int advance(int most) throws IOException {
    if (next == filled) {
      filled = in.readNBytes(buffer, 0, buffer.length);
      next = 0;
    }
    last = next;
    lastBeganLine = atLineStart && filled > 0;
    if (filled == 0) {
      return -1;
    }
    line += atLineStart ? 1 : 0;
    atLineStart = false;
    while (next < filled && next - last < most && !atLineStart) {
      atLineStart = buffer[next++] == '\n';
    }
    return next - last;
  }

  /**
   * Moves to the next line on which a record begins, which may be the one that was handed over
   * last.
   *
   * @param damaged the line on which the damaged record began
   * @return the number of lines before it
   */
  int resume(int damaged) throws IOException {
    while (!(lastBeganLine && line > damaged && (buffer[last] == '{' || buffer[last] == '['))) {
      if (advance(buffer.length) < 0) {
        return line;
      }
    }
    next = last;
    atLineStart = true;
    return --line;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
