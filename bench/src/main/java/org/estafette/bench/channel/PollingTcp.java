package org.estafette.bench.channel;

import java.net.InetSocketAddress;
import org.estafette.memory.Float32Vector;

/**
 * TCP with non-blocking sockets on which both ends poll and yield. Opens, warms up and closes a
 * connection for each measurement, because an open one would occupy a core while the other
 * transports are measured.
 */
final class PollingTcp implements Route {
  private final InetSocketAddress to;
  private final Float32Vector source;

  PollingTcp(InetSocketAddress to, Float32Vector source) {
    this.to = to;
    this.source = source;
  }

  @Override
  public long send() {
    try (TcpRoute path = new TcpRoute(to, source, 0, true)) {
      path.send();
      return path.send();
    }
  }

  @Override
  public long[] pingPong(int bytes, int count) {
    try (TcpRoute path = new TcpRoute(to, source, 0, true)) {
      path.pingPong(bytes, count / 4 + 1);
      return path.pingPong(bytes, count);
    }
  }

  @Override
  public void close() {}
}
