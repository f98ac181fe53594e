package org.estafette.training.invitation;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Secrets;
import org.jspecify.annotations.Nullable;

/**
 * Where a node dials a gateway.
 *
 * @param host a name, or an IP address without brackets
 * @param prefix the path below which a proxy offers the gateway, such as {@code /run}; or empty
 * @param proxy whether a reverse proxy answers here. Only then may the node's trust store vouch for
 *     the certificate, in place of the invitation's fingerprint.
 */
public record GatewayAddress(String host, int port, String prefix, boolean proxy) {
  private static final int HTTPS_PORT = 443;
  private static final int MAX_LENGTH = 253;
  private static final String LABEL = "[a-z0-9]([a-z0-9-]*[a-z0-9])?";
  private static final Pattern NAME = Pattern.compile("(" + LABEL + "\\.)*(?=[a-z])" + LABEL);
  private static final Pattern PREFIX = Pattern.compile("(/[A-Za-z0-9_~-][A-Za-z0-9._~-]*)*");
  private static final Pattern FORM =
      Pattern.compile("(?i)(https://)?(?:\\[([^]]*)]|([^:/]*))(?::([0-9]{1,5}))?(/.*)?");

  /** Throws an {@link IllegalArgumentException} if a part is malformed. */
  public GatewayAddress {
    InetAddress literal = literal(host);
    host = literal == null ? host.toLowerCase(Locale.ROOT) : written(literal);
    if (host.length() > MAX_LENGTH
        || (literal == null ? !NAME.matcher(host).matches() : literal.isAnyLocalAddress())
        || port < 1
        || port > 65535
        || prefix.length() > MAX_LENGTH
        || !PREFIX.matcher(prefix).matches()
        || (!proxy && !prefix.isEmpty())) {
      throw new IllegalArgumentException("not an address of a gateway");
    }
  }

  /** The gateway itself, or a port that is forwarded to it. */
  public static GatewayAddress of(String host, int port) {
    return new GatewayAddress(host, port, "", false);
  }

  /**
   * Reads {@code HOST}, {@code HOST:PORT} or {@code https://HOST[:PORT][/PREFIX]}.
   *
   * @param port that of a host without one
   * @throws ConfigException if the text has another form
   */
  public static GatewayAddress parse(String text, int port) {
    try {
      if (literal(text) != null) {
        return of(text, port);
      }
      Matcher m = FORM.matcher(text);
      if (m.matches()) {
        boolean proxy = m.group(1) != null;
        return new GatewayAddress(
            m.group(2) != null ? m.group(2) : m.group(3),
            m.group(4) != null ? Integer.parseInt(m.group(4)) : proxy ? HTTPS_PORT : port,
            m.group(5) == null ? "" : m.group(5).replaceFirst("/$", ""),
            proxy);
      }
    } catch (IllegalArgumentException e) {
      // Reported below, with the forms that are allowed.
    }
    throw new ConfigException(
        "the address "
            + Secrets.hidden(text)
            + " cannot be put into an invitation (expected one that other machines can dial: HOST,"
            + " HOST:PORT, or https://HOST[:PORT][/PATH] for a reverse proxy)");
  }

  /** The IP address; null if the host is a name. */
  public @Nullable InetAddress ip() {
    return literal(host);
  }

  /** The URL of the gateway, without a slash at its end. */
  public URI uri() {
    return URI.create("https://" + bracketed() + (port == HTTPS_PORT ? "" : ":" + port) + prefix);
  }

  /** The form that {@link #parse} reads. */
  @Override
  public String toString() {
    return proxy ? uri().toString() : bracketed() + ":" + port;
  }

  private String bracketed() {
    return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
  }

  /** The JDK also takes 10.1 and 1234 for addresses, and a scope means nothing elsewhere. */
  private static @Nullable InetAddress literal(String host) {
    if (!host.matches("[0-9]{1,3}(\\.[0-9]{1,3}){3}|[0-9a-fA-F]*:[0-9a-fA-F:.]*")) {
      return null;
    }
    try {
      return InetAddress.ofLiteral(host);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private static String written(InetAddress address) {
    String text = address.getHostAddress();
    return address instanceof Inet6Address ? text.replaceFirst("(^|:)0(:0)+(:|$)", "::") : text;
  }
}
