package org.estafette.actor.discovery;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import org.estafette.training.security.TlsProbe;

/**
 * Detects whether Artery, Akka's transport, listens at a port. Artery waits silently if a stream
 * begins with its magic bytes, and closes the connection otherwise. With TLS, only the answer to a
 * handshake can be checked.
 */
final class ArteryDetector {
  enum Protocol {
    PLAIN,
    /** TLS; only a node with the keys can tell what is behind it. */
    TLS,
    OTHER,
    /** Nothing has answered in time, as happens while a process is busy or paused. */
    UNKNOWN
  }

  // The magic bytes of Artery's streams, and the id of the control stream.
  private static final byte[] ARTERY = {'A', 'K', 'K', 'A', 1};

  private static final byte[] HTTP = "GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  private static final int CLOSED = -1;
  private static final int SILENCE = -2;

  private ArteryDetector() {}

  /**
   * @param timeout for a connection or a handshake [ms]
   * @throws IOException if no connection can be established
   */
  static Protocol detect(InetSocketAddress address, int timeout) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(
          address, timeout); // A timeout here is a firewall's, and a later one the process's.
    }
    try {
      if (TlsProbe.certificate(address, timeout) != null) {
        return Protocol.TLS;
      }
      if (answer(address, ARTERY, timeout) != SILENCE) {
        return Protocol.OTHER;
      }
      // A busy node with TLS may have dropped the first handshake, and overslept the magic bytes.
      return TlsProbe.certificate(address, timeout) == null ? Protocol.PLAIN : Protocol.TLS;
    } catch (SocketTimeoutException e) { // Some web servers wait for the end of a line.
      return answer(address, HTTP, timeout) == 'H' ? Protocol.OTHER : Protocol.UNKNOWN;
    }
  }

  /** The first byte of the answer, {@link #CLOSED} or {@link #SILENCE}. */
  private static int answer(InetSocketAddress address, byte[] request, int timeout)
      throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(address, timeout);
      socket.setSoTimeout(Math.max(1, timeout / 4));
      try {
        socket.getOutputStream().write(request);
        return socket.getInputStream().read();
      } catch (SocketTimeoutException e) {
        return SILENCE;
      } catch (IOException e) {
        return CLOSED; // The connection was reset.
      }
    }
  }
}
