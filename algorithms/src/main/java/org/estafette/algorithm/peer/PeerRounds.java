package org.estafette.algorithm.peer;

import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.peer.MailboxContext.Exchange;
import org.estafette.algorithm.peer.PeerContext.Phase;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The round loop of a {@link PeerWorker}: local steps, and exchanges that last until its mailbox
 * ends them.
 */
final class PeerRounds {
  static final String TIMEOUT = "neighbours";

  private final PeerPlan plan;
  private final PeerAlgorithm method;
  private final FlatVector x;
  private final PeerContext context;
  private final Inbox inbox;
  private final Outbox outbox;
  private final MailboxContext mailbox;
  private final RoundOrders orders;

  /** Whether the worker must skip to the others' newest round, after joining late or returning. */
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

  PeerRounds(PeerContext context, Inbox inbox, Outbox outbox, MailboxContext mailbox) {
    this.plan = context.plan;
    this.method = context.method;
    this.x = context.x;
    this.context = context;
    this.inbox = inbox;
    this.outbox = outbox;
    this.mailbox = mailbox;
    this.orders = new RoundOrders(new RoundPace(plan.steps(), 1, plan.scheduleStride()));
  }

  void pace(RoundPace pace, double reached) {
    orders.change(pace, reached);
  }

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

  void startTraining() {
    context.observer.began(x);
    method.begin(x);
    if (context.round >= plan.rounds()) {
      context.phase = Phase.DONE;
      return;
    }
    context.phase = Phase.TRAINING;
    greet();
    needNext();
    train();
  }

  /** In overlapped rounds, sends the message for the first average if the method wants it. */
  void greet() {
    if (plan.pace() == Pace.OVERLAPPED && method.greets()) {
      send(context.round);
    }
  }

  private void train() {
    if (busy) {
      retrain = true;
      return;
    }
    List<FlatVector> moments = method.moments();
    if (!moments.isEmpty()) {
      context.effects().loadMoments(moments);
    }
    context.effects().load(method.trainingPoint(x));
    busy = true;
    context.effects().train(context.round + 1, orders.order(context.self.slot(), context.round));
  }

  void trained(Event.RoundTrained e) {
    busy = false;
    try (Lease delta = e.delta()) {
      if (context.phase != Phase.TRAINING) {
        retrain = false;
        return;
      }
      if (retrain || e.result().steps() == 0) {
        retrain = false;
        train();
        return;
      }
      if (e.diverged()) {
        DivergenceCheck.discardRound(e, context.localHeader(context.round + 1), context.effects());
      }
      report = e.report(context.self.slot());
      // The factor on the update assumes an average over that many workers, so it is capped at the
      // number that are live and heard.
      double averaged = Math.min(context.live.size(), Math.max(method.mass(), fresh + 1));
      double length = Math.min(orders.length(), averaged);
      if (length != 1) {
        delta.vector().scale(length);
      }
      mailbox.open(delta.retain(), e.result().steps(), length * e.result().rate());
    }
    long next = inbox.next(context.tick, behind);
    boolean skips = behind ? next > 1 : next > context.tick + 1;
    behind = false;
    context.tick = next;
    if (skips) {
      // Tells the others not to wait for the rounds that this worker skips.
      outbox.parametersToAll();
    }
    context.exchange = 0;
    context.phase = Phase.WAITING;
    if (plan.pace() == Pace.SYNCHRONOUS) {
      send(context.round + 1);
      inbox.need(context.tick, 0);
    } else {
      if (skips) {
        // The messages of the previous round come from that round's neighbours.
        selectNeighbours(context.tick - 1);
      }
      inbox.need(context.tick - 1, 0);
    }
    advance();
  }

  /** Switches to the neighbours of that round, in a time-varying graph. */
  private void selectNeighbours(long inRound) {
    if (context.graphView.varying()) {
      inbox.sources(context.neighbourhoodIn(inRound, context.exchange));
    }
  }

  private void send(long absoluteRound) {
    selectNeighbours(context.tick);
    mailbox.passOn(absoluteRound);
  }

  /** Repeats the exchange of the same local steps in a new graph, after a change while waiting. */
  void exchangeAgain() {
    stopWaiting();
    if (plan.pace() == Pace.SYNCHRONOUS) {
      if (context.exchange == 0 || method.averagesOnce()) {
        context.exchange = 0;
        context.tick = 1;
        send(context.round + 1);
        inbox.need(context.tick, 0);
      } else {
        // This round is already partly averaged, while the others start from its first exchange.
        alone = true;
        inbox.need(0, context.exchange);
      }
    } else {
      greet();
      context.tick = 1;
      inbox.need(0, 0);
    }
    advance();
  }

  /** Lets the mailbox decide, and goes on for as long as it ends exchanges. */
  void advance() {
    while (context.phase == Phase.WAITING) {
      boolean nothingSent = plan.pace() == Pace.OVERLAPPED && context.tick == 1 && !method.greets();
      mailbox.expectsNobody |= alone || nothingSent;
      Exchange decided = mailbox.decide();
      if (decided == Exchange.OPEN) {
        if (!timerRunning && Double.isFinite(plan.timeout()) && !mailbox.expected().isEmpty()) {
          timerRunning = true;
          context.effects().setTimer(TIMEOUT, plan.timeout());
        }
        return;
      }
      stopWaiting();
      long othersRound = othersRound();
      fresh = Math.max(context.exchange == 0 ? 0 : fresh, inbox.endExchange());
      if (decided == Exchange.ANSWERED) {
        endRound(othersRound);
        return;
      }
      context.exchange++;
      if (!alone) {
        send(context.round + 1);
      }
      inbox.need(context.tick, context.exchange);
    }
  }

  private void endRound(long othersRound) {
    long counted = context.round + 1;
    context.round = Math.min(plan.rounds(), Math.max(counted, othersRound));
    int sources = context.neighbourhood().from().size();
    context.decided(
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
      send(context.round);
    }
    if (context.round >= plan.rounds()) {
      context.phase = Phase.DONE;
      inbox.end();
      boolean followed = context.round > counted && plan.pace() == Pace.SYNCHRONOUS;
      if (followed || context.graphView.varying() && changed) {
        // The last message did not announce the end, or did not reach everyone who may wait.
        outbox.parametersToAll();
      }
      return;
    }
    context.phase = Phase.TRAINING;
    needNext();
    train();
  }

  /** The round just averaged, as counted by the neighbours. */
  private long othersRound() {
    return switch (plan.pace()) {
      case SYNCHRONOUS -> inbox.highestRound();
      case OVERLAPPED -> inbox.highestRound() + 1;
      case ASYNCHRONOUS -> 0;
    };
  }

  /** Cancels the timeout, and expects the neighbours again if it had expired. */
  void stopWaiting() {
    mailbox.expectsNobody = false;
    if (timerRunning) {
      timerRunning = false;
      context.effects().cancelTimer(TIMEOUT);
    }
  }

  void timer(String name) {
    if (name.equals(TIMEOUT) && context.phase == Phase.WAITING && timerRunning) {
      timerRunning = false;
      mailbox.expectsNobody = true;
      advance();
    } else if (name.equals(MailboxContext.DEADLINE)) {
      mailbox.deadlineReached();
      advance();
    }
  }
}
