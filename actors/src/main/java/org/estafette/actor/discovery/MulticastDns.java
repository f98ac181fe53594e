package org.estafette.actor.discovery;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import javax.jmdns.JmDNS;
import javax.jmdns.ServiceEvent;
import javax.jmdns.ServiceInfo;
import javax.jmdns.ServiceListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces a gateway on the local networks, or looks for one there. Anybody on such a network can
 * answer, so what is found is only an address to try. Thread-safe.
 */
public final class MulticastDns implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MulticastDns.class);
  private static final String TYPE = "_estafette._tcp.local.";

  /** A gateway announces a new address by itself; asking is for those who have missed that. */
  private static final Duration ASK_INTERVAL = Duration.ofSeconds(20);

  private static final int MAX_FOUND = 8;

  private final String name;
  private final Map<InetAddress, JmDNS> open = new HashMap<>();
  private final SequencedSet<InetSocketAddress> found = new LinkedHashSet<>();
  private final ServiceListener listener = new Listener();
  private long askedAt;
  private boolean closed;

  /** Opens nothing yet. The gateway's name must be one DNS label. */
  public MulticastDns(String name) {
    this.name = name;
  }

  /** Announces the gateway at these addresses of this machine, and no longer at any others. */
  public synchronized void announce(List<InetAddress> addresses, int port) {
    for (JmDNS responder : use(addresses, name)) {
      // It takes seconds to make sure that nobody else has the name.
      inBackground(() -> responder.registerService(ServiceInfo.create(TYPE, name, port, "")));
    }
  }

  /**
   * Listens for the gateway at these addresses of this machine, and asks for it now and then.
   *
   * @return whether it has begun to listen on a further network
   */
  public synchronized boolean search(List<InetAddress> addresses) {
    boolean further = !use(addresses, "estafette-node").isEmpty();
    if (further || System.nanoTime() - askedAt > ASK_INTERVAL.toNanos()) {
      askedAt = System.nanoTime();
      // Adding a listener again only repeats the question.
      open.values().forEach(responder -> responder.addServiceListener(TYPE, listener));
    }
    return further;
  }

  /** Where the gateway is said to be, the latest last. Waits so long if nothing is known yet. */
  public List<InetSocketAddress> found(Duration patience) throws InterruptedException {
    long deadline = System.nanoTime() + patience.toNanos();
    synchronized (found) {
      while (found.isEmpty() && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(found, deadline - System.nanoTime());
      }
      return List.copyOf(found);
    }
  }

  /** Returns the responders that are new. */
  private List<JmDNS> use(List<InetAddress> addresses, String host) {
    List<InetAddress> local =
        addresses.stream()
            .filter(a -> !closed && a instanceof Inet4Address && a.isSiteLocalAddress())
            .toList();
    open.forEach((address, responder) -> {
      if (!local.contains(address)) {
        inBackground(responder::close); // It says goodbye, which takes seconds.
      }
    });
    open.keySet().retainAll(local);
    List<JmDNS> added = new ArrayList<>();
    for (InetAddress address : local) {
      try {
        if (!open.containsKey(address) && hasMulticast(address)) {
          // A name for each address, so that no cache mixes the old one with the new.
          JmDNS responder =
              JmDNS.create(address, host + "-" + HexFormat.of().formatHex(address.getAddress()));
          open.put(address, responder);
          added.add(responder);
        }
      } catch (IOException e) {
        LOG.debug("no mDNS at {}: {}", address.getHostAddress(), e.toString());
      }
    }
    return added;
  }

  private static boolean hasMulticast(InetAddress address) throws IOException {
    NetworkInterface device = NetworkInterface.getByInetAddress(address);
    return device != null && device.supportsMulticast() && !device.isPointToPoint();
  }

  private interface Task {
    void run() throws IOException;
  }

  private static void inBackground(Task task) {
    Thread.ofPlatform()
        .name("estafette-mdns")
        .daemon()
        .start(() -> {
          try {
            task.run();
          } catch (IOException | IllegalStateException e) {
            LOG.debug("mDNS has failed: {}", e.toString());
          }
        });
  }

  @Override
  public synchronized void close() {
    closed = true;
    use(List.of(), name);
  }

  private final class Listener implements ServiceListener {
    @Override
    public void serviceAdded(ServiceEvent event) {
      if (concerns(event)) {
        event.getDNS().requestServiceInfo(TYPE, event.getName(), true, 1);
      }
    }

    @Override
    public void serviceResolved(ServiceEvent event) {
      ServiceInfo info = event.getInfo();
      if (!concerns(event) || info.getPort() == 0) {
        return;
      }
      synchronized (found) {
        for (InetAddress address : info.getInet4Addresses()) {
          // Otherwise a neighbour could make this machine dial anybody.
          if (address.isSiteLocalAddress()) {
            found.addLast(new InetSocketAddress(address, info.getPort()));
          }
        }
        while (found.size() > MAX_FOUND) {
          found.removeFirst();
        }
        found.notifyAll();
      }
    }

    /** The next run is likely to be at the same address. */
    @Override
    public void serviceRemoved(ServiceEvent event) {}

    /** If somebody else has claimed the name, the gateway appends a number. */
    private boolean concerns(ServiceEvent event) {
      return event.getName().startsWith(name);
    }
  }
}
