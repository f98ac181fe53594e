package org.estafette.algorithm.peer;

import java.util.Locale;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Validates a neighbour's message before it changes anything: its form, and whether its sender,
 * edge and round fit the current graph.
 */
final class MessageValidator {
  private final long run;
  private final PeerMethod method;
  private final FlatVector x;
  private final GraphView graphView;
  private final boolean async;
  private final Inbox inbox;

  MessageValidator(
      PeerPlan plan, PeerMethod method, FlatVector x, GraphView graphView, Inbox inbox) {
    this.run = plan.run();
    this.method = method;
    this.x = x;
    this.graphView = graphView;
    this.async = plan.pace() == Pace.ASYNCHRONOUS;
    this.inbox = inbox;
  }

  /** Checks the message on its own; null if it is valid. */
  Outcome.@Nullable Refused checkFormat(Update update, ExchangeTag tag, FlatVector values) {
    Header h = update.header();
    if (h.run() != run) {
      return new Outcome.Refused(Refusal.WRONG_RUN, "run=" + h.run() + " (expected " + run + ")");
    }
    if (values.length() != x.length() || values.precision() != x.precision()) {
      return new Outcome.Refused(
          Refusal.WRONG_SHAPE,
          values.precision()
              + "["
              + values.length()
              + "] (expected "
              + x.precision()
              + "["
              + x.length()
              + "])");
    }
    if (tag.isAnswer()) {
      if (!(update instanceof NeighbourModel)) {
        return new Outcome.Refused(
            Refusal.WRONG_SHAPE,
            "part="
                + tag.part()
                + " of a "
                + update.getClass().getSimpleName()
                + " (expected < 255)");
      }
    } else {
      if (!IncomingEdge.valid(h, tag) || tag.part() >= method.parts()) {
        return new Outcome.Refused(
            Refusal.WRONG_SHAPE,
            String.format(
                Locale.ROOT,
                "round=%d, exchange=%d, part=%d (expected part < %d)",
                h.version(),
                tag.exchange(),
                tag.part(),
                method.parts()));
      }
      if (update instanceof NeighbourModel != method.conflatable()) {
        return new Outcome.Refused(
            Refusal.WRONG_SHAPE,
            update.getClass().getSimpleName()
                + " (expected a "
                + (method.conflatable() ? "NeighbourModel" : "NeighbourShare")
                + ": do all workers run the same method?)");
      }
    }
    return null;
  }

  /** Checks for NaN and infinity; done last because it reads the whole vector. */
  Outcome.@Nullable Refused checkFinite(Header h, FlatVector values) {
    return values.isFinite()
        ? null
        : new Outcome.Refused(
            Refusal.NOT_FINITE,
            "the message of round "
                + h.round()
                + " of "
                + h.sender()
                + " contains NaN or infinity");
  }

  /** Checks generation, edge, incarnation and round; null if the message may be queued. */
  Outcome.@Nullable Refused checkPosition(Header h, ExchangeTag p) {
    if (h.generation() < inbox.generation()) {
      return new Outcome.Refused(
          Refusal.OLD_EPOCH, "epoch=" + h.generation() + " (expected " + inbox.generation() + ")");
    }
    IncomingEdge e = inbox.known(h.sender());
    if (h.generation() == inbox.generation() && !hasEdge(e, h, p)) {
      return new Outcome.Refused(
          Refusal.NOT_A_NEIGHBOUR,
          h.sender()
              + ", part="
              + p.part()
              + " (expected an edge to it in epoch "
              + inbox.generation()
              + ")");
    }
    if (e == null || h.incarnation() > e.incarnation) {
      return null;
    }
    if (h.incarnation() < e.incarnation) {
      return new Outcome.Refused(
          Refusal.OLD_INCARNATION,
          "incarnation=" + h.incarnation() + " (expected " + e.incarnation + ")");
    }
    return h.generation() == inbox.generation() ? checkNotSeen(e, h, p) : checkNotQueued(e, h, p);
  }

  private boolean hasEdge(@Nullable IncomingEdge e, Header h, ExchangeTag p) {
    if (e == null) {
      return false;
    }
    if (!graphView.varying()) {
      return e.source && inbox.around().carries(e.id, p.part());
    }
    if (async || h.version() == 0) {
      return inbox.live().contains(e.id);
    }
    PeerId self = inbox.around().self();
    Neighbourhood then = graphView.around(self, inbox.live(), h.version(), p.exchange());
    return then.from().contains(e.id) && then.carries(e.id, p.part());
  }

  private Outcome.@Nullable Refused checkNotQueued(IncomingEdge e, Header h, ExchangeTag p) {
    long position = IncomingEdge.position(h.version(), p.exchange());
    return e.find(h.generation(), position, p.part()) == null ? null : duplicate(h);
  }

  private Outcome.@Nullable Refused checkNotSeen(IncomingEdge e, Header h, ExchangeTag p) {
    int part = p.part();
    if (async) {
      if (e.wasReceived(part, h.version())) {
        return duplicate(h);
      }
      return method.conflatable() && h.version() < e.newest[part] ? late(h) : null;
    }
    long position = IncomingEdge.position(h.version(), p.exchange());
    if (position == e.taken[part]) {
      return duplicate(h);
    }
    if (position < inbox.need() && (position < e.taken[part] || !method.takesLate())) {
      return late(h);
    }
    return checkNotQueued(e, h, p);
  }

  private static Outcome.Refused duplicate(Header h) {
    return new Outcome.Refused(
        Refusal.DUPLICATE,
        "round="
            + h.version()
            + " of epoch "
            + h.generation()
            + " was already received from "
            + h.sender());
  }

  private Outcome.Refused late(Header h) {
    return new Outcome.Refused(
        Refusal.ROUND_OVER,
        "round="
            + h.version()
            + " of the epoch (expected >= "
            + IncomingEdge.roundOf(inbox.need())
            + ")");
  }
}
