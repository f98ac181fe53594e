package org.estafette.format.hub;

import java.io.IOException;
import java.io.InputStream;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** The proxies and authorities that the environment names, for other clients than the Hub's. */
public final class NetworkSettings {
  private static final NetworkSettings OF_PROCESS = new NetworkSettings(HubSettings.ofProcess());

  private static final NetworkSettings WITHOUT_PROXY =
      new NetworkSettings(
          new HubSettings(name -> name.equals("no_proxy") ? "*" : OF_PROCESS.settings.get(name)));

  private final HubSettings settings;
  private final Proxies proxies;

  private NetworkSettings(HubSettings settings) {
    this.settings = settings;
    this.proxies = new Proxies(settings);
  }

  public static NetworkSettings ofProcess() {
    return OF_PROCESS;
  }

  /** With the authorities of this process, and no proxy. */
  public static NetworkSettings withoutProxy() {
    return WITHOUT_PROXY;
  }

  /** With these variables in place of the environment. */
  public static NetworkSettings of(Map<String, String> variables) {
    return new NetworkSettings(new HubSettings(variables::get));
  }

  /** For an HTTP client. Call {@link #proxy} before each request, which reports a bad variable. */
  public ProxySelector proxies() {
    HubHttp.allowProxyPassword(settings);
    return proxies;
  }

  /** The proxy for an address, which may contain a password; null if there is none. */
  public @Nullable URI proxy(URI target) throws IOException {
    return proxies.of(target);
  }

  /** The value of Proxy-Authorization for a result of {@link #proxy}; null if none is needed. */
  public static @Nullable String authorization(URI proxy) {
    return Proxies.authorization(proxy);
  }

  /**
   * Why a SOCKS proxy has made no connection; null if that is not what has happened.
   *
   * @param message of the HTTP client's exception
   */
  public static @Nullable String socksProblem(URI proxy, String message) {
    return Proxies.socksProblem(proxy, message);
  }

  /** Trusts the authorities of Java, of the system, and of {@code SSL_CERT_FILE} and its like. */
  public X509ExtendedTrustManager trust() throws IOException {
    return Certificates.trust(settings);
  }

  /** See {@link TimedInput#begin}. */
  public static HttpResponse<InputStream> begin(
      HttpClient client, HttpRequest request, Duration timeout)
      throws IOException, InterruptedException {
    return TimedInput.begin(client, request, timeout);
  }

  /**
   * Makes the reads of a response's body fail if no byte comes in time.
   *
   * @param host for messages
   */
  public static InputStream timed(InputStream body, Duration timeout, String host) {
    return new TimedInput(body, timeout, host);
  }
}
