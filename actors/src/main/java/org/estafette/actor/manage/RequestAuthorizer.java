package org.estafette.actor.manage;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.Authorization;
import akka.http.javadsl.model.headers.BasicHttpCredentials;
import akka.http.javadsl.model.headers.OAuth2BearerToken;
import akka.http.javadsl.model.headers.RawHeader;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import org.estafette.platform.Sha256;
import org.estafette.training.config.section.ManagementSection;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request may be answered.
 *
 * <p>This includes protection against malicious web pages in a user's browser. DNS rebinding: if
 * only loopback is bound, the request's host must be a loopback one. Cross-site requests: the
 * origin must be the management itself.
 */
record RequestAuthorizer(boolean loopback, @Nullable Credentials credentials) {
  /**
   * Probes of orchestrators send no password. They learn only the names and results of the checks.
   */
  static final Set<String> OPEN = Set.of("/ready", "/alive");

  private static final String METRICS = "/metrics";

  /** The user that can read only the metrics. Its password is the SHA-256 of the real one. */
  private static final String SCRAPER = "metrics";

  private static final Set<String> SAFE = Set.of("GET", "HEAD", "OPTIONS");

  /**
   * The required login.
   *
   * @param token whether the run has made the password itself. It may then stand in a URL, and the
   *     metrics, which hold no text, need none.
   */
  record Credentials(String user, String password, boolean token) {
    /** Omits the password, as records may be logged. */
    @Override
    public String toString() {
      return "Credentials[user=" + user + "]";
    }
  }

  /** Name of the user; empty if no login is required. */
  String user() {
    return credentials == null ? "" : credentials.user();
  }

  /** The refusal; null if the request may be answered. */
  @Nullable HttpResponse refusal(HttpRequest request) {
    String path = request.getUri().path();
    String host = request.getUri().host().address();
    if (loopback && !isLoopback(host)) {
      return Problem.of(
          Problem.FOREIGN,
          "Foreign host",
          421,
          "Host "
              + host
              + " (expected localhost or a loopback address: the server is bound to loopback only)",
          path);
    }
    if (credentials != null
        && !isOpen(path, credentials)
        && !isAuthenticated(request, credentials)) {
      return unauthorized(path, credentials);
    }
    if (!SAFE.contains(request.method().value()) && isCrossOrigin(request)) {
      return Problem.of(
          Problem.FOREIGN,
          "Foreign origin",
          403,
          "Origin "
              + header(request, "Origin")
              + " (expected this server's own, or a request that is not from a web page)",
          path);
    }
    return null;
  }

  /** The dashboard's scripts and styles are the same for every run. */
  private static boolean isOpen(String path, Credentials expected) {
    return OPEN.contains(path)
        || (expected.token() && (path.equals(METRICS) || DashboardFiles.isAsset(path)));
  }

  private static HttpResponse unauthorized(String path, Credentials expected) {
    String detail =
        expected.token()
            ? "missing or wrong token (expected the one in the dashboard's address, as the run has"
                + " printed it); with curl, add --url-query token@RUN/"
                + ManagementSection.TOKEN_FILE
                + ", where RUN is the run's folder"
            : "missing or wrong credentials (expected HTTP basic authentication)";
    // A browser asks for a password only after "Basic", and nobody types a token.
    String challenge =
        expected.token()
            ? "Bearer realm=\"estafette\""
            : "Basic realm=\"estafette\", charset=\"UTF-8\"";
    return Problem.of(Problem.CREDENTIALS, "Unauthorized", 401, detail, path)
        .addHeader(RawHeader.create("WWW-Authenticate", challenge));
  }

  /** Runs in constant time: always compares both user and password, as digests of equal length. */
  private static boolean isAuthenticated(HttpRequest request, Credentials expected) {
    return switch (request
        .getHeader(Authorization.class)
        .map(Authorization::credentials)
        .orElse(null)) {
      case BasicHttpCredentials given
          when given.username().equals(SCRAPER) && request.getUri().path().equals(METRICS) ->
          same(given.password(), HexFormat.of().formatHex(digest(expected.password())))
              | same(given.password(), expected.password());
      case BasicHttpCredentials given ->
          same(given.username(), expected.user()) & same(given.password(), expected.password());
      case OAuth2BearerToken given -> same(given.token(), expected.password());
      // The line's end comes along when curl reads the token from its file.
      case null, default ->
          expected.token()
              && same(request.getUri().query().getOrElse("token", "").strip(), expected.password());
    };
  }

  private static boolean same(String given, String expected) {
    return MessageDigest.isEqual(digest(given), digest(expected));
  }

  private static byte[] digest(String text) {
    return Sha256.of(text.getBytes(StandardCharsets.UTF_8));
  }

  private static boolean isCrossOrigin(HttpRequest request) {
    String site = header(request, "Sec-Fetch-Site");
    if (site.equals("cross-site") || site.equals("same-site")) {
      return true;
    }
    String origin = header(request, "Origin");
    if (origin.isEmpty()) {
      return false;
    }
    try {
      URI from = new URI(origin);
      var own = request.getUri();
      return from.getHost() == null
          || !from.getHost().equalsIgnoreCase(bracketed(own.host().address()))
          || port(from) != own.port()
          || !own.getScheme().equalsIgnoreCase(from.getScheme());
    } catch (URISyntaxException e) {
      return true;
    }
  }

  private static int port(URI from) {
    return from.getPort() >= 0 ? from.getPort() : "https".equals(from.getScheme()) ? 443 : 80;
  }

  private static String bracketed(String host) {
    return host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  private static String header(HttpRequest request, String name) {
    return request.getHeader(name).map(h -> h.value()).orElse("");
  }

  /**
   * Checks the text only. Names are not resolved, because an attacker may control the DNS entry.
   */
  static boolean isLoopback(String host) {
    String h = host.toLowerCase(Locale.ROOT);
    return h.equals("localhost")
        || h.matches("127\\.[0-9]{1,3}\\.[0-9]{1,3}\\.[0-9]{1,3}")
        || h.equals("::1")
        || h.equals("[::1]")
        || h.equals("0:0:0:0:0:0:0:1");
  }
}
