package org.estafette.actor.https;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import okhttp3.OkHttpClient;
import org.estafette.training.invitation.Invitation;
import org.jspecify.annotations.Nullable;

/** Trusts the certificate that an invitation names. This happens before a request is sent. */
final class PinnedTrust implements X509TrustManager {
  /** Somebody other than the invitation's gateway has answered. */
  static final class OtherCertificateException extends CertificateException {
    private static final long serialVersionUID = 1L;
  }

  private final Invitation invitation;
  private final @Nullable X509TrustManager authorities;

  private PinnedTrust(Invitation invitation, @Nullable X509TrustManager authorities) {
    this.invitation = invitation;
    this.authorities = authorities;
  }

  /**
   * @param authorities may vouch for another certificate with the dialed name; null if none may
   */
  static SSLContext context(Invitation invitation, @Nullable X509TrustManager authorities) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[0], new TrustManager[] {new PinnedTrust(invitation, authorities)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("TLS is not usable in this JDK", e);
    }
  }

  /**
   * Makes a client trust the invitation's certificate under any name.
   *
   * @param authorities as for {@link #context}
   */
  static OkHttpClient client(
      OkHttpClient.Builder builder, Invitation invitation, @Nullable X509TrustManager authorities) {
    NoDelaySockets sockets =
        new NoDelaySockets(context(invitation, authorities).getSocketFactory());
    builder.sslSocketFactory(sockets, new PinnedTrust(invitation, authorities));
    HostnameVerifier byName = builder.build().hostnameVerifier();
    return builder
        .hostnameVerifier(
            (host, session) -> isPinned(invitation, session) || byName.verify(host, session))
        .build();
  }

  private static boolean isPinned(Invitation invitation, SSLSession session) {
    try {
      return invitation.pins((X509Certificate) session.getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException e) {
      return false;
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    if (invitation.pins(chain[0])) {
      return;
    }
    if (authorities == null) {
      throw new OtherCertificateException();
    }
    // The client compares the name.
    authorities.checkServerTrusted(chain, type);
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
