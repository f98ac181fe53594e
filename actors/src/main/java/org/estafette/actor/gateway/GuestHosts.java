package org.estafette.actor.gateway;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.estafette.actor.protocol.HostMessage;
import org.estafette.channel.Endpoint;

/**
 * The hosts of one guest, at the gateway. Each has an actor that stands in for it at the
 * coordinator, and the guest can speak only under the numbers that these were given. Thread-safe.
 */
final class GuestHosts {
  static final int MAX_HOSTS = 16;

  private final Gateway.Host gateway;
  private final Endpoint endpoint;
  private final Consumer<Envelope> toGuest;

  /** By the guest's own number for them. */
  private final Map<Integer, Entry> hosts = new HashMap<>();

  private record Stop() {}

  private final class Entry {
    final String key;
    final ActorRef<Object> actor;

    /** The run's number for it; 0 while it has none. */
    int number;

    Entry(int id, String key) {
      this.key = key;
      Behavior<Object> standIn =
          Behaviors.receiveMessage(message -> {
            if (message instanceof Stop) {
              return Behaviors.stopped();
            }
            if (passes(id, this, message)) {
              // Outside the lock, as this may end the link, which takes the session's lock.
              toGuest.accept(new Envelope(id, message));
            }
            return Behaviors.same();
          });
      this.actor = gateway.spawn(standIn, key);
    }
  }

  GuestHosts(Gateway.Host gateway, Endpoint endpoint, Consumer<Envelope> toGuest) {
    this.gateway = gateway;
    this.endpoint = endpoint;
    this.toGuest = toGuest;
  }

  /** Registers a host whose key has been checked; returns false if the guest has too many. */
  synchronized boolean enrol(int id, LinkMessage.EnrolHost m) {
    if (hosts.size() >= MAX_HOSTS && !hosts.containsKey(id)) {
      return false;
    }
    Entry host = hosts.computeIfAbsent(id, _ -> new Entry(id, m.key()));
    gateway.tell(
        new HostMessage.RegisterHost(
            host.key,
            m.purpose(),
            m.facts(),
            m.offer(),
            m.number(),
            host.actor.narrow(),
            endpoint));
    return true;
  }

  synchronized boolean has(int number) {
    return number > 0 && hosts.values().stream().anyMatch(h -> h.number == number);
  }

  /** Notes the host's number; returns false if the host has ended. */
  private synchronized boolean passes(int id, Entry host, Object message) {
    if (!host.equals(hosts.get(id))) {
      return false;
    }
    if (message instanceof HostMessage.HostRegistered m) {
      host.number = m.host();
    } else if (message instanceof HostMessage.HostDropped m && m.host() == host.number) {
      host.number = 0;
    }
    return true;
  }

  synchronized void ended(int id) {
    Entry host = hosts.remove(id);
    if (host != null) {
      host.actor.tell(new Stop());
    }
  }

  synchronized void lost(String why) {
    for (Entry host : hosts.values()) {
      gateway.tell(new HostMessage.HostLeft(host.number, why));
      host.actor.tell(new Stop());
    }
    hosts.clear();
  }
}
