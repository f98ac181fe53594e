package org.estafette.algorithm.peer;

import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.peer.PeerContext.Phase;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The round loop of a {@link PeerWorker}: local steps, exchanges, averages, and waiting for
 * messages.
 */
final class PeerRounds {
  static final String TIMEOUT = "neighbours";

  private final PeerPlan plan;
  private final PeerMethod method;
  private final FlatVector x;
  private final PeerContext context;
  private final Inbox inbox;
  private final Outbox outbox;
  private final RoundOrders orders;

  /** The worker joined late or came back: it continues with the others' newest round. */
  private boolean behind;

  /** The graph has changed at least once, so workers may have different round counts. */
  private boolean changed;

  /** The trainer is running. */
  private boolean busy;

  /** The result of the running training is outdated: train again when it is done. */
  private boolean retrain;

  /** The rest of this round is averaged without neighbours. */
  private boolean alone;

  /** The most neighbours that were heard in an exchange of this round. */
  private int fresh;

  private boolean timerRunning;

  private @Nullable RoundReport report;

  PeerRounds(PeerContext context, Inbox inbox, Outbox outbox) {
    this.plan = context.plan;
    this.method = context.method;
    this.x = context.x;
    this.context = context;
    this.inbox = inbox;
    this.outbox = outbox;
    this.orders = new RoundOrders(new RoundPace(plan.steps(), 1, plan.scheduleStride()));
  }

  /** Changes the pace from the next round on. */
  void pace(RoundPace pace, double reached) {
    orders.change(pace, reached);
  }

  /** Makes the worker continue with the others' newest round. */
  void fallBehind() {
    behind = true;
  }

  /**
   * A new graph, whose rounds are counted from 0.
   *
   * @param first whether it is the first graph
   */
  void rewired(boolean first) {
    changed = !first;
    needNext();
  }

  /** While the worker trains, tells the inbox which messages the next average will need. */
  private void needNext() {
    inbox.need(plan.pace() == Pace.OVERLAPPED ? context.tick : context.tick + 1, 0);
  }

  /** Starts training from x. */
  void startTraining(Effects effects) {
    method.begin(x);
    if (context.round >= plan.rounds()) {
      context.phase = Phase.DONE;
      return;
    }
    context.phase = Phase.TRAINING;
    greet(effects);
    needNext();
    train(effects);
  }

  /** In overlapped rounds, sends the message for the first average if the method wants it. */
  void greet(Effects effects) {
    if (plan.pace() == Pace.OVERLAPPED && method.greets()) {
      send(context.round, effects);
    }
  }

  private void train(Effects effects) {
    if (busy) {
      retrain = true;
      return;
    }
    List<FlatVector> moments = method.moments();
    if (!moments.isEmpty()) {
      effects.loadMoments(moments);
    }
    effects.load(method.trainingPoint(x));
    busy = true;
    effects.train(context.round + 1, orders.order(context.self.slot(), context.round));
  }

  /** Handles the end of the local steps. */
  void trained(Event.RoundTrained e, Effects effects) {
    busy = false;
    try (Lease delta = e.delta()) {
      if (context.phase != Phase.TRAINING) {
        retrain = false;
        return;
      }
      if (retrain || e.result().steps() == 0) {
        retrain = false;
        train(effects);
        return;
      }
      if (e.diverged()) {
        DivergenceCheck.discardRound(e, context.localHeader(context.round + 1), effects);
      }
      report = e.report(context.self.slot());
      // The length counts on an average over so many workers, who may have left or not be heard.
      double averaged = Math.min(context.live.size(), Math.max(method.mass(), fresh + 1));
      double length = Math.min(orders.length(), averaged);
      if (length != 1) {
        delta.vector().scale(length);
      }
      method.trained(x, delta.vector(), length * e.result().rate());
    }
    long next = inbox.next(context.tick, behind);
    boolean skips = behind ? next > 1 : next > context.tick + 1;
    behind = false;
    context.tick = next;
    if (skips) {
      // Tells the others not to wait for the rounds that this worker skips.
      outbox.parametersToAll(effects);
    }
    context.exchange = 0;
    context.phase = Phase.WAITING;
    if (plan.pace() == Pace.SYNCHRONOUS) {
      send(context.round + 1, effects);
      inbox.need(context.tick, 0);
    } else {
      if (skips) {
        // The messages of the previous round come from that round's neighbours.
        selectNeighbours(context.tick - 1);
      }
      inbox.need(context.tick - 1, 0);
    }
    advance(false, effects);
  }

  /** Switches to the neighbours of that round, in a time-varying graph. */
  private void selectNeighbours(long inRound) {
    if (context.graphView.varying()) {
      Neighbourhood around = context.neighbourhoodIn(inRound);
      method.rewire(around, context.generation);
      inbox.sources(around);
    }
  }

  private void send(long absoluteRound, Effects effects) {
    selectNeighbours(context.tick);
    outbox.exchange(absoluteRound, effects);
  }

  /** Repeats the exchange of the same local steps in a new graph, after a change while waiting. */
  void exchangeAgain(Effects effects) {
    stopWaiting(effects);
    if (plan.pace() == Pace.SYNCHRONOUS) {
      if (context.exchange == 0 || method.averagesOnce()) {
        context.exchange = 0;
        context.tick = 1;
        send(context.round + 1, effects);
        inbox.need(context.tick, 0);
      } else {
        // This round is already partly averaged, while the others start from its first exchange.
        alone = true;
        inbox.need(0, context.exchange);
      }
    } else {
      greet(effects);
      context.tick = 1;
      inbox.need(0, 0);
    }
    advance(false, effects);
  }

  /** Completes exchanges and rounds as long as all required messages have arrived. */
  void advance(boolean timedOut, Effects effects) {
    boolean now = timedOut;
    while (context.phase == Phase.WAITING && (now || alone || complete())) {
      now = false;
      stopWaiting(effects);
      fresh = Math.max(context.exchange == 0 ? 0 : fresh, inbox.take(effects));
      boolean more = method.average(x);
      if (!more) {
        endRound(effects);
        continue;
      }
      if (plan.pace() != Pace.SYNCHRONOUS) {
        throw new IllegalStateException(
            "pace="
                + plan.pace()
                + ": the method averages more than once a round (expected synchronous rounds)");
      }
      context.exchange++;
      if (!alone) {
        send(context.round + 1, effects);
      }
      inbox.need(context.tick, context.exchange);
    }
    if (context.phase == Phase.WAITING && !timerRunning && Double.isFinite(plan.timeout())) {
      timerRunning = true;
      effects.setTimer(TIMEOUT, plan.timeout());
    }
  }

  private boolean complete() {
    return switch (plan.pace()) {
      case ASYNCHRONOUS -> true;
      case OVERLAPPED -> context.tick == 1 && !method.greets() || inbox.complete();
      case SYNCHRONOUS -> inbox.complete();
    };
  }

  private void endRound(Effects effects) {
    long counted = context.round + 1;
    context.round = Math.min(plan.rounds(), Math.max(counted, othersRound()));
    int sources = context.neighbourhood().from().size();
    effects.decided(
        new Decision.Mixed(
            context.self,
            Objects.requireNonNull(report),
            context.round,
            fresh,
            Math.max(0, sources - fresh),
            method.mass(),
            method.spread(),
            1));
    context.exchange = 0;
    alone = false;
    if (plan.pace() != Pace.SYNCHRONOUS) {
      send(context.round, effects);
    }
    if (context.round >= plan.rounds()) {
      context.phase = Phase.DONE;
      inbox.end(effects);
      boolean followed = context.round > counted && plan.pace() == Pace.SYNCHRONOUS;
      if (followed || context.graphView.varying() && changed) {
        // The last message did not announce the end, or did not reach everyone who may wait.
        outbox.parametersToAll(effects);
      }
      return;
    }
    context.phase = Phase.TRAINING;
    needNext();
    train(effects);
  }

  /** The round just averaged, as counted by the neighbours. */
  private long othersRound() {
    return switch (plan.pace()) {
      case SYNCHRONOUS -> inbox.highestRound();
      case OVERLAPPED -> inbox.highestRound() + 1;
      case ASYNCHRONOUS -> 0;
    };
  }

  /** Cancels the timeout. */
  void stopWaiting(Effects effects) {
    if (timerRunning) {
      timerRunning = false;
      effects.cancelTimer(TIMEOUT);
    }
  }

  /** Handles an expired timer. */
  void timer(String name, Effects effects) {
    if (name.equals(TIMEOUT) && context.phase == Phase.WAITING && timerRunning) {
      timerRunning = false;
      advance(true, effects);
    }
  }
}
