package org.estafette.actor.process;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** The connection to a process: one line of JSON per message. Used by one thread. */
final class ProcessLink implements AutoCloseable {
  private static final int MAX_LINE_BYTES = 16 << 20;
  private static final ObjectMapper JSON =
      new ObjectMapper(
          JsonFactory.builder()
              .streamReadConstraints(
                  StreamReadConstraints.builder().maxStringLength(MAX_LINE_BYTES).build())
              .build());

  private final SocketChannel channel;
  private final Selector readable;
  private final ByteBuffer incoming = ByteBuffer.allocate(1 << 16).flip();

  ProcessLink(SocketChannel channel) throws IOException {
    this.channel = channel;
    this.readable = Selector.open();
    channel.configureBlocking(false);
    channel.register(readable, SelectionKey.OP_READ);
  }

  void send(Map<String, ?> message) throws IOException {
    byte[] text = JSON.writeValueAsBytes(message);
    ByteBuffer line = ByteBuffer.allocate(text.length + 1).put(text).put((byte) '\n').flip();
    while (line.hasRemaining()) {
      if (channel.write(line) == 0) {
        LockSupport.parkNanos(100_000); // The process has not read the last command yet.
      }
    }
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
      double left = (until - System.nanoTime()) / 1e6;
      if (left <= 0) {
        throw new SocketTimeoutException(
            String.format(Locale.ROOT, "hangs: no answer in %.0f s", seconds));
      }
      try {
        readable.select(left < Long.MAX_VALUE ? (long) Math.ceil(left) : 0);
        readable.selectedKeys().clear();
      } catch (ClosedSelectorException e) {
        throw new IOException("closed its connection", e); // The process has ended.
      }
      incoming.clear();
      int read = channel.read(incoming);
      incoming.flip();
      if (read < 0) {
        throw new IOException("closed its connection");
      }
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
    try {
      channel.close();
      readable.close();
    } catch (IOException e) {
      // The connection is no longer used.
    }
  }
}
