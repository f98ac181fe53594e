package org.estafette.actor.https;

import java.io.FileNotFoundException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.estafette.format.hub.NetworkSettings;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to single addresses of a gateway, each on a new connection. A {@link
 * DialException} means that the address does not work; any other is the gateway's own answer.
 */
final class GatewayRequests implements AutoCloseable {
  private static final int MAX_REASON_BYTES = 4096;

  private final Invitation invitation;
  private final NetworkSettings network;
  private final Duration stall;
  private final Clients clients;
  private final Map<Object, Runnable> open = new ConcurrentHashMap<>();
  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * @param stall how long the body of an answer may pause
   */
  GatewayRequests(Invitation invitation, NetworkSettings network, Duration stall) {
    this.invitation = invitation;
    this.network = network;
    this.stall = stall;
    this.clients = Clients.acquire(invitation, network);
  }

  /**
   * Returns the body of the answer, which the caller must close.
   *
   * @param connect the time for TCP and TLS
   * @param answer the time until the answer begins, including that
   */
  InputStream send(
      GatewayAddress address, Route route, byte[] body, Duration connect, Duration answer)
      throws IOException {
    URI proxy = proxy(address);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(address.uri() + route.path()))
            .method(route.method(), HttpRequest.BodyPublishers.ofByteArray(body));
    headers(proxy).forEach(request::header);
    HttpClient client;
    try {
      client = clients.forRequest(address, connect);
    } catch (IOException e) {
      throw DialException.other(String.valueOf(e.getMessage()));
    }
    keep(client, client::shutdownNow);
    HttpResponse<InputStream> response;
    try {
      response = NetworkSettings.begin(client, request.build(), answer);
    } catch (InterruptedException e) {
      end(client);
      throw Waits.interrupted();
    } catch (IOException | IllegalArgumentException e) {
      end(client);
      checkOpen();
      throw DialException.of(e, proxy);
    }
    InputStream in =
        new FilterInputStream(NetworkSettings.timed(response.body(), stall, address.toString())) {
          @Override
          public void close() throws IOException {
            end(client);
            super.close();
          }
        };
    if (isMarked(response) && response.statusCode() == 200) {
      return in;
    }
    try (in) {
      if (!isMarked(response)) {
        throw DialException.of(address, response.statusCode(), response.headers());
      }
      String reason =
          DialException.printable(
              new String(in.readNBytes(MAX_REASON_BYTES), StandardCharsets.UTF_8));
      throw response.statusCode() == Route.NO_SUCH_FILE
          ? new FileNotFoundException(reason)
          : new RefusedCallException(reason);
    }
  }

  MessageSocket connect(GatewayAddress address, Duration timeout) throws IOException {
    URI proxy = proxy(address);
    checkOpen();
    WebSocket.Builder builder;
    try {
      builder = clients.forSockets(address).newWebSocketBuilder().connectTimeout(timeout);
    } catch (IOException e) {
      throw DialException.other(String.valueOf(e.getMessage()));
    }
    headers(proxy).forEach(builder::header);
    URI uri =
        URI.create(
            address.uri().toString().replaceFirst("https", "wss") + new Route.Socket().path());
    DialedSocket.Receiver receiver = new DialedSocket.Receiver();
    CompletableFuture<WebSocket> opening = builder.buildAsync(uri, receiver);
    try {
      // The JDK's timeout does not cover the body of a refusal.
      WebSocket opened = opening.get(2 * timeout.toMillis(), TimeUnit.MILLISECONDS);
      MessageSocket socket = new DialedSocket(opened, receiver, () -> open.remove(opened));
      keep(opened, socket::close);
      return socket;
    } catch (InterruptedException e) {
      var _ = opening.thenAccept(WebSocket::abort);
      throw Waits.interrupted();
    } catch (TimeoutException e) {
      var _ = opening.thenAccept(WebSocket::abort);
      throw DialException.of(new HttpTimeoutException("no answer"), proxy);
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof WebSocketHandshakeException refusal)) {
        throw DialException.of(e, proxy);
      }
      HttpResponse<?> response = refusal.getResponse();
      if (!isMarked(response)) {
        throw DialException.of(address, response.statusCode(), response.headers());
      }
      String reason = DialException.printable(String.valueOf(response.body()));
      throw response.statusCode() == Route.NO_UPGRADE
          ? DialException.other(reason)
          : new IOException(reason, e);
    }
  }

  private static boolean isMarked(HttpResponse<?> response) {
    return response.headers().firstValue(Route.MARK).isPresent();
  }

  private @Nullable URI proxy(GatewayAddress address) throws DialException {
    try {
      return network.proxy(address.uri());
    } catch (IOException e) {
      throw DialException.other(String.valueOf(e.getMessage()));
    }
  }

  private Map<String, String> headers(@Nullable URI proxy) {
    Map<String, String> headers = new HashMap<>();
    headers.put("Authorization", "Bearer " + invitation.secret());
    String password = proxy == null ? null : NetworkSettings.authorization(proxy);
    if (password != null) {
      headers.put("Proxy-Authorization", password);
    }
    return headers;
  }

  private void keep(Object thing, Runnable ending) throws IOException {
    open.put(thing, ending);
    if (closed.get()) {
      end(thing);
    }
    checkOpen();
  }

  private void end(Object thing) {
    Runnable ending = open.remove(thing);
    if (ending != null) {
      ending.run();
    }
  }

  private void checkOpen() throws IOException {
    if (closed.get()) {
      throw new IOException(Waits.CLOSED_HERE);
    }
  }

  /** Ends all requests and sockets. */
  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      open.keySet().forEach(this::end);
      clients.release();
    }
  }
}
