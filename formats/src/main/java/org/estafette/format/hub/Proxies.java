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
import java.util.stream.Stream;
import org.estafette.format.ModelFileException;
import org.jspecify.annotations.Nullable;

/** The proxies that the environment names, which Java would not use by itself. */
final class Proxies extends ProxySelector {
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
   * @throws ModelFileException if it is of a kind that Java's client cannot use
   */
  @Nullable URI of(URI target) throws ModelFileException {
    String given = variable(target.getScheme());
    if (given.isEmpty() || isExempt(target)) {
      return null;
    }
    URI proxy = HubSettings.address(given.contains("://") ? given : "http://" + given);
    if (proxy == null || !proxy.getScheme().equals("http")) {
      throw new ModelFileException(
          String.format(
              Locale.ROOT,
              "%s_PROXY or ALL_PROXY is %s (expected http://[user:password@]host[:port], with"
                  + " special characters in %%XX form)",
              target.getScheme().toUpperCase(Locale.ROOT),
              given.replaceFirst("^(\\w+://)?.*@", "$1…@")));
    }
    return proxy;
  }

  private boolean isExempt(URI target) {
    String host = "." + target.getHost().toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "");
    String withPort = host + ":" + port(target);
    return Stream.of(settings.get("no_proxy", "NO_PROXY").toLowerCase(Locale.ROOT).split("[,\\s]+"))
        .filter(entry -> !entry.isEmpty())
        .map(entry -> "." + entry.replaceFirst("^\\*?\\.", "").replaceAll("[\\[\\]]", ""))
        .anyMatch(entry -> entry.equals(".*") || host.endsWith(entry) || withPort.endsWith(entry));
  }

  static int port(URI address) {
    return address.getPort() >= 0
        ? address.getPort()
        : address.getScheme().equals("https") ? 443 : 80;
  }

  /** The value of Proxy-Authorization for a proxy; null if its address has no credentials. */
  static @Nullable String authorization(URI proxy) {
    String user = proxy.getRawUserInfo();
    if (user == null) {
      return null;
    }
    String pair = user.contains(":") ? user : user + ":";
    String decoded = URLDecoder.decode(pair.replace("+", "%2B"), StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(decoded.getBytes(StandardCharsets.UTF_8));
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
      SocketAddress address = new InetSocketAddress(proxy.getHost(), port(proxy));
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
