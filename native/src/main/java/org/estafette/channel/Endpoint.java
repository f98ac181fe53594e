package org.estafette.channel;

import java.net.InetSocketAddress;
import java.util.Objects;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * The address of a channel. Plain data, so that any serializer can put it into control messages.
 *
 * @param host identifies the machine and its shared-memory mount: equal if and only if two channels
 *     can map each other's files, so different for two containers that share only a kernel
 * @param directory the media driver's directory
 * @param stream the channel's stream id in that driver
 * @param udp {@code host:port} for senders that cannot map the directory; null if the channel
 *     accepts shared memory only
 * @param mtu the largest packet that may be sent to it; 0 leaves that to the sender
 * @param guest 0 for the channel itself; otherwise the number of a node to which the channel's
 *     owner forwards
 * @param term the longest term that a stream to it may have; 0 leaves that to the sender
 */
public record Endpoint(
    String host,
    String directory,
    int stream,
    @Nullable String udp,
    int mtu,
    long guest,
    int term) {
  /**
   * @throws IllegalArgumentException if {@code stream} is not positive or {@code udp} is not {@code
   *     host:port}
   */
  public Endpoint {
    Objects.requireNonNull(host, "host");
    Objects.requireNonNull(directory, "directory");
    Require.argument(stream > 0, "stream=%s (expected > 0)", stream);
    if (udp != null && !udp.matches("(\\[[0-9a-fA-F:.%a-z]+]|[A-Za-z0-9._-]+):[0-9]{1,5}")) {
      throw new IllegalArgumentException("udp=" + udp + " (expected host:port)");
    }
  }

  /** The address of a channel that sets no limits. */
  public Endpoint(String host, String directory, int stream, @Nullable String udp) {
    this(host, directory, stream, udp, 0, 0, 0);
  }

  /** The address of a guest behind this channel, or with 0 that of the channel. */
  public Endpoint withGuest(long number) {
    return number == guest ? this : new Endpoint(host, directory, stream, udp, mtu, number, term);
  }

  /** The same channel at another {@code host:port}, as behind NAT; empty leaves it as it is. */
  public Endpoint advertised(String address) {
    return address.isEmpty()
        ? this
        : new Endpoint(host, directory, stream, address, mtu, guest, term);
  }

  /**
   * Writes {@code host:port}, with the brackets that an IPv6 address needs.
   *
   * @param host name or IP address, with or without brackets
   */
  public static String at(String host, int port) {
    return (host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
  }

  /**
   * Reads {@code host:port} and looks the host up, which may block. The result is unresolved if
   * that fails, or if the text has another form.
   */
  public static InetSocketAddress resolve(String address) {
    int colon = address.lastIndexOf(':');
    try {
      return new InetSocketAddress(
          address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return InetSocketAddress.createUnresolved(address, 0);
    }
  }

  /** Whether a channel on this machine can use this endpoint's media driver. */
  public boolean onThisMachine() {
    return HostIdentity.isHere(host, directory);
  }

  /** Whether both use the same media driver, so that tensors go through shared memory. */
  public boolean sharesMemoryWith(Endpoint other) {
    return host.equals(other.host) && directory.equals(other.directory);
  }

  @Override
  public String toString() {
    return "Endpoint[" + directory + "#" + stream + (udp == null ? "" : ", udp=" + udp) + "]";
  }
}
