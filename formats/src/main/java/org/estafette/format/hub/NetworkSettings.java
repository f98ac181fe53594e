package org.estafette.format.hub;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.X509ExtendedTrustManager;
import okhttp3.Dispatcher;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import org.jspecify.annotations.Nullable;

/** The proxies and authorities that the environment names. */
public final class NetworkSettings {
  private static final NetworkSettings OF_PROCESS = new NetworkSettings(HubSettings.ofProcess());

  private static final NetworkSettings WITHOUT_PROXY =
      new NetworkSettings(
          new HubSettings(name -> name.equals("no_proxy") ? "*" : OF_PROCESS.settings.get(name)));

  /** Unlike OkHttp's own threads, these keep no program from ending. */
  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("http-", 0).factory());

  private final HubSettings settings;
  private final Proxies proxies;

  NetworkSettings(HubSettings settings) {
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

  public static NetworkSettings of(Map<String, String> variables) {
    return new NetworkSettings(new HubSettings(variables::get));
  }

  /**
   * A client with these proxies. It follows no redirect, and leaves timeouts to {@link Exchange}
   * and {@link ResponseInput}. Call {@link #proxy} before each request, which reports a bad
   * variable.
   */
  public OkHttpClient.Builder client() {
    Dispatcher dispatcher = new Dispatcher(THREADS);
    dispatcher.setMaxRequests(Integer.MAX_VALUE);
    dispatcher.setMaxRequestsPerHost(Integer.MAX_VALUE);
    return new OkHttpClient.Builder()
        .dispatcher(dispatcher)
        .protocols(List.of(Protocol.HTTP_1_1))
        .followRedirects(false)
        .connectTimeout(Duration.ZERO)
        .readTimeout(Duration.ZERO)
        .writeTimeout(Duration.ZERO)
        .proxySelector(proxies)
        .proxyAuthenticator((_, challenge) -> proxies.withLogin(challenge.request()))
        .addInterceptor(chain -> {
          // For a tunnel, OkHttp asks for the login by itself before the proxy does.
          Request request = chain.request();
          Request withLogin = request.isHttps() ? null : proxies.withLogin(request);
          return chain.proceed(withLogin == null ? request : withLogin);
        });
  }

  /** The proxy for an address, which may contain a password; null if there is none. */
  public @Nullable URI proxy(URI target) throws IOException {
    return proxies.of(target);
  }

  /**
   * Why a proxy has made no connection; null if the failure is not known to be the proxy's.
   *
   * @param proxy a result of {@link #proxy}
   */
  public static @Nullable String proxyProblem(@Nullable URI proxy, Throwable failure) {
    return Proxies.problem(proxy, failure);
  }

  /** Trusts the authorities of Java, of the system, and of {@code SSL_CERT_FILE} and its like. */
  public X509ExtendedTrustManager trust() throws IOException {
    return Certificates.trust(settings);
  }
}
