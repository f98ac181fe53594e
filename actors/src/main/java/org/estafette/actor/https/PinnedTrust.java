package org.estafette.actor.https;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.estafette.training.invitation.Invitation;
import org.jspecify.annotations.Nullable;

/** Trusts the certificate that an invitation names. This happens before a request is sent. */
final class PinnedTrust extends X509ExtendedTrustManager {
  /** Somebody other than the invitation's gateway has answered. */
  static final class OtherCertificateException extends CertificateException {
    private static final long serialVersionUID = 1L;
  }

  private final Invitation invitation;
  private final @Nullable X509ExtendedTrustManager authorities;

  private PinnedTrust(Invitation invitation, @Nullable X509ExtendedTrustManager authorities) {
    this.invitation = invitation;
    this.authorities = authorities;
  }

  /**
   * @param authorities may vouch for another certificate with the dialed name; null if none may
   */
  static SSLContext context(Invitation invitation, @Nullable X509ExtendedTrustManager authorities) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[0], new TrustManager[] {new PinnedTrust(invitation, authorities)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("TLS is not usable in this JDK", e);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    if (invitation.pins(chain[0])) {
      return;
    }
    if (authorities == null) {
      throw new OtherCertificateException();
    }
    // The JDK's HTTP client has told the engine to compare the name too.
    authorities.checkServerTrusted(chain, type, engine);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    if (!invitation.pins(chain[0])) {
      throw new OtherCertificateException();
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("a dialer accepts no connections");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
