package org.estafette.algorithm.peer;

import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.peer.PeerContext.Phase;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.memory.FlatVector;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Validates a neighbour's message before it changes anything: its form, and whether its sender,
 * edge and round fit the current graph.
 */
final class MessageValidator {
  private final PeerContext context;
  private final PeerAlgorithm method;
  private final boolean async;
  private final Inbox inbox;

  MessageValidator(PeerContext context, Inbox inbox) {
    this.context = context;
    this.method = context.method;
    this.async = context.plan.pace() == Pace.ASYNCHRONOUS;
    this.inbox = inbox;
  }

  /** Null if the message may be used. */
  Outcome.@Nullable Refused check(Update update, ExchangeTag tag, FlatVector values) {
    Header h = update.header();
    Outcome.Refused refusal = checkRun(h);
    if (refusal == null) {
      refusal = checkShape(update, tag, values);
    }
    if (refusal == null && !tag.isAnswer()) {
      refusal = checkPosition(h, tag);
    }
    // This comes last because it reads the whole vector.
    if (refusal == null && !values.isFinite()) {
      String which = "the message of round " + h.round() + " of " + h.sender();
      return new Outcome.Refused(Refusal.NOT_FINITE, which + " contains NaN or infinity");
    }
    return refusal;
  }

  /** Null if the message belongs to this run. */
  Outcome.@Nullable Refused checkRun(Header h) {
    long run = context.plan.run();
    return h.run() == run ? null : unexpected(Refusal.WRONG_RUN, "run=" + h.run(), run);
  }

  private Outcome.@Nullable Refused checkShape(Update update, ExchangeTag tag, FlatVector values) {
    if (values.length() != context.x.length() || values.precision() != context.x.precision()) {
      return unexpected(Refusal.WRONG_SHAPE, shape(values), shape(context.x));
    }
    if (tag.isAnswer()) {
      return update instanceof NeighbourModel
          ? null
          : unexpected(
              Refusal.WRONG_SHAPE, "part=" + tag.part() + " of a " + kind(update), "< 255");
    }
    Header h = update.header();
    if (!IncomingEdge.valid(h, tag) || tag.part() >= method.parts()) {
      return unexpected(
          Refusal.WRONG_SHAPE,
          "round=" + h.version() + ", exchange=" + tag.exchange() + ", part=" + tag.part(),
          "part < " + method.parts());
    }
    if (update instanceof NeighbourModel != method.conflatable()) {
      String needed = method.conflatable() ? "a NeighbourModel" : "a NeighbourShare";
      return unexpected(
          Refusal.WRONG_SHAPE, kind(update), needed + ": do all workers run the same method?");
    }
    return null;
  }

  private static String shape(FlatVector vector) {
    return vector.precision() + "[" + vector.length() + "]";
  }

  private static String kind(Update update) {
    return update.getClass().getSimpleName();
  }

  /** Checks generation, edge, incarnation and round; null if the message may be queued. */
  private Outcome.@Nullable Refused checkPosition(Header h, ExchangeTag p) {
    if (context.phase == Phase.DONE) {
      return new Outcome.Refused(
          Refusal.RUN_OVER, "all " + context.plan.rounds() + " rounds are done");
    }
    if (h.generation() < context.generation) {
      return unexpected(Refusal.OLD_EPOCH, "epoch=" + h.generation(), context.generation);
    }
    IncomingEdge e = inbox.known(h.sender());
    if (h.generation() == context.generation && !hasEdge(e, h, p)) {
      return unexpected(
          Refusal.NOT_A_NEIGHBOUR,
          h.sender() + ", part=" + p.part(),
          "an edge to it in epoch " + context.generation);
    }
    if (e == null || h.incarnation() > e.incarnation) {
      return null;
    }
    if (h.incarnation() < e.incarnation) {
      return unexpected(Refusal.OLD_INCARNATION, "incarnation=" + h.incarnation(), e.incarnation);
    }
    return h.generation() == context.generation ? checkNotSeen(e, h, p) : checkNotQueued(e, h, p);
  }

  private boolean hasEdge(@Nullable IncomingEdge e, Header h, ExchangeTag p) {
    if (e == null) {
      return false;
    }
    if (!context.graphView.varying()) {
      return e.source && context.neighbourhood().carries(e.id, p.part());
    }
    if (async || h.version() == 0) {
      return context.live.contains(e.id);
    }
    Neighbourhood then =
        context.graphView.around(context.self, context.live, h.version(), p.exchange());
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
        Texts.format(
            "round=%s of epoch %s was already received from %s",
            h.version(), h.generation(), h.sender()));
  }

  private Outcome.Refused late(Header h) {
    long needed = IncomingEdge.roundOf(inbox.need());
    return unexpected(Refusal.ROUND_OVER, "round=" + h.version() + " of the epoch", ">= " + needed);
  }

  private static Outcome.Refused unexpected(Refusal why, String found, Object expected) {
    return new Outcome.Refused(why, found + " (expected " + expected + ")");
  }
}
