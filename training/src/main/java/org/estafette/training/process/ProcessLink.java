package org.estafette.training.process;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.commons.io.IOUtils;
import org.estafette.notice.Texts;

/** The connection to a process: one line of JSON per message. Used by one thread. */
final class ProcessLink implements AutoCloseable {
  private static final int MAX_LINE_BYTES = 16 << 20;
  private static final long PIECE = 1 << 20;
  private static final ObjectMapper JSON =
      new ObjectMapper(
          JsonFactory.builder()
              .streamReadConstraints(
                  StreamReadConstraints.builder().maxStringLength(MAX_LINE_BYTES).build())
              .build());

  private final SocketChannel channel;
  private final Selector readable;
  private final Selector writable;
  private final ByteBuffer incoming = ByteBuffer.allocate(1 << 16).flip();

  ProcessLink(SocketChannel channel) throws IOException {
    this.channel = channel;
    this.readable = Selector.open();
    this.writable = Selector.open();
    channel.configureBlocking(false);
    channel.register(readable, SelectionKey.OP_READ);
    channel.register(writable, SelectionKey.OP_WRITE);
  }

  void send(Map<String, ?> message) throws IOException {
    byte[] text = JSON.writeValueAsBytes(message);
    write(
        ByteBuffer.allocate(text.length + 1).put(text).put((byte) '\n').flip(),
        Double.POSITIVE_INFINITY);
  }

  /** Sends the bytes that a message has announced. The process may stall for that many seconds. */
  void send(MemorySegment bytes, double seconds) throws IOException {
    for (long at = 0; at < bytes.byteSize(); at += PIECE) {
      write(bytes.asSlice(at, Math.min(PIECE, bytes.byteSize() - at)).asByteBuffer(), seconds);
    }
  }

  private void write(ByteBuffer bytes, double seconds) throws IOException {
    while (bytes.hasRemaining()) {
      if (channel.write(bytes) == 0 && !await(writable, seconds)) {
        throw hangs(seconds);
      }
    }
  }

  /** As {@link #send(MemorySegment, double)}, in the other direction. */
  void receive(MemorySegment bytes, double seconds) throws IOException {
    for (long at = 0; at < bytes.byteSize(); at += PIECE) {
      ByteBuffer piece = bytes.asSlice(at, Math.min(PIECE, bytes.byteSize() - at)).asByteBuffer();
      int buffered = Math.min(incoming.remaining(), piece.remaining());
      piece.put(incoming.slice(incoming.position(), buffered));
      incoming.position(incoming.position() + buffered);
      while (piece.hasRemaining()) {
        if (read(piece) == 0 && !await(readable, seconds)) {
          throw hangs(seconds);
        }
      }
    }
  }

  /** Whether a message begins to arrive, or the connection ends, within that time. */
  boolean awaitMessage(double seconds) throws IOException {
    return incoming.hasRemaining() || await(readable, seconds);
  }

  private static boolean await(Selector selector, double seconds) throws IOException {
    double until = System.nanoTime() + seconds * 1e9;
    boolean interrupted = false;
    try {
      for (double left = seconds * 1e3; left > 0; left = (until - System.nanoTime()) / 1e6) {
        interrupted |= Thread.interrupted(); // Or the selector would not wait.
        if (selector.select(_ -> {}, left < Long.MAX_VALUE ? (long) Math.ceil(left) : 0) > 0) {
          return true;
        }
      }
      return false;
    } catch (ClosedSelectorException e) {
      throw (IOException)
          new EOFException("closed its connection").initCause(e); // The process has ended.
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private int read(ByteBuffer into) throws IOException {
    int read = channel.read(into);
    if (read < 0) {
      throw new EOFException("closed its connection");
    }
    return read;
  }

  static SocketTimeoutException hangs(double seconds) {
    return new SocketTimeoutException(Texts.format("hangs: no answer in %.0f s", seconds));
  }

  /**
   * Waits for the next message.
   *
   * @param seconds at most; infinite to wait as long as it takes
   * @throws SocketTimeoutException if none comes
   * @throws IOException if the connection ends, or the line is not a JSON object
   */
  JsonNode receive(double seconds) throws IOException {
    double until = System.nanoTime() + seconds * 1e9;
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    while (true) {
      while (incoming.hasRemaining()) {
        byte b = incoming.get();
        if (b == '\n') {
          return parse(line.toByteArray());
        }
        line.write(b);
        if (line.size() > MAX_LINE_BYTES) {
          throw new IOException("a line of more than 16 MiB (expected one JSON object per line)");
        }
      }
      if (!await(readable, (until - System.nanoTime()) / 1e9)) {
        throw hangs(seconds);
      }
      read(incoming.clear());
      incoming.flip();
    }
  }

  private static JsonNode parse(byte[] line) throws IOException {
    try {
      JsonNode node = JSON.readTree(line);
      if (node != null && node.isObject()) {
        return node;
      }
    } catch (JsonProcessingException e) {
      // Reported below.
    }
    String seen = new String(line, StandardCharsets.UTF_8);
    throw new IOException(
        "sent "
            + seen.substring(0, Math.min(80, seen.length()))
            + " (expected a JSON object on a line of its own)");
  }

  @Override
  public void close() {
    IOUtils.closeQuietly(channel, readable, writable);
  }
}
