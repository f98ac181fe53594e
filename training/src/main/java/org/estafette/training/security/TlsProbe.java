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
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.estafette.channel.Endpoint;
import org.jspecify.annotations.Nullable;

/**
 * Tests a TLS connection to a node's port, to explain why two nodes cannot connect: a transport
 * only logs such failures.
 */
public final class TlsProbe {
  private TlsProbe() {}

  /**
   * Explains why TLS with the node at {@code at} fails. Empty if it works, if neither side uses
   * TLS, or if nobody answers there. Blocks for at most three times {@code timeout}.
   *
   * @param keys of this node; null if it has none
   * @param timeout for each step [ms]
   */
  public static Optional<String> probe(
      @Nullable KeyFolder keys, InetSocketAddress at, int timeout) {
    String peer = Endpoint.at(at.getHostString(), at.getPort());
    try {
      X509Certificate theirs = certificate(at, timeout);
      if (theirs == null) {
        return keys == null
            ? Optional.empty()
            : Optional.of(
                "this node speaks TLS (security.keys = "
                    + keys.path()
                    + "), "
                    + peer
                    + " does not; start both with keys of the same authority, or both without");
      }
      if (keys == null) {
        return Optional.of(
            peer
                + " speaks TLS, this node has no keys; run `estafette keys add --host HOST` on the"
                + " machine that created the cluster's keys, copy the new folder here, and pass it"
                + " with --keys DIR or security.keys");
      }
      return mutual(keys, at, timeout)
          .map(why ->
              "TLS with "
                  + peer
                  + " fails: "
                  + why
                  + ". Its certificate was issued by "
                  + CertificateInfo.printable(theirs.getIssuerX500Principal())
                  + ", this node's by "
                  + CertificateInfo.printable(keys.own().getIssuerX500Principal())
                  + (theirs.getIssuerX500Principal().equals(keys.own().getIssuerX500Principal())
                      ? "; compare `estafette keys show` on both machines"
                      : "; both need the same authority: `estafette keys add` makes the folder"
                          + " for this node"));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** The certificate of the server there; null if it does not use TLS. */
  private static @Nullable X509Certificate certificate(InetSocketAddress at, int timeout)
      throws IOException {
    AtomicReference<X509Certificate> presented = new AtomicReference<>();
    try (SSLSocket socket = connect(RecordingTrustManager.context(presented), at, timeout)) {
      socket.startHandshake();
    } catch (SSLException | SocketException | SocketTimeoutException e) {
      // Either the certificate was received and then rejected, or the server does not use TLS.
    }
    return presented.get();
  }

  private static Optional<String> mutual(KeyFolder keys, InetSocketAddress at, int timeout)
      throws IOException {
    try (SSLSocket socket = connect(keys.mutual(), at, timeout)) {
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
      try {
        plain.connect(new InetSocketAddress(at.getHostString(), at.getPort()), timeout);
      } catch (SocketException | SocketTimeoutException e) {
        throw new IOException("nobody answers at " + at, e);
      }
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
  private static final class RecordingTrustManager extends X509ExtendedTrustManager {
    private final AtomicReference<X509Certificate> presented;

    private RecordingTrustManager(AtomicReference<X509Certificate> presented) {
      this.presented = presented;
    }

    static SSLContext context(AtomicReference<X509Certificate> presented) {
      return KeyFolder.context(null, new TrustManager[] {new RecordingTrustManager(presented)});
    }

    private void recordAndReject(X509Certificate[] chain) throws CertificateException {
      presented.set(chain[0]);
      throw new CertificateException("rejected after inspection");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      recordAndReject(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      recordAndReject(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      recordAndReject(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      recordAndReject(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      recordAndReject(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      recordAndReject(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
