package org.estafette.actor.https;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Puts TLS on OkHttp's connections, and switches Nagle's algorithm off there, for which OkHttp has
 * no setting. With it, the end of a message may wait 40 ms for an acknowledgement.
 */
final class NoDelaySockets extends SSLSocketFactory {
  private final SSLSocketFactory tls;

  NoDelaySockets(SSLSocketFactory tls) {
    this.tls = tls;
  }

  @Override
  public Socket createSocket(Socket tcp, String host, int port, boolean closes) throws IOException {
    tcp.setTcpNoDelay(true);
    return tls.createSocket(tcp, host, port, closes);
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return tls.createSocket(host, port);
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress own, int ownPort)
      throws IOException {
    return tls.createSocket(host, port, own, ownPort);
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return tls.createSocket(host, port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress own, int ownPort)
      throws IOException {
    return tls.createSocket(host, port, own, ownPort);
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return tls.getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return tls.getSupportedCipherSuites();
  }
}
