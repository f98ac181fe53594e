package org.estafette.actor.https;

import java.io.FileNotFoundException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import okhttp3.Call;
import okhttp3.ConnectionPool;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.WebSocket;
import org.estafette.format.download.Retries;
import org.estafette.format.hub.Exchange;
import org.estafette.format.hub.NetworkSettings;
import org.estafette.format.hub.ResponseInput;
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

  /** By whether the address is that of a reverse proxy. */
  private final Map<Boolean, OkHttpClient> clients = new HashMap<>();

  private final Map<Object, Runnable> open = new ConcurrentHashMap<>();
  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * @param stall how long the body of an answer may pause
   */
  GatewayRequests(Invitation invitation, NetworkSettings network, Duration stall) {
    this.invitation = invitation;
    this.network = network;
    this.stall = stall;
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
    RequestBody content = route.method().equals("GET") ? null : RequestBody.create(body);
    Call call =
        client(address).newCall(request(address, route).method(route.method(), content).build());
    keep(call, call::cancel);
    Response response;
    try {
      response = Exchange.begin(call, connect, answer);
    } catch (IOException e) {
      end(call);
      checkOpen();
      throw Thread.currentThread().isInterrupted()
          ? Retries.interrupted()
          : DialException.of(e, proxy);
    }
    InputStream in =
        new FilterInputStream(new ResponseInput(call, response, stall, address.toString())) {
          @Override
          public void close() throws IOException {
            end(call);
            super.close();
          }
        };
    if (isMarked(response) && response.code() == 200) {
      return in;
    }
    try (in) {
      if (!isMarked(response)) {
        throw DialException.of(address, response);
      }
      throw response.code() == Route.NO_SUCH_FILE
          ? new FileNotFoundException(reason(in))
          : new RefusedCallException(reason(in));
    }
  }

  MessageSocket connect(GatewayAddress address, Duration timeout) throws IOException {
    URI proxy = proxy(address);
    checkOpen();
    DialedSocket.Receiver receiver = new DialedSocket.Receiver(answer -> refusal(address, answer));
    WebSocket opening =
        client(address)
            .newBuilder()
            .connectTimeout(timeout)
            .build()
            .newWebSocket(request(address, Route.Plain.SOCKET).build(), receiver);
    try {
      // The client's own timeout comes first, which tells that there was no connection.
      receiver.opened.get(timeout.toMillis() * 4 / 3, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      receiver.abandon(opening);
      throw Retries.interrupted();
    } catch (TimeoutException e) {
      receiver.abandon(opening);
      throw DialException.of(new HttpTimeoutException("no answer"), proxy);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof UncheckedIOException refusal
          ? Objects.requireNonNull(refusal.getCause())
          : DialException.of(e, proxy);
    }
    MessageSocket socket = new DialedSocket(opening, receiver, () -> open.remove(opening));
    keep(opening, socket::close);
    return socket;
  }

  private static IOException refusal(GatewayAddress address, Response response) {
    if (!isMarked(response)) {
      return DialException.of(address, response);
    }
    try {
      String reason = reason(response.body().byteStream());
      return response.code() == Route.NO_UPGRADE
          ? DialException.other(reason)
          : new IOException(reason);
    } catch (IOException e) {
      return e;
    }
  }

  private static String reason(InputStream body) throws IOException {
    return DialException.printable(
        new String(body.readNBytes(MAX_REASON_BYTES), StandardCharsets.UTF_8));
  }

  private static boolean isMarked(Response response) {
    return response.header(Route.MARK) != null;
  }

  /**
   * The client keeps no connection, which may be dead after sleep or a new address. It repeats no
   * call, and follows no redirect, which would take the secret elsewhere.
   */
  private synchronized OkHttpClient client(GatewayAddress address) throws DialException {
    OkHttpClient client = clients.get(address.proxy());
    if (client == null) {
      OkHttpClient.Builder builder =
          network
              .client()
              .connectionPool(new ConnectionPool(0, 1, TimeUnit.SECONDS))
              .retryOnConnectionFailure(false);
      try {
        client = PinnedTrust.client(builder, invitation, address.proxy() ? network.trust() : null);
      } catch (IOException e) {
        throw DialException.other(String.valueOf(e.getMessage()));
      }
      clients.put(address.proxy(), client);
    }
    return client;
  }

  private @Nullable URI proxy(GatewayAddress address) throws DialException {
    try {
      return network.proxy(address.uri());
    } catch (IOException e) {
      throw DialException.other(String.valueOf(e.getMessage()));
    }
  }

  private Request.Builder request(GatewayAddress address, Route route) throws DialException {
    HttpUrl url = HttpUrl.parse(address.uri() + route.path());
    if (url == null) {
      throw DialException.other("it is not a valid address; ask for a new invitation");
    }
    return new Request.Builder()
        .url(url)
        .header("Authorization", "Bearer " + invitation.secret())
        .header("Accept-Encoding", "identity");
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

  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      open.keySet().forEach(this::end);
    }
  }
}
