package org.estafette.actor.https;

import akka.NotUsed;
import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.javadsl.model.ws.WebSocketUpgrade;
import akka.japi.Pair;
import akka.stream.Materializer;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.commons.io.function.Uncheck;
import org.estafette.notice.Texts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the invitation of a request, and has the {@link Services} answer it. */
final class Requests {
  private static final Logger LOG = LoggerFactory.getLogger(Requests.class);
  private static final String BEARER = "Bearer ";
  private static final int CHUNK_BYTES = 64 << 10;
  private static final long BODY_MILLIS = 20_000;

  /** Services and files may block, which Akka's threads must not. */
  private static final Executor THREADS = Thread.ofVirtual().name("estafette-request")::start;

  private static final List<HttpHeader> HEADERS =
      List.of(
          RawHeader.create(Route.MARK, "1"),
          RawHeader.create("Cache-Control", "no-store"),
          // Otherwise nginx would write a download to its disk, and go on after a revocation.
          RawHeader.create("X-Accel-Buffering", "no"),
          akka.http.javadsl.model.headers.Connection.create("close"));

  private final Function<String, Optional<String>> invitations;
  private final Connections connections;
  private final Services services;
  private final Materializer materializer;
  private final TokenBucket errorLines =
      new TokenBucket(new PortLimits.Rate(1 / 60.0, 3), System.nanoTime());

  Requests(
      Function<String, Optional<String>> invitations,
      Connections connections,
      Services services,
      Materializer materializer) {
    this.invitations = invitations;
    this.connections = connections;
    this.services = services;
    this.materializer = materializer;
  }

  CompletionStage<HttpResponse> answer(Connection connection, HttpRequest request) {
    if (!connection.takeRequest()) {
      return CompletableFuture.completedFuture(Unauthorized.ANSWER);
    }
    return CompletableFuture.supplyAsync(() -> check(connection, request), THREADS)
        .exceptionally(e -> {
          report(e);
          return connection.invitation() == null
              ? Unauthorized.ANSWER
              : text(500, "the gateway has failed; its log says why");
        });
  }

  private synchronized void report(Throwable e) {
    if (errorLines.take(System.nanoTime())) {
      LOG.warn("the gateway could not answer a request", e);
    }
  }

  private HttpResponse check(Connection connection, HttpRequest request) {
    Optional<String> invitation =
        request
            .getHeader("Authorization")
            .map(HttpHeader::value)
            .filter(value -> value.startsWith(BEARER))
            .flatMap(value -> invitations.apply(value.substring(BEARER.length())));
    if (invitation.isEmpty()) {
      connection.refuse();
      return Unauthorized.ANSWER;
    }
    Route route = Route.parse(request.method().value(), request.getUri().path());
    String limit = connections.admit(connection, invitation.get(), route instanceof Route.File);
    if (limit != null) {
      return text(429, "the gateway has reached its limit of " + limit + "; try again later");
    }
    Caller caller = new Caller(invitation.get(), connection.address());
    try {
      return switch (route) {
        case null -> unknown();
        case Route.Plain.HELLO -> bytes(new byte[0]);
        case Route.Plain.MANIFEST -> bytes(services.files().manifest());
        case Route.Call call -> call(caller, call, request);
        case Route.File file -> download(connection, file);
        case Route.Plain.SOCKET -> upgrade(connection, caller, request);
      };
    } catch (IOException e) {
      return text(Route.REFUSED, String.valueOf(e.getMessage()));
    }
  }

  private HttpResponse call(Caller caller, Route.Call route, HttpRequest request)
      throws IOException {
    Services.Call call = services.calls().get(route.name());
    if (call == null) {
      return unknown();
    }
    byte[] body;
    try {
      body =
          request
              .entity()
              .toStrict(BODY_MILLIS, PortLimits.REQUEST_BYTES, materializer)
              .toCompletableFuture()
              .join()
              .getData()
              .toArray();
    } catch (CompletionException e) {
      return text(
          413,
          Texts.format(
              "the request is incomplete or too long (expected at most %d bytes)",
              PortLimits.REQUEST_BYTES));
    }
    return bytes(call.answer(caller, body));
  }

  private HttpResponse download(Connection connection, Route.File file) throws IOException {
    InputStream in;
    try {
      in = services.files().open(file.sha256(), file.from());
    } catch (FileNotFoundException e) {
      return text(Route.NO_SUCH_FILE, String.valueOf(e.getMessage()));
    }
    var _ = connection.ended().thenRunAsync(() -> close(in), THREADS);
    Source<ByteString, NotUsed> chunks =
        Source.unfoldAsync(in, _ -> CompletableFuture.supplyAsync(() -> read(in), THREADS));
    return marked(200)
        .withEntity(HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, chunks));
  }

  private static Optional<Pair<InputStream, ByteString>> read(InputStream in) {
    byte[] chunk = new byte[CHUNK_BYTES];
    int length = Uncheck.getAsInt(() -> in.readNBytes(chunk, 0, chunk.length));
    return length == 0
        ? Optional.empty()
        : Optional.of(Pair.create(in, ByteString.fromArrayUnsafe(chunk, 0, length)));
  }

  private static void close(InputStream in) {
    try {
      in.close();
    } catch (IOException e) {
      LOG.debug("a served file could not be closed", e);
    }
  }

  private HttpResponse upgrade(Connection connection, Caller caller, HttpRequest request) {
    Optional<WebSocketUpgrade> upgrade = request.getAttribute(AttributeKeys.webSocketUpgrade);
    if (upgrade.isEmpty()) {
      return text(
          Route.NO_UPGRADE,
          "the proxy does not pass WebSockets (expected it to use HTTP/1.1, and to forward the"
              + " headers Upgrade and Connection)");
    }
    return upgrade
        .get()
        .handleMessagesWith(
            AcceptedSocket.flow(connection, socket -> services.sockets().accept(caller, socket)));
  }

  private static HttpResponse unknown() {
    return text(404, "the gateway does not know this request (expected the same release there)");
  }

  private static HttpResponse bytes(byte[] body) {
    return marked(200).withEntity(ByteString.fromArrayUnsafe(body));
  }

  private static HttpResponse text(int status, String message) {
    return marked(status).withEntity(message);
  }

  private static HttpResponse marked(int status) {
    return HttpResponse.create().withStatus(status).addHeaders(HEADERS);
  }
}
