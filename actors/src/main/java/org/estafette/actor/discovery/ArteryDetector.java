package org.estafette.actor.discovery;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Detects whether Artery, Akka's transport, listens at a port. Artery waits silently if a stream
 * begins with its magic bytes, and closes the connection otherwise. With TLS, only the answer to a
 * handshake can be checked.
 */
final class ArteryDetector {
  /** What listens at the port. */
  enum Protocol {
    /** Artery over TCP. */
    PLAIN,
    /** TLS; only a node with the keys can tell what is behind it. */
    TLS,
    /** Anything else. */
    OTHER
  }

  // The magic bytes of Artery's streams, and the id of the control stream.
  private static final byte[] ARTERY = {'A', 'K', 'K', 'A', 1};
  private static final byte[] OTHER = "GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  private ArteryDetector() {}

  /**
   * @param timeout for a connection, and a quarter of it for each answer [ms]
   * @throws IOException if no connection can be established
   */
  static Protocol detect(InetSocketAddress address, int timeout) throws IOException {
    Answer toMagic = answer(address, ARTERY, timeout);
    if (toMagic == Answer.SILENCE) {
      return answer(address, OTHER, timeout) == Answer.CLOSED ? Protocol.PLAIN : Protocol.OTHER;
    }
    return speaksTls(address, timeout) ? Protocol.TLS : Protocol.OTHER;
  }

  private enum Answer {
    SILENCE,
    CLOSED,
    DATA
  }

  private static Answer answer(InetSocketAddress address, byte[] request, int timeout)
      throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(address, timeout);
      socket.setSoTimeout(Math.max(1, timeout / 4));
      try {
        socket.getOutputStream().write(request);
        return socket.getInputStream().read() < 0 ? Answer.CLOSED : Answer.DATA;
      } catch (SocketTimeoutException e) {
        return Answer.SILENCE;
      } catch (IOException e) {
        return Answer.CLOSED; // The connection was reset.
      }
    }
  }

  private static boolean speaksTls(InetSocketAddress address, int timeout) throws IOException {
    try (Socket plain = new Socket()) {
      plain.connect(address, timeout);
      plain.setSoTimeout(timeout);
      try (SSLSocket socket =
          (SSLSocket)
              trustAllContext()
                  .getSocketFactory()
                  .createSocket(plain, address.getHostString(), address.getPort(), false)) {
        socket.startHandshake();
        return true;
      } catch (SSLException e) {
        // Only a TLS peer sends an alert; other protocols send something else or nothing.
        return String.valueOf(e.getMessage()).contains("alert");
      } catch (IOException e) {
        return false;
      }
    }
  }

  /** Trusts every certificate, which is safe because nothing secret is sent. */
  private static SSLContext trustAllContext() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new TrustsAll()}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no TLS", e);
    }
  }

  private static final class TrustsAll extends X509ExtendedTrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
