package org.estafette.actor.https;

import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.estafette.format.hub.NetworkSettings;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;

/**
 * The HTTP clients for one gateway, which the dialers of a JVM share. Thread-safe.
 *
 * <p>A client has a thread, and a pool that may hold dead connections after sleep or a new address.
 * WebSockets never use the pool, so they share a client. Every other request has one of its own.
 */
final class Clients {
  private record Key(String fingerprint, NetworkSettings network) {}

  private static final Map<Key, Clients> SHARED = new HashMap<>();

  private final Key key;
  private final Invitation invitation;
  // Both by whether the address is that of a reverse proxy.
  private final Map<Boolean, SSLContext> contexts = new HashMap<>();
  private final Map<Boolean, HttpClient> forSockets = new HashMap<>();
  private int users;

  private Clients(Key key, Invitation invitation) {
    this.key = key;
    this.invitation = invitation;
  }

  /** Must be followed by one {@link #release}. */
  static Clients acquire(Invitation invitation, NetworkSettings network) {
    Key key = new Key(HexFormat.of().formatHex(invitation.fingerprint()), network);
    synchronized (SHARED) {
      Clients clients = SHARED.computeIfAbsent(key, _ -> new Clients(key, invitation));
      clients.users++;
      return clients;
    }
  }

  /** A new client, which the caller must shut down. */
  HttpClient forRequest(GatewayAddress address, Duration connectTimeout) throws IOException {
    return builder(address).connectTimeout(connectTimeout).build();
  }

  synchronized HttpClient forSockets(GatewayAddress address) throws IOException {
    HttpClient client = forSockets.get(address.proxy());
    if (client == null) {
      client = builder(address).build();
      forSockets.put(address.proxy(), client);
    }
    return client;
  }

  private synchronized HttpClient.Builder builder(GatewayAddress address) throws IOException {
    SSLContext context = contexts.get(address.proxy());
    if (context == null) {
      context = PinnedTrust.context(invitation, address.proxy() ? key.network().trust() : null);
      contexts.put(address.proxy(), context);
    }
    // Redirects are not followed, which is the default: they would take the secret elsewhere.
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .proxy(key.network().proxies())
        .sslContext(context)
        .executor(Thread::startVirtualThread);
  }

  void release() {
    synchronized (SHARED) {
      if (--users > 0) {
        return;
      }
      SHARED.remove(key);
    }
    synchronized (this) {
      // This lets closed sockets deliver what was sent.
      forSockets.values().forEach(HttpClient::shutdown);
    }
  }
}
