package org.estafette.algorithm.peer;

import java.util.List;
import java.util.function.ToDoubleFunction;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PrefixLease;
import org.estafette.algorithm.Update;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/** Sends a worker's messages: those of each exchange, and its parameters on request. */
final class Outbox {
  private final PeerContext context;
  private final PeerAlgorithm method;

  /** The round that the messages of the exchange name; −1 while the mailbox may send none. */
  private long round = -1;

  private int steps;

  /** The messages of one part share a header. */
  private @Nullable Header header;

  private int partOfHeader;

  Outbox(PeerContext context) {
    this.context = context;
    this.method = context.method;
  }

  /** Sends one worker the parameters and the current round. */
  void parameters(PeerId to) {
    Lease copy = context.effects().lease();
    copy.vector().copyFrom(method.trainingPoint(context.x));
    Header h = context.header(context.round);
    context.effects().send(to, new NeighbourModel(h, ExchangeTag.PARAMETERS, copy));
  }

  /** Sends the parameters to every worker that may be waiting for this one. */
  void parametersToAll() {
    // In a time-varying graph, any worker may be the next to wait.
    for (PeerId other : context.graphView.varying() ? context.live : context.neighbourhood().to()) {
      if (!other.equals(context.self)) {
        parameters(other);
      }
    }
  }

  /** Allows the mailbox to send the messages of that round, until {@link #close}. */
  void open(long absoluteRound, int localSteps) {
    round = absoluteRound;
    steps = localSteps;
    header = null;
  }

  void close() {
    round = -1;
  }

  /** Whether that part may be passed to these workers now. */
  boolean reaches(List<PeerId> to, int part) {
    return round >= 0 && part < method.parts() && context.neighbourhood().to().containsAll(to);
  }

  /** Sends these neighbours one vector, which they share. */
  void pass(List<PeerId> to, int part, ToDoubleFunction<FlatVector> message) {
    if (to.isEmpty()) {
      return;
    }
    Header h = header != null && partOfHeader == part ? header : context.header(round);
    header = h;
    partOfHeader = part;
    Lease whole = context.effects().lease();
    double mass = message.applyAsDouble(whole.vector());
    ExchangeTag tag = new ExchangeTag(context.exchange, part, mass, steps);
    long numbers = method.numbers();
    try (Lease sent = numbers < whole.vector().length() ? new PrefixLease(whole, numbers) : whole) {
      for (PeerId neighbour : to) {
        Update update =
            method.conflatable()
                ? new NeighbourModel(h, tag, sent.retain())
                : new NeighbourShare(h, tag, sent.retain());
        context.effects().send(neighbour, update);
      }
    }
  }
}
