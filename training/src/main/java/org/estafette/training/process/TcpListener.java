package org.estafette.training.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.apache.commons.io.IOUtils;

/**
 * A port on the loopback interface. Every user of the machine can connect to it, so the process
 * first sends a token that only its environment holds.
 */
final class TcpListener implements Listener {
  /** Connections that have not sent a whole token yet. One more replaces the oldest. */
  static final int MAX_WAITING = 64;

  private static final String HOST = "127.0.0.1";
  private static final int TOKEN_BYTES = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final ServerSocketChannel socket;
  private final Selector selector;
  private final String token;

  private TcpListener(ServerSocketChannel socket, Selector selector) {
    this.socket = socket;
    this.selector = selector;
    byte[] secret = new byte[TOKEN_BYTES];
    RANDOM.nextBytes(secret);
    this.token = HexFormat.of().formatHex(secret);
  }

  static TcpListener open() throws IOException {
    ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.INET);
    try {
      socket
          .bind(new InetSocketAddress(InetAddress.ofLiteral(HOST), 0), 2 * MAX_WAITING)
          .configureBlocking(false);
      return new TcpListener(socket, Selector.open());
    } catch (IOException e) {
      IOUtils.closeQuietly(socket);
      throw e;
    }
  }

  @Override
  public String address() {
    return "tcp://" + HOST + ":" + socket.socket().getLocalPort() + "/" + token;
  }

  /** Reads from all connections at once, so that a silent one does not keep the process out. */
  @Override
  public SocketChannel accept() throws IOException {
    byte[] expected = (token + "\n").getBytes(StandardCharsets.US_ASCII);
    SequencedMap<SocketChannel, ByteBuffer> waiting = new LinkedHashMap<>();
    try {
      socket.register(selector, SelectionKey.OP_ACCEPT);
      while (true) {
        selector.select();
        selector.selectedKeys().clear();
        if (Thread.currentThread().isInterrupted()) {
          throw new ClosedChannelException();
        }
        SocketChannel fresh = socket.accept();
        if (fresh != null) {
          waiting.put(fresh, ByteBuffer.allocate(expected.length));
          fresh.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        }
        for (var entry : List.copyOf(waiting.entrySet())) {
          SocketChannel channel = entry.getKey();
          ByteBuffer sent = entry.getValue();
          boolean open = read(channel, sent);
          // The comparison takes constant time.
          if (open && !sent.hasRemaining() && MessageDigest.isEqual(sent.array(), expected)) {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            waiting.remove(channel);
            return channel;
          }
          if (!open || !sent.hasRemaining() || waiting.size() > MAX_WAITING) {
            waiting.remove(channel);
            IOUtils.closeQuietly(channel);
          }
        }
      }
    } catch (ClosedSelectorException | CancelledKeyException e) {
      throw new IOException("the listener was closed", e);
    } finally {
      waiting.keySet().forEach(IOUtils::closeQuietly);
    }
  }

  /** Returns whether the connection is still open. */
  private static boolean read(SocketChannel channel, ByteBuffer into) {
    try {
      return channel.read(into) >= 0;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    IOUtils.closeQuietly(socket, selector);
  }
}
