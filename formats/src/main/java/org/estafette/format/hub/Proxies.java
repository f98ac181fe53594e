package org.estafette.format.hub;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import okhttp3.Credentials;
import okhttp3.Request;
import org.estafette.format.ModelFileException;
import org.jspecify.annotations.Nullable;

/**
 * The proxies that the environment names, which Java would not use by itself.
 *
 * <p>A range in {@code NO_PROXY} matches only numeric addresses. A SOCKS proxy must speak version
 * 5, and looks names up itself. If it fails or is slow, local addresses are dialed directly. On
 * macOS and Windows, the default proxy is the system's, unless a script configures it.
 */
final class Proxies extends ProxySelector {
  private static final Set<String> SOCKS = Set.of("socks", "socks5", "socks5h");
  private static final int SOCKS_PORT = 1080;
  private static final String AUTHORIZATION = "Proxy-Authorization";

  /** What OkHttp and Java's SOCKS client say if a proxy wants another login. */
  private static final Pattern WRONG_LOGIN =
      Pattern.compile("Failed to authenticate with proxy|SOCKS ?: (authentication|No acceptable)");

  private static final List<String> LOCAL =
      List.of(
          "127.0.0.0/8",
          "10.0.0.0/8",
          "172.16.0.0/12",
          "192.168.0.0/16",
          "169.254.0.0/16",
          "100.64.0.0/10",
          "::1",
          "fc00::/7",
          "fe80::/10");

  private final HubSettings settings;

  Proxies(HubSettings settings) {
    this.settings = settings;
  }

  /** As in Python, the variable in lower case wins. */
  private String variable(String scheme) {
    String name = scheme + "_proxy";
    return settings.get(name, name.toUpperCase(Locale.ROOT), "all_proxy", "ALL_PROXY");
  }

  /**
   * The proxy for an address; null if the environment names none.
   *
   * @throws ModelFileException if it is of a kind that cannot be used
   */
  @Nullable URI of(URI target) throws ModelFileException {
    String given = variable(target.getScheme());
    if (given.isEmpty() || isExempt(target)) {
      return null;
    }
    URI proxy = parse(given.contains("://") ? given : "http://" + given);
    if (proxy == null) {
      throw ModelFileException.formatted(
          "%s_PROXY or ALL_PROXY is %s (expected http://[user:password@]host[:port], or the"
              + " same with socks5 or socks5h, with special characters in %%XX form)",
          target.getScheme().toUpperCase(Locale.ROOT),
          given.replaceFirst("^(\\w+://)?.*@", "$1…@"));
    }
    return proxy;
  }

  private static @Nullable URI parse(String text) {
    int end = text.indexOf("://");
    String scheme = text.substring(0, end).toLowerCase(Locale.ROOT);
    String rest = text.substring(end);
    boolean known = scheme.equals("http") || SOCKS.contains(scheme);
    return known && HubSettings.address("http" + rest) != null ? URI.create(scheme + rest) : null;
  }

  private static boolean isSocks(URI proxy) {
    return SOCKS.contains(proxy.getScheme());
  }

  private boolean isExempt(URI target) {
    return Stream.of(settings.get("no_proxy", "NO_PROXY").split("[,\\s]+"))
        .filter(entry -> !entry.isEmpty())
        .anyMatch(entry -> AddressRange.includes(entry, target.getHost()) || names(entry, target));
  }

  /** Whether an entry of NO_PROXY is that host or one of its domains, with or without the port. */
  private static boolean names(String entry, URI target) {
    String host = dotted(target.getHost());
    String domain = dotted(entry.replaceFirst("^\\*?\\.", ""));
    return domain.equals(".*")
        || host.endsWith(domain)
        || (host + ":" + port(target)).endsWith(domain);
  }

  private static String dotted(String name) {
    return "." + name.toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]|\\.$", "");
  }

  static int port(URI address) {
    if (address.getPort() >= 0) {
      return address.getPort();
    }
    return isSocks(address) ? SOCKS_PORT : address.getScheme().equals("https") ? 443 : 80;
  }

  /** The user and the password in a proxy's address; null if it has none. */
  private static String @Nullable [] login(URI proxy) {
    String user = proxy.getRawUserInfo();
    if (user == null) {
      return null;
    }
    return Stream.of((user.contains(":") ? user : user + ":").split(":", 2))
        .map(part -> URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8))
        .toArray(String[]::new);
  }

  /** The login in an address as the value of a header; null if it has none. */
  static @Nullable String authorization(URI address) {
    String[] login = login(address);
    return login == null ? null : Credentials.basic(login[0], login[1], StandardCharsets.UTF_8);
  }

  /** A request that an HTTP proxy reads, with that proxy's login; null if there is none to add. */
  @Nullable Request withLogin(Request request) throws ModelFileException {
    URI proxy = of(request.url().uri());
    String login = proxy == null || isSocks(proxy) ? null : authorization(proxy);
    return login == null || request.header(AUTHORIZATION) != null
        ? null
        : request.newBuilder().header(AUTHORIZATION, login).build();
  }

  /** Whether a proxy has made no connection because it wants another login. */
  static boolean refusesLogin(Throwable failure) {
    return causes(failure)
        .anyMatch(e -> WRONG_LOGIN.matcher(String.valueOf(e.getMessage())).find());
  }

  /** Why a proxy has made no connection; null if the failure is not known to be the proxy's. */
  static @Nullable String problem(@Nullable URI proxy, Throwable failure) {
    boolean socks = proxy != null && isSocks(proxy);
    if (refusesLogin(failure)) {
      return loginProblem(socks ? "socks5" : "http");
    } else if (!socks) {
      return null;
    } else if (causes(failure).anyMatch(e -> String.valueOf(e.getMessage()).contains("SOCKS"))) {
      return "the SOCKS proxy gets no connection to it, or does not speak SOCKS5";
    }
    return causes(failure).anyMatch(ConnectException.class::isInstance)
        ? "the SOCKS proxy cannot be reached; start it, or unset its variable"
        : null;
  }

  static String loginProblem(String scheme) {
    return "the proxy refuses the credentials (expected "
        + scheme
        + "://user:password@host:port in HTTPS_PROXY or ALL_PROXY)";
  }

  private static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
  }

  /** Decided without a lookup, which would tell the name to others than the proxy. */
  private static boolean isLocal(String host) {
    return host.toLowerCase(Locale.ROOT).matches("[a-z][a-z0-9-]*|.*\\.(local|lan|home\\.arpa)")
        || LOCAL.stream().anyMatch(range -> AddressRange.includes(range, host));
  }

  @Override
  public List<Proxy> select(URI target) {
    URI proxy;
    try {
      proxy = of(target);
    } catch (ModelFileException e) {
      throw new IllegalStateException("the proxy is checked before each request", e);
    }
    if (proxy == null) {
      ProxySelector ofJava = ProxySelector.getDefault();
      return ofJava == null || isExempt(target) ? List.of(Proxy.NO_PROXY) : ofJava.select(target);
    }
    InetSocketAddress address = InetSocketAddress.createUnresolved(proxy.getHost(), port(proxy));
    if (!isSocks(proxy)) {
      return List.of(new Proxy(Proxy.Type.HTTP, address));
    }
    String[] login = login(proxy);
    if (login != null) {
      SocksLogins.add(address, login[0], login[1]);
    }
    // A SOCKS proxy is often at the far end of a tunnel, from where the local network cannot be
    // reached. Nothing else ever goes around it.
    Proxy socks = new Proxy(Proxy.Type.SOCKS, address);
    return isLocal(target.getHost()) ? List.of(socks, Proxy.NO_PROXY) : List.of(socks);
  }

  @Override
  public void connectFailed(URI target, SocketAddress proxy, IOException failure) {
    // The request reports the failure.
  }
}
