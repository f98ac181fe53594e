package org.estafette.algorithm.peer;

import java.util.List;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PrefixLease;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/** Sends a worker's messages: those of each exchange, and its parameters on request. */
final class Outbox {
  private final PeerContext context;
  private final PeerMethod method;

  Outbox(PeerContext context) {
    this.context = context;
    this.method = context.method;
  }

  /** Sends one worker the parameters and the current round. */
  void parameters(PeerId to, Effects effects) {
    Lease copy = effects.lease();
    copy.vector().copyFrom(method.trainingPoint(context.x));
    effects.send(
        to, new NeighbourModel(context.header(context.round), ExchangeTag.PARAMETERS, copy));
  }

  /** Sends the parameters to every worker that may be waiting for this one. */
  void parametersToAll(Effects effects) {
    // In a time-varying graph, any worker may be the next to wait.
    for (PeerId other : context.graphView.varying() ? context.live : context.neighbourhood().to()) {
      if (!other.equals(context.self)) {
        parameters(other, effects);
      }
    }
  }

  /** Sends every part to every neighbour. */
  void exchange(long absoluteRound, Effects effects) {
    Neighbourhood around = context.neighbourhood();
    for (int part = 0; part < method.parts(); part++) {
      exchange(around, part, absoluteRound, effects);
    }
  }

  private void exchange(Neighbourhood around, int part, long absoluteRound, Effects effects) {
    @Nullable Header header = null;
    @Nullable Lease shared = null;
    double mass = 0;
    List<PeerId> to = around.to();
    for (int i = 0; i < to.size(); i++) {
      PeerId neighbour = to.get(i);
      if (!around.carries(neighbour, part) || !method.exchangesWith(neighbour)) {
        continue;
      }
      if (header == null) {
        header = context.header(absoluteRound);
      }
      Lease lease;
      if (shared == null) {
        lease = effects.lease();
        mass = method.compose(neighbour, part, lease.vector());
        if (method.numbers() < lease.vector().length()) {
          lease = new PrefixLease(lease, method.numbers());
        }
        shared = method.alike() ? lease.retain() : null;
      } else {
        lease = shared.retain();
      }
      ExchangeTag tag = new ExchangeTag(context.exchange, part, mass);
      effects.send(
          neighbour,
          method.conflatable()
              ? new NeighbourModel(header, tag, lease)
              : new NeighbourShare(header, tag, lease));
    }
    if (shared != null) {
      shared.close();
    }
  }
}
