package org.estafette.training.security;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.estafette.channel.Endpoint;
import org.jspecify.annotations.Nullable;

/**
 * Tests a TLS connection to a node's port, to explain why two nodes cannot connect: a transport
 * only logs such failures.
 */
public final class TlsProbe {
  private TlsProbe() {}

  /**
   * Explains why the node at {@code at}, which speaks TLS, refuses these keys. Empty if it accepts
   * them, or does not answer in time. A node that is busy or ending may drop a handshake, so only
   * two failures in a row count.
   *
   * @param timeout for each step [ms]
   */
  public static Optional<String> refusal(KeyFolder keys, InetSocketAddress at, int timeout) {
    try {
      if (mutual(keys, at, timeout).isEmpty()) {
        return Optional.empty();
      }
      X509Certificate theirs = certificate(at, timeout);
      if (theirs == null) {
        return Optional.empty();
      }
      return mutual(keys, at, timeout)
          .map(why ->
              "TLS with "
                  + Endpoint.at(at.getHostString(), at.getPort())
                  + " fails: "
                  + why
                  + ". Its certificate was issued by "
                  + CertificateInfo.printable(theirs.getIssuerX500Principal())
                  + ", this node's by "
                  + CertificateInfo.printable(keys.own().getIssuerX500Principal())
                  + (theirs.getIssuerX500Principal().equals(keys.own().getIssuerX500Principal())
                      ? "; compare `estafette keys show` on both machines"
                      : "; both need the same authority: `estafette keys add` makes the folder for"
                          + " this node"));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * The certificate of the server there; null if it closes the connection or sends something else.
   *
   * @throws SocketTimeoutException if it stays silent, which says nothing about it: the kernel
   *     accepts connections for a process that is starting, busy or paused
   * @throws IOException if no connection can be made
   */
  public static @Nullable X509Certificate certificate(InetSocketAddress at, int timeout)
      throws IOException {
    AtomicReference<X509Certificate> presented = new AtomicReference<>();
    TrustManager[] recording = {new RecordingTrustManager(presented)};
    SSLSocket socket = connect(KeyFolder.context(null, recording), at, timeout);
    try (socket) {
      socket.startHandshake();
    } catch (SSLException | SocketException e) {
      // Either the certificate was received and then rejected, or the server does not use TLS.
    }
    return presented.get();
  }

  private static Optional<String> mutual(KeyFolder keys, InetSocketAddress at, int timeout)
      throws IOException {
    SSLSocket socket = connect(keys.mutual(), at, timeout);
    try (socket) {
      socket.startHandshake();
      // In TLS 1.3 the server checks the client's certificate only after the client has finished
      // the handshake.
      socket.getOutputStream().write('A');
      int answer = socket.getInputStream().read();
      return answer < 0
          ? Optional.of("the connection was closed without a reply")
          : Optional.empty();
    } catch (SocketTimeoutException e) {
      return Optional.empty(); // The server waits for data: it has accepted the certificate.
    } catch (SSLException | SocketException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private static SSLSocket connect(SSLContext context, InetSocketAddress at, int timeout)
      throws IOException {
    Socket plain = new Socket();
    try {
      plain.connect(new InetSocketAddress(at.getHostString(), at.getPort()), timeout);
      plain.setSoTimeout(timeout);
      SSLSocket socket =
          (SSLSocket)
              context
                  .getSocketFactory()
                  .createSocket(plain, at.getHostString(), at.getPort(), true);
      socket.setEnabledProtocols(new String[] {"TLSv1.3"});
      return socket;
    } catch (IOException e) {
      plain.close();
      throw e;
    }
  }

  /**
   * Records the server's certificate and then rejects it, so nothing is ever sent to an untrusted
   * server.
   */
  private record RecordingTrustManager(AtomicReference<X509Certificate> presented)
      implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      presented.set(chain[0]);
      throw new CertificateException("rejected after inspection");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      checkServerTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
