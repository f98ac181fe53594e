package org.estafette.actor.worker;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.channel.Endpoint;
import org.estafette.training.transport.TensorPort;

/** A worker's streams to the other members of a direct exchange. Used by the actor's thread. */
final class MemberLinks {

  /** The shared memory for the Aeron term buffers of all outgoing streams, which carry slices. */
  private static final int TERMS = 16 << 20;

  private static final int SHORTEST_TERM = 512 << 10;

  private final TensorPort port;
  private Map<Integer, Endpoint> members = Map.of();

  /** The term length is part of a stream's address, so it stays as it was first chosen. */
  private final Map<Endpoint, Endpoint> streams = new HashMap<>();

  MemberLinks(TensorPort port) {
    this.port = port;
  }

  /** Records the current members, and closes the streams to those that are gone. */
  void update(Map<Integer, Endpoint> endpoints) {
    members = endpoints;
    streams.keySet().stream()
        .filter(endpoint -> !endpoints.containsValue(endpoint))
        .toList()
        .forEach(gone -> port.forget(Objects.requireNonNull(streams.remove(gone))));
  }

  /**
   * Takes over a message. It is dropped if its receiver is unknown, which the exchange survives.
   */
  void send(PeerId to, Update message) {
    Endpoint endpoint = members.get(to.slot());
    if (endpoint == null) {
      message.discard();
      return;
    }
    port.send(
        streams.computeIfAbsent(endpoint, this::withShortTerm),
        TensorPort.directOf(to),
        message,
        _ -> {});
  }

  private Endpoint withShortTerm(Endpoint to) {
    int term = Math.max(SHORTEST_TERM, Integer.highestOneBit(TERMS / members.size()));
    return term >= to.term() || to.equals(port.endpoint())
        ? to
        : new Endpoint(
            to.host(), to.directory(), to.stream(), to.udp(), to.mtu(), to.guest(), term);
  }
}
