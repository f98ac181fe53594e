package org.estafette.format.hub;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import okhttp3.Call;
import okhttp3.Headers;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.estafette.format.ModelFileException;
import org.estafette.format.download.PartialFile;
import org.estafette.format.download.Retries;
import org.estafette.format.hub.TransferException.Reach;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests, and gives the token only to the Hub. It follows redirects itself, because the
 * Hub's redirect describes a file, and a request for that description ends there.
 */
final class HubHttp implements AutoCloseable {
  private static final int MAX_REDIRECTS = 10;

  private static final int MAX_REASON = 200;

  /** A wrong header must not stop a run for days. */
  private static final long LONGEST_PAUSE_SECONDS = 3600;

  /** In the header RateLimit, the seconds until a limit that is used up is counted anew. */
  private static final Pattern RESET =
      Pattern.compile("(?:^|,)(?![^,]*;\\s*r\\s*=\\s*[1-9])[^,]*;\\s*t\\s*=\\s*([0-9]{1,9})\\b");

  private final URI endpoint;
  private final String authorization;
  private final NetworkSettings network;
  private final OkHttpClient client;

  /**
   * The last response to a request.
   *
   * @param fromHub false if a redirect led to another host
   * @param tag the file's hash according to the Hub; empty if it gave none
   * @param address where the content is, after all redirects
   */
  record Answer(
      int status, Headers headers, InputStream body, boolean fromHub, String tag, URI address)
      implements AutoCloseable {
    String header(String name) {
      return HubHttp.header(headers, name);
    }

    boolean hasContent() {
      return status == 200 || status == 206;
    }

    /** The bytes that follow those of a partial file, which is cleared if all of them come. */
    InputStream bodyAfter(PartialFile partial) throws IOException {
      if (status == 200) {
        partial.clear(); // The server sends the whole file.
      } else if (!header("Content-Range").startsWith("bytes " + partial.length() + "-")) {
        close();
        partial.clear();
        throw new TransferException("the server sent another part than was asked for", null);
      }
      return body;
    }

    @Override
    public void close() throws IOException {
      body.close();
    }
  }

  HubHttp(HubSettings settings) throws IOException {
    this(settings, settings.endpoint(), bearer(settings.token()));
  }

  private static String bearer(String token) {
    return token.isEmpty() ? "" : "Bearer " + token;
  }

  /**
   * For another server than the Hub.
   *
   * @param authorization the header that only this server gets; empty for none
   */
  HubHttp(HubSettings settings, URI endpoint, String authorization) throws IOException {
    this.endpoint = endpoint;
    this.authorization = authorization;
    this.network =
        new NetworkSettings(
            Platform.current().network().proxy().map(settings::with).orElse(settings));
    this.client = Certificates.trustedBy(network.client(), settings).build();
  }

  private HubHttp(HubHttp withToken) {
    this.endpoint = withToken.endpoint;
    this.authorization = "";
    this.network = withToken.network;
    this.client = withToken.client;
  }

  /** This client without the token. Closing either client closes both. */
  HubHttp anonymous() {
    return new HubHttp(this);
  }

  URI endpoint() {
    return endpoint;
  }

  boolean hasToken() {
    return !authorization.isEmpty();
  }

  /** The status of a refusal with the server's own reason, in a form that is safe to print. */
  String status(Answer answer) {
    String reason = answer.header("X-Error-Message");
    if (hasToken()) {
      reason = reason.replace(authorization.substring(authorization.indexOf(' ') + 1), "...");
    }
    reason = reason.substring(0, Math.min(reason.length(), MAX_REASON)).replaceAll("[^ -~]", "?");
    return answer.status() + (reason.isEmpty() ? "" : " \"" + reason + "\"");
  }

  static String rangeFrom(long first) {
    return first > 0 ? "bytes=" + first + "-" : "";
  }

  /**
   * Sends one request.
   *
   * @param range the header Range; empty for all bytes
   * @param timeout for the response to begin, and for each read of its body
   * @throws TransferException if there is no response, or one that asks to try again
   */
  Answer send(String method, URI address, String range, Duration timeout) throws IOException {
    URI target = address;
    String tag = "";
    for (int hop = 0; hop <= MAX_REDIRECTS; hop++) {
      Call call = client.newCall(request(method, target, range));
      Response response = begin(call, target, timeout);
      Headers headers = response.headers();
      int status = response.code();
      if (status == 407 || status == 408 || status == 429 || (status >= 500 && status != 501)) {
        response.close();
        throw failure(target, status, headers);
      }
      // A storage host has tags of its own, so the one on the Hub's redirect comes first.
      tag = tag.isEmpty() ? header(headers, "X-Linked-Etag") : tag;
      if (!response.isRedirect()) {
        InputStream body = new ResponseInput(call, response, timeout, host(target));
        tag = tag.isEmpty() ? header(headers, "ETag") : tag;
        return new Answer(status, headers, body, isHub(target), tag, target);
      }
      response.close();
      URI next = next(target, header(headers, "Location"));
      if (method.equals("HEAD") && !tag.isEmpty() && headers.get("X-Linked-Size") != null) {
        return new Answer(200, headers, InputStream.nullInputStream(), isHub(target), tag, next);
      }
      target = next;
    }
    throw new ModelFileException(
        host(address) + " redirects more than " + MAX_REDIRECTS + " times (expected a file)");
  }

  private static String header(Headers headers, String name) {
    return Objects.requireNonNullElse(headers.get(name), "");
  }

  private Request request(String method, URI target, String range) {
    Request.Builder request =
        new Request.Builder()
            .url(target.toString())
            .method(method, null)
            .header("User-Agent", "estafette")
            .header("Accept-Encoding", "identity");
    if (!range.isEmpty()) {
      request.header("Range", range);
    }
    if (hasToken() && isHub(target)) {
      request.header("Authorization", authorization);
    }
    return request.build();
  }

  private Response begin(Call call, URI target, Duration timeout) throws IOException {
    URI proxy = network.proxy(target);
    try {
      return Exchange.begin(call, timeout, timeout);
    } catch (IOException e) {
      throw Thread.currentThread().isInterrupted()
          ? Retries.interrupted()
          : failure(target, proxy, e);
    }
  }

  private boolean isHub(URI target) {
    return target.getScheme().equals(endpoint.getScheme())
        && target.getHost().equalsIgnoreCase(endpoint.getHost())
        && Proxies.port(target) == Proxies.port(endpoint);
  }

  private static URI next(URI from, String location) throws ModelFileException {
    URI next;
    try {
      next = location.isEmpty() ? null : HubSettings.address(from.resolve(location).toString());
    } catch (IllegalArgumentException malformed) {
      next = null;
    }
    if (next == null || (from.getScheme().equals("https") && !next.getScheme().equals("https"))) {
      throw new ModelFileException(
          host(from) + " redirects to an address that is malformed or not HTTPS");
    }
    return next;
  }

  /** All that messages show of an address, since the rest may be a signature or a password. */
  static String host(URI address) {
    return address.getHost() + (address.getPort() < 0 ? "" : ":" + address.getPort());
  }

  private TransferException failure(URI target, int status, Headers headers) {
    if (status == 407) {
      return new TransferException(Proxies.loginProblem("http"), Reach.BARRED, Duration.ZERO, null);
    }
    long seconds = retryAfter(header(headers, "Retry-After"));
    String reason = status == 429 ? " (too many requests)" : "";
    Matcher reset = RESET.matcher(String.join(",", headers.values("RateLimit")));
    if (status == 429 && reset.find()) {
      seconds = Math.max(seconds, Long.parseLong(reset.group(1)));
      String token = hasToken() ? "" : "; the limit is higher with a token in HF_TOKEN";
      reason = " (too many requests for the next " + seconds + " s" + token + ")";
    }
    return new TransferException(
        host(target) + " answers " + status + reason,
        Reach.SERVER,
        Duration.ofSeconds(Math.min(seconds, LONGEST_PAUSE_SECONDS)),
        null);
  }

  /** The header has seconds or a date; 0 if it has neither. */
  private static long retryAfter(String header) {
    if (header.matches("[0-9]{1,9}")) {
      return Long.parseLong(header);
    }
    try {
      Instant date = DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from);
      return Math.max(0, date.getEpochSecond() - Instant.now().getEpochSecond());
    } catch (DateTimeParseException e) {
      return 0;
    }
  }

  private static TransferException failure(URI target, @Nullable URI proxy, IOException e) {
    String route = proxy == null ? "" : " through the proxy " + host(proxy);
    String problem = Proxies.problem(proxy, e);
    if (problem != null) {
      Reach reach = Proxies.refusesLogin(e) ? Reach.BARRED : Reach.NOWHERE;
      return new TransferException(host(target) + route + ": " + problem, reach, Duration.ZERO, e);
    }
    String reason =
        switch (e) {
          case HttpConnectTimeoutException timeout when proxy == null ->
              "no answer in time; if this network needs a proxy, name it in HTTPS_PROXY";
          case HttpTimeoutException timeout -> "no answer in time";
          case SSLHandshakeException tls when has(e, CertificateException.class) ->
              "no trusted connection ("
                  + tls.getMessage()
                  + "); SSL_CERT_FILE can name a file with more CA certificates";
          case SSLPeerUnverifiedException _ ->
              "no trusted connection (its certificate is for another name)";
          case UnknownHostException _ -> "unknown host";
          case ConnectException _ -> "no connection";
          case IOException closed
              when has(e, EOFException.class) || has(e, SocketException.class) ->
              "the connection broke off";
          default -> String.valueOf(e.getMessage());
        };
    return new TransferException(host(target) + route + ": " + reason, reach(e), Duration.ZERO, e);
  }

  private static Reach reach(IOException failure) {
    return switch (failure) {
      case SSLHandshakeException e when has(e, CertificateException.class) -> Reach.BARRED;
      case SSLPeerUnverifiedException _ -> Reach.BARRED;
      case SSLHandshakeException _ -> Reach.HOST;
      case HttpConnectTimeoutException _, UnknownHostException _ -> Reach.NOWHERE;
      case ConnectException _ -> Reach.HOST;
      default -> Reach.SERVER;
    };
  }

  static boolean has(@Nullable Throwable t, Class<? extends Throwable> cause) {
    return t != null && (cause.isInstance(t) || has(t.getCause(), cause));
  }

  @Override
  public void close() {
    client.dispatcher().cancelAll();
    client.connectionPool().evictAll();
  }
}
