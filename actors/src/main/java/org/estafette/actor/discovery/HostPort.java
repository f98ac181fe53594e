package org.estafette.actor.discovery;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.notice.Require;

/** The address of a node. An IPv6 host has no brackets, and is in {@link #canonical} form. */
public record HostPort(String host, int port) implements Comparable<HostPort> {
  /** Used for addresses without a port. */
  public static final int DEFAULT_PORT = 25520;

  private static final Pattern FORM =
      Pattern.compile("(?:\\[([0-9a-fA-F:]+)]|([A-Za-z0-9._-]+)):([0-9]{1,5})");

  public HostPort {
    Require.argument(port >= 1 && port <= 65535, "port=%s (expected 1 … 65535)", port);
    host = canonical(host);
  }

  /**
   * Writes an IPv6 address, with or without brackets, as RFC 5952 recommends; any other host stays
   * as it is. A node accepts only messages addressed to exactly the string that it advertises, and
   * the same IPv6 address has many spellings.
   */
  public static String canonical(String host) {
    String bare =
        host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    if (bare.indexOf(':') < 0 || bare.indexOf('%') >= 0) {
      return bare;
    }
    try {
      // A host name cannot contain a colon, so this does no DNS lookup.
      InetAddress address = InetAddress.getByName(bare);
      return address instanceof Inet6Address
          ? shortened(address.getAddress())
          : address.getHostAddress();
    } catch (UnknownHostException e) {
      return bare;
    }
  }

  /** Omits the first longest run of zeros, if it has more than one group. */
  private static String shortened(byte[] address) {
    int[] groups = new int[address.length / 2];
    int from = -1;
    int longest = 1;
    int zeros = 0;
    for (int i = 0; i < groups.length; i++) {
      groups[i] = (address[2 * i] & 0xFF) << 8 | address[2 * i + 1] & 0xFF;
      zeros = groups[i] == 0 ? zeros + 1 : 0;
      if (zeros > longest) {
        longest = zeros;
        from = i - zeros + 1;
      }
    }
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < groups.length; i++) {
      if (i == from) {
        text.append("::");
        i += longest - 1;
      } else {
        text.append(text.isEmpty() || text.charAt(text.length() - 1) == ':' ? "" : ":")
            .append(Integer.toHexString(groups[i]));
      }
    }
    return text.toString();
  }

  public static Optional<HostPort> parse(String text) {
    Matcher m = FORM.matcher(text);
    if (!m.matches()) {
      return Optional.empty();
    }
    int port = Integer.parseInt(m.group(3));
    String host = m.group(1) != null ? m.group(1) : m.group(2);
    return port < 1 || port > 65535 ? Optional.empty() : Optional.of(new HostPort(host, port));
  }

  /** The host as in a URL, with brackets around an IPv6 address. */
  public String bracketed() {
    return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
  }

  @Override
  public int compareTo(HostPort other) {
    int byHost = host.compareTo(other.host);
    return byHost != 0 ? byHost : Integer.compare(port, other.port);
  }

  @Override
  public String toString() {
    return bracketed() + ":" + port;
  }
}
