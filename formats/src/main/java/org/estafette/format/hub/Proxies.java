package org.estafette.format.hub;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.format.ModelFileException;
import org.jspecify.annotations.Nullable;

/**
 * The proxies that the environment names, which Java would not use by itself.
 *
 * <p>A range in {@code NO_PROXY} matches only numeric addresses. If a SOCKS proxy fails, local
 * addresses are dialed directly. On macOS and Windows, the default proxy is the system's, unless a
 * script configures it.
 */
final class Proxies extends ProxySelector {
  private static final Pattern STATUS = Pattern.compile("\\b[0-9]{3}$");

  private final HubSettings settings;

  Proxies(HubSettings settings) {
    this.settings = settings;
  }

  /** As in Python, the variable in lower case wins. */
  private String variable(String scheme) {
    String name = scheme + "_proxy";
    return settings.get(name, name.toUpperCase(Locale.ROOT), "all_proxy", "ALL_PROXY");
  }

  /** Whether the proxy for HTTPS needs a password. */
  boolean hasPassword() {
    return variable("https").contains("@");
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
      throw new ModelFileException(
          String.format(
              Locale.ROOT,
              "%s_PROXY or ALL_PROXY is %s (expected http://[user:password@]host[:port], or the"
                  + " same with socks5, socks5h, socks4 or socks4a, with special characters in %%XX"
                  + " form)",
              target.getScheme().toUpperCase(Locale.ROOT),
              given.replaceFirst("^(\\w+://)?.*@", "$1…@")));
    }
    if (isSocks(proxy)) {
      SocksBridge _ = SocksBridge.to(proxy);
    }
    return proxy;
  }

  private static @Nullable URI parse(String text) {
    int end = text.indexOf("://");
    String scheme = text.substring(0, end).toLowerCase(Locale.ROOT);
    String rest = text.substring(end);
    boolean known = scheme.equals("http") || Socks.SCHEMES.contains(scheme);
    return known && HubSettings.address("http" + rest) != null ? URI.create(scheme + rest) : null;
  }

  private static boolean isSocks(URI proxy) {
    return Socks.SCHEMES.contains(proxy.getScheme());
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
    return isSocks(address) ? Socks.DEFAULT_PORT : address.getScheme().equals("https") ? 443 : 80;
  }

  /** The user and the password in a proxy's address; null if it has none. */
  static String @Nullable [] login(URI proxy) {
    String user = proxy.getRawUserInfo();
    if (user == null) {
      return null;
    }
    return Stream.of((user.contains(":") ? user : user + ":").split(":", 2))
        .map(part -> URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8))
        .toArray(String[]::new);
  }

  /** The value of Proxy-Authorization for a result of {@link #of}; null if none is needed. */
  static @Nullable String authorization(URI proxy) {
    if (isSocks(proxy)) {
      return SocksBridge.opened(proxy).authorization();
    }
    String[] login = login(proxy);
    if (login == null) {
      return null;
    }
    byte[] pair = String.join(":", login).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(pair);
  }

  /**
   * Why a SOCKS proxy has made no connection; null if that is not what has happened.
   *
   * @param seen a status, or the client's message that ends with one
   */
  static @Nullable String socksProblem(@Nullable URI proxy, String seen) {
    Matcher status = STATUS.matcher(seen);
    return proxy != null && isSocks(proxy) && status.find()
        ? SocksBridge.explain(Integer.parseInt(status.group()))
        : null;
  }

  @Override
  public List<Proxy> select(URI target) {
    URI proxy;
    try {
      proxy = of(target);
    } catch (ModelFileException e) {
      throw new IllegalStateException("the proxy is checked before each request", e);
    }
    if (proxy != null) {
      SocketAddress address =
          isSocks(proxy)
              ? SocksBridge.opened(proxy).address()
              : new InetSocketAddress(proxy.getHost(), port(proxy));
      return List.of(new Proxy(Proxy.Type.HTTP, address));
    }
    ProxySelector ofJava = ProxySelector.getDefault();
    return ofJava == null || isExempt(target) ? List.of(Proxy.NO_PROXY) : ofJava.select(target);
  }

  @Override
  public void connectFailed(URI target, SocketAddress proxy, IOException failure) {
    // There is no other proxy to try, and the request reports the failure.
  }
}
