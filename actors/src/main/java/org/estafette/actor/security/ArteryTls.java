package org.estafette.actor.security;

import akka.actor.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import scala.Option;

/**
 * Mutual TLS 1.3 between nodes, with the keys of a key folder. Akka's own provider for PEM files
 * supports only RSA keys. Replaced files are used for new connections; existing connections
 * continue.
 *
 * <p>A peer's certificate must come from the folder's authority and share a name with the node's
 * own, so that other services certified by the same authority are not accepted. The host name is
 * not verified, because nodes' addresses may change. A certificate that names an invitation is
 * accepted as long as {@link InvitedPeers} admits it.
 */
public final class ArteryTls implements SSLEngineProvider {
  private static final String FOLDER = "estafette-tls.keys";
  private static final String[] PROTOCOLS = {"TLSv1.3"};

  private final ReloadingKeyFolder keys;
  private final InvitedPeers invited;

  /** Called by Akka if the system's configuration contains {@link #config}. */
  public ArteryTls(ActorSystem system) {
    this(Path.of(system.settings().config().getString(FOLDER)), InvitedPeers.of(system));
  }

  ArteryTls(Path folder) {
    this(folder, new InvitedPeers());
  }

  ArteryTls(Path folder, InvitedPeers invited) {
    this.keys = new ReloadingKeyFolder(folder);
    this.invited = invited;
  }

  /** Akka's settings for TLS with the keys of a folder. */
  public static Config config(KeyFolder folder) {
    return ConfigFactory.parseMap(
        Map.of(
            "akka.remote.artery.transport",
            "tls-tcp",
            "akka.remote.artery.ssl.ssl-engine-provider",
            ArteryTls.class.getName(),
            FOLDER,
            folder.path().toString()),
        "security.keys");
  }

  @Override
  public SSLEngine createServerSSLEngine(String host, int port) {
    SSLEngine engine = keys.now().context().createSSLEngine(host, port);
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    engine.setEnabledProtocols(PROTOCOLS);
    return engine;
  }

  @Override
  public SSLEngine createClientSSLEngine(String host, int port) {
    SSLEngine engine = keys.now().context().createSSLEngine(host, port);
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(PROTOCOLS);
    return engine;
  }

  @Override
  public Option<Throwable> verifyClientSession(String host, SSLSession session) {
    return verify(
        "node at " + host,
        session,
        invitation -> invited.dialled(host, session.getPeerPort(), invitation));
  }

  @Override
  public Option<Throwable> verifyServerSession(String host, SSLSession session) {
    return verify("node that connected", session, _ -> {});
  }

  private Option<Throwable> verify(
      String who, SSLSession session, Consumer<Optional<String>> seen) {
    try {
      Certificate[] shown = session.getPeerCertificates();
      if (shown.length > 0 && shown[0] instanceof X509Certificate peer) {
        Optional<String> invitation = CertificateAuthority.invitationOf(peer);
        seen.accept(invitation);
        if (invitation.isPresent() && !invited.admits(invitation.get())) {
          return Option.apply(
              new SSLException("the " + who + " has the keys of an invitation that is not valid"));
        }
        Set<String> theirs = names(peer);
        Set<String> ours = names(keys.now().folder().own());
        if (theirs.stream().anyMatch(ours::contains)) {
          return Option.empty();
        }
        return Option.apply(
            new SSLException(
                "the "
                    + who
                    + " has a certificate for "
                    + theirs.stream().map(CertificateInfo::printable).toList()
                    + " (expected at least one name of "
                    + ours
                    + ": all nodes of a cluster share a name)"));
      }
      return Option.apply(new SSLException("the " + who + " presented no X.509 certificate"));
    } catch (SSLPeerUnverifiedException e) {
      return Option.apply(e);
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
