package org.estafette.cli.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.estafette.notice.Texts;
import org.estafette.training.monitor.RunState;
import org.estafette.training.monitor.RunStatus;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/** Sends requests to a cluster's management and turns refusals into clear messages. */
public final class ManagementClient implements AutoCloseable {
  private static final String RUN = "/estafette/run";
  private static final String NO_NODE = "; is it the management endpoint of an Estafette node?";

  /** The server answers a command within a minute, if only to say that it is still running. */
  private static final Duration TIMEOUT = Duration.ofSeconds(75);

  /** The server sends a heartbeat every ten seconds. */
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  private final ManagementTarget target;
  private final Duration idleTimeout;
  private final HttpClient http;
  private boolean identified;

  public ManagementClient(ManagementTarget target) {
    this(target, IDLE_TIMEOUT);
  }

  /** An event stream that is silent for {@code idleTimeout} counts as dead. */
  ManagementClient(ManagementTarget target, Duration idleTimeout) {
    this.target = target;
    this.idleTimeout = idleTimeout;
    this.identified = target.run() == null;
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .connectTimeout(Duration.ofSeconds(5))
            .version(HttpClient.Version.HTTP_1_1);
    if (target.keys() != null) {
      builder.sslContext(target.keys().client());
    }
    this.http = builder.build();
  }

  /** As {@link #post}, without a body. */
  public String get(String path) throws InterruptedException {
    identify();
    return send(request(path));
  }

  /**
   * Sends a request.
   *
   * @param body JSON; empty for none
   * @return the JSON answer
   * @throws UnreachableException if there is no answer
   * @throws RefusedException if the request is refused
   */
  public String post(String path, String body) throws InterruptedException {
    identify();
    return send(
        request(path)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  /** Parses an answer, and throws an {@link UnreachableException} unless it is a node's. */
  public <T> T read(String answer, Class<T> type) {
    try {
      T value = Json.LINES.readValue(answer, type);
      if (value != null) {
        return value;
      }
    } catch (JsonProcessingException e) {
      // Reported below.
    }
    throw new UnreachableException(where() + " sent an unreadable response" + NO_NODE);
  }

  /** Checks that the expected run answers: another process may use the port by now. */
  private void identify() throws InterruptedException {
    if (identified) {
      return;
    }
    String actualRun = read(send(request(RUN)), JsonNode.class).path("run").asText();
    if (!actualRun.equals(target.run())) {
      throw new UnreachableException(
          Texts.format(
              "%s has %s (expected %s, which must have ended); select an active run with --run DIR"
                  + " or --url URL",
              where(), actualRun.isEmpty() ? "no run" : "run " + actualRun, target.run()));
    }
    identified = true;
  }

  /**
   * Follows events until the run's node ends the stream.
   *
   * @param line receives each line of the stream
   * @throws UnreachableException if there is no answer, heartbeats are missing, or the stream ends
   *     before the run does
   */
  public void follow(String path, Consumer<String> line) throws InterruptedException {
    identify();
    listen(path, line);
    RunStatus status;
    try {
      status = read(get(RUN), RunStatus.class);
    } catch (UnreachableException | RefusedException e) {
      return; // The node has ended together with its run.
    }
    if (status.state() != RunState.ENDED && status.state() != RunState.STOPPING) {
      throw new UnreachableException(
          "the stream of events was cut off by "
              + where()
              + " while the run is still active: this reader was too slow; --after ID continues"
              + " after an event");
    }
  }

  private void listen(String path, Consumer<String> line) throws InterruptedException {
    HttpRequest request = request(path).header("Accept", "text/event-stream").build();
    AtomicBoolean begun = new AtomicBoolean();
    try {
      HttpResponse<InputStream> answer =
          http.send(request, HttpResponse.BodyHandlers.ofInputStream());
      try (BufferedReader in =
          new BufferedReader(new InputStreamReader(answer.body(), StandardCharsets.UTF_8))) {
        if (answer.statusCode() >= 300) {
          throw refusal(
              answer.statusCode(), in.lines().reduce("", (a, b) -> a + b), request.uri().getPath());
        }
        forwardLines(
            in,
            l -> {
              begun.set(true);
              line.accept(l);
            });
      }
    } catch (IOException e) {
      // A node that shuts down may close the connection before the end of the stream is sent.
      if (!begun.get()) {
        throw unreachable(e);
      }
    }
  }

  /** Reads on a separate thread, because a read from a lost peer would block for ever. */
  private void forwardLines(BufferedReader in, Consumer<String> line)
      throws IOException, InterruptedException {
    BlockingQueue<Read> lines = new ArrayBlockingQueue<>(256);
    Thread reader = Thread.ofVirtual().start(() -> readInto(in, lines));
    try {
      while (true) {
        Read next = lines.poll(idleTimeout.toMillis(), TimeUnit.MILLISECONDS);
        if (next == null) {
          throw new UnreachableException(
              Texts.format(
                  "%s has been silent for %s s; is its machine gone?",
                  where(), idleTimeout.toSeconds()));
        }
        if (next.failure() != null) {
          throw next.failure();
        }
        if (next.line() == null) {
          return;
        }
        line.accept(next.line());
      }
    } finally {
      reader.interrupt();
    }
  }

  /** A line or a failure; neither marks the end of the stream. */
  private record Read(@Nullable String line, @Nullable IOException failure) {}

  private static void readInto(BufferedReader in, BlockingQueue<Read> lines) {
    try {
      Read end;
      try {
        for (String l = in.readLine(); l != null; l = in.readLine()) {
          lines.put(new Read(l, null));
        }
        end = new Read(null, null);
      } catch (IOException e) {
        end = new Read(null, e);
      }
      lines.put(end);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The reader is no longer needed.
    }
  }

  private HttpRequest.Builder request(String path) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(target.url() + path))
            .header("User-Agent", "estafette-cli");
    if (!target.password().isEmpty()) {
      String pair = target.user() + ":" + target.password();
      request.header(
          "Authorization",
          "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)));
    }
    return request;
  }

  private String send(HttpRequest.Builder builder) throws InterruptedException {
    HttpRequest request = builder.timeout(TIMEOUT).build();
    try {
      HttpResponse<String> answer =
          http.send(request, HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
      if (answer.statusCode() >= 300) {
        throw refusal(answer.statusCode(), answer.body(), request.uri().getPath());
      }
      return answer.body();
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  private RefusedException refusal(int status, String body, String path) {
    if (status == 401) {
      return new RefusedException(
          target.password().isEmpty()
              ? where()
                  + " asks for a password: name the run with --run DIR instead of --url, pass its"
                  + " keys with --keys DIR, or a file such as its management.token with"
                  + " --password-file, or set ESTAFETTE_PASSWORD or ESTAFETTE_PASSWORD_FILE"
              : Texts.format(
                  "%s rejected user %s with this password (expected the credentials in"
                      + " estafette.management or in the node's key folder)",
                  where(), target.user()));
    }
    try {
      JsonNode problem = Json.LINES.readTree(body);
      String detail = problem.path("detail").asText();
      if (!detail.isEmpty()) {
        String elsewhere = problem.path("management").asText();
        return new RefusedException(
            elsewhere.isEmpty() ? detail : detail + " (--url " + elsewhere + ")");
      }
    } catch (JsonProcessingException e) {
      // Not the JSON of an Estafette node; reported below.
    }
    return new RefusedException(where() + path + " answers " + status + NO_NODE);
  }

  private UnreachableException unreachable(IOException e) {
    for (Throwable t = e; t != null; t = t.getCause()) {
      if (t instanceof SSLException) {
        return new UnreachableException(untrusted(t));
      }
    }
    if (e instanceof ConnectException || e.getCause() instanceof ConnectException) {
      return new UnreachableException(
          "nothing is listening at "
              + where()
              + "; is the run over? `estafette train` prints the dashboard's URL");
    }
    if (e instanceof HttpTimeoutException) {
      return new UnreachableException("no answer from " + where() + " in time");
    }
    String hint =
        "http".equals(target.url().getScheme()) ? " (a node with keys requires https)" : "";
    return new UnreachableException(
        "the connection to " + where() + " failed: " + e.getMessage() + hint);
  }

  private String untrusted(Throwable t) {
    if (String.valueOf(t.getMessage()).contains("Unsupported or unrecognized SSL message")) {
      return where() + " does not use TLS (expected http:// there)";
    }
    return target.keys() == null
        ? where()
            + " presents a certificate that this machine does not trust, such as one from"
            + " `estafette keys create`: pass the cluster's keys with --keys DIR"
        : Texts.format(
            "%s presents a certificate that the authority in %s did not issue, or issued for"
                + " another host: %s",
            where(), target.keys().path(), t.getMessage());
  }

  private String where() {
    return target.url() + target.origin();
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
