package org.estafette.actor.cluster;

import akka.actor.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.estafette.training.security.KeyFolder;
import org.estafette.training.security.NodeTls;
import scala.Option;

/**
 * Gives Akka the engines of {@link NodeTls}, because its own provider for PEM files supports only
 * RSA keys. A certificate that names an invitation is accepted as long as {@link InvitedPeers}
 * admits it.
 */
public final class ArteryTls implements SSLEngineProvider {
  private static final String FOLDER = "estafette-tls.keys";

  private final NodeTls tls;
  private final InvitedPeers invited;

  /** Called by Akka if the system's configuration contains {@link #config}. */
  public ArteryTls(ActorSystem system) {
    this.invited = InvitedPeers.of(system);
    this.tls = new NodeTls(Path.of(system.settings().config().getString(FOLDER)), invited::admits);
  }

  /** Akka's settings for TLS with the keys of a folder. */
  static Config config(KeyFolder folder) {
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
    return tls.serverEngine(host, port);
  }

  @Override
  public SSLEngine createClientSSLEngine(String host, int port) {
    return tls.clientEngine(host, port);
  }

  @Override
  public Option<Throwable> verifyClientSession(String host, SSLSession session) {
    return Option.apply(
        tls.refusalOfServer(
            host, session, invitation -> invited.dialled(host, session.getPeerPort(), invitation)));
  }

  @Override
  public Option<Throwable> verifyServerSession(String host, SSLSession session) {
    return Option.apply(tls.refusalOfClient(session));
  }
}
