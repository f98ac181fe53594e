package org.estafette.training.security;

import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS 1.3 between nodes, with the keys of a key folder. Replaced files are used for new
 * connections; existing connections continue.
 *
 * <p>A peer's certificate must come from the folder's authority and share a name with the node's
 * own, so that other services certified by the same authority are not accepted. The host name is
 * not verified, because nodes' addresses may change.
 */
public final class NodeTls {
  private static final String[] PROTOCOLS = {"TLSv1.3"};

  private final ReloadingKeyFolder keys;
  private final Predicate<String> validInvitation;

  /** {@code validInvitation} is asked about the id, if a peer's certificate names an invitation. */
  public NodeTls(Path folder, Predicate<String> validInvitation) {
    this.keys = new ReloadingKeyFolder(folder);
    this.validInvitation = validInvitation;
  }

  public SSLEngine serverEngine(String host, int port) {
    SSLEngine engine = keys.now().context().createSSLEngine(host, port);
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    engine.setEnabledProtocols(PROTOCOLS);
    return engine;
  }

  public SSLEngine clientEngine(String host, int port) {
    SSLEngine engine = keys.now().context().createSSLEngine(host, port);
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(PROTOCOLS);
    return engine;
  }

  /**
   * Why the node that this one has dialled is refused; null if it is accepted.
   *
   * @param seen is told the id of the invitation in that node's certificate
   */
  public @Nullable SSLException refusalOfServer(
      String host, SSLSession session, Consumer<Optional<String>> seen) {
    return refusal("node at " + host, session, seen);
  }

  /** Why a node that has connected is refused; null if it is accepted. */
  public @Nullable SSLException refusalOfClient(SSLSession session) {
    return refusal("node that connected", session, _ -> {});
  }

  private @Nullable SSLException refusal(
      String who, SSLSession session, Consumer<Optional<String>> seen) {
    try {
      Certificate[] shown = session.getPeerCertificates();
      if (shown.length > 0 && shown[0] instanceof X509Certificate peer) {
        Optional<String> invitation = CertificateAuthority.invitationOf(peer);
        seen.accept(invitation);
        if (invitation.isPresent() && !validInvitation.test(invitation.get())) {
          return new SSLException(
              "the " + who + " has the keys of an invitation that is not valid");
        }
        Set<String> theirs = names(peer);
        Set<String> ours = names(keys.now().folder().own());
        if (theirs.stream().anyMatch(ours::contains)) {
          return null;
        }
        return new SSLException(
            Texts.format(
                "the %s has a certificate for %s (expected at least one name of %s: all nodes of a"
                    + " cluster share a name)",
                who, theirs.stream().map(CertificateInfo::printable).toList(), ours));
      }
      return new SSLException("the " + who + " presented no X.509 certificate");
    } catch (SSLPeerUnverifiedException e) {
      return e;
    }
  }

  /**
   * The certificate's subject and alternative names, except those of the local machine, which all
   * certificates have.
   */
  private static Set<String> names(X509Certificate certificate) {
    Set<String> names = new HashSet<>(CertificateInfo.names(certificate));
    names.removeIf(n ->
        n.equals("localhost")
            || n.startsWith("127.")
            || n.equals("::1")
            || n.equals("0:0:0:0:0:0:0:1"));
    names.add(certificate.getSubjectX500Principal().getName());
    return names;
  }
}
