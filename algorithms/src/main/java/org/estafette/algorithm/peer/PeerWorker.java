package org.estafette.algorithm.peer;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.KeyMessage;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.View;
import org.estafette.algorithm.peer.PeerContext.Phase;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.notice.Texts;

/**
 * Runs a {@link PeerMailbox}: local steps, membership, and matching messages to rounds. The mailbox
 * decides when a round ends, what is averaged, and what is passed on.
 *
 * <p><b>Matching rounds.</b> Messages are matched by (generation, rounds since the generation
 * began, exchange), not by the worker's own count: after a change of the live set all workers count
 * from zero, and an interrupted round is exchanged again in the new graph without losing its local
 * steps. The absolute count follows the highest one received, so that workers finish together.
 *
 * <p><b>Waiting.</b> In synchronous and overlapped rounds the mailbox expects each neighbour that
 * was live in the previous generation, too. It does not wait for a newcomer until that has sent its
 * first message, because the newcomer must first fetch parameters and take local steps. Nor does it
 * wait for a neighbour that has finished, or, over {@linkplain PeerPlan#ordered() ordered} links,
 * for a message if a later one has already arrived. After the timeout, missing messages count as
 * lost.
 *
 * <p><b>Falling behind.</b> A few messages per neighbour are queued for later rounds. If more
 * arrive, the neighbours have timed out waiting for this worker; it then continues with their
 * newest round instead of lagging forever.
 */
public final class PeerWorker implements Peer {
  private static final String ASK = "parameters";

  private final PeerPlan plan;
  private final PeerAlgorithm method;
  private final boolean joins;
  private final PeerContext context;
  private final Inbox inbox;
  private final MessageValidator validator;
  private final Outbox outbox;
  private final MailboxContext mailbox;
  private final PeerRounds rounds;
  private final BootstrapPeers bootstrap = new BootstrapPeers();

  private PeerWorker(
      PeerPlan plan, GraphView graphView, PeerAlgorithm method, FlatVector x, boolean joins) {
    this.plan = plan;
    this.method = method;
    this.joins = joins;
    this.context = new PeerContext(plan, graphView, method, x);
    this.inbox = new Inbox(context);
    this.validator = new MessageValidator(context, inbox);
    this.outbox = new Outbox(context);
    this.mailbox = new MailboxContext(context, inbox, outbox);
    this.rounds = new PeerRounds(context, inbox, outbox, mailbox);
  }

  /**
   * A worker that takes part from the start.
   *
   * @param x the initial parameters, the same on all workers; the worker owns them from now on
   */
  public static PeerWorker starting(
      PeerPlan plan, GraphView graphView, PeerAlgorithm method, FlatVector x) {
    return new PeerWorker(plan, graphView, method, x, false);
  }

  /**
   * A worker that joins an active run and first asks another one for parameters.
   *
   * @param x vector of the model's length and precision; its content is used only if nobody answers
   */
  public static PeerWorker joining(
      PeerPlan plan, GraphView graphView, PeerAlgorithm method, FlatVector x) {
    return new PeerWorker(plan, graphView, method, x, true);
  }

  public PeerWorker observedBy(PeerObserver observer) {
    context.observer = observer;
    return this;
  }

  @Override
  public void on(Event event, Effects effects) {
    context.during(event.at(), effects);
    switch (event) {
      case Event.Started e -> started(e.view());
      case Event.RoundTrained e -> rounds.trained(e);
      case Event.Received e -> received(e.message());
      case Event.PeersChanged e -> changed(e.view());
      case Event.TimerFired e -> timer(e.timer());
      case Event.RoundDropped e -> {}
      case Event.Rejected e ->
          effects.decided(new Decision.Refused(e.header(), e.reason(), "refused by the mailbox"));
    }
    context.afterEvent();
  }

  private void started(View view) {
    context.self = view.self();
    context.incarnation = view.incarnation();
    SortedSet<PeerId> all = new TreeSet<>(view.live());
    all.add(context.self);
    wire(view.generation(), all);
    if (joins) {
      join();
    } else {
      rounds.startTraining();
    }
  }

  private void changed(View view) {
    if (view.generation() <= context.generation || context.phase == Phase.NEW) {
      return;
    }
    if (!view.live().contains(context.self)) {
      // The new generation does not include this worker, so its messages would be refused.
      rounds.stopWaiting();
      context.effects().cancelTimer(ASK);
      context.generation = view.generation();
      context.live = new TreeSet<>();
      inbox.leave();
      mailbox.abandon();
      context.phase = context.phase == Phase.DONE ? Phase.DONE : Phase.OUT;
      return;
    }
    wire(view.generation(), view.live());
    switch (context.phase) {
      case OUT -> join();
      case WAITING -> rounds.exchangeAgain();
      case TRAINING -> rounds.greet();
      // Workers in the new graph do not know yet that this one has finished.
      case DONE -> outbox.parametersToAll();
      default -> {}
    }
  }

  private void wire(long newGeneration, SortedSet<PeerId> nowLive) {
    boolean first = !joins && context.generation == Long.MIN_VALUE;
    SortedSet<PeerId> before = context.live;
    Neighbourhood now = context.enter(newGeneration, new TreeSet<>(nowLive));
    inbox.rewire(before);
    rounds.rewired(first);
    bootstrap.candidates(now, context.live);
    TreeSet<PeerId> all = new TreeSet<>(now.from());
    all.addAll(now.to());
    context.decided(new Decision.Rewired(context.self, context.generation, List.copyOf(all)));
  }

  private void join() {
    context.phase = Phase.JOINING;
    ask();
  }

  private void ask() {
    PeerId candidate = bootstrap.ask();
    if (candidate == null) {
      rounds.startTraining(); // No other worker is live.
      return;
    }
    context.effects().send(candidate, new Pull(context.header(context.round), Double.NaN));
    context.effects().setTimer(ASK, plan.askAgain());
  }

  private void pulled(Pull pull) {
    Header h = pull.header();
    Outcome.Refused refusal = validator.checkRun(h);
    if (refusal != null) {
      context.decided(new Decision.Refused(h, refusal.reason(), refusal.detail()));
    } else if (context.phase == Phase.JOINING) {
      bootstrap.markJoining(h.sender());
      if (bootstrap.mustSeed(context.self)) {
        context.effects().cancelTimer(ASK);
        rounds.startTraining();
      }
    } else if (context.phase == Phase.TRAINING
        || context.phase == Phase.WAITING
        || context.phase == Phase.DONE) {
      outbox.parameters(h.sender());
    }
  }

  private void answered(NeighbourModel answer) {
    Header h = answer.header();
    context.effects().ended(h, Ending.HEARD);
    if (context.phase == Phase.JOINING) {
      context.x.copyFrom(answer.parameters().vector());
      context.round = h.round();
      if (h.generation() == context.generation) {
        context.tick = h.version();
      }
      rounds.fallBehind();
      context.effects().cancelTimer(ASK);
      context.decided(new Decision.Joined(context.self, context.incarnation));
      answer.discard();
      rounds.startTraining();
      return;
    }
    answer.discard(); // A second answer is normal.
    inbox.takesPartFrom(h);
    if (h.round() >= plan.rounds()) {
      inbox.gone(h.sender(), h.incarnation());
    }
    rounds.advance();
  }

  private void timer(String name) {
    if (name.equals(ASK) && context.phase == Phase.JOINING) {
      ask();
    } else {
      rounds.timer(name);
    }
  }

  private void received(Message message) {
    switch (message) {
      case Pull p -> pulled(p);
      case NeighbourModel m -> update(m, m.tag(), m.parameters());
      case NeighbourShare s -> update(s, s.tag(), s.values());
      case KeyMessage keys -> {} // Only a server that protects pushes exchanges keys.
      case Update other -> {
        String detail = other.getClass().getSimpleName() + " (expected a message from a neighbour)";
        context.decided(new Decision.Refused(other.header(), Refusal.WRONG_SHAPE, detail));
        other.discard();
      }
    }
  }

  private void update(Update update, ExchangeTag tag, Lease values) {
    Header h = update.header();
    Outcome.Refused refusal = validator.check(update, tag, values.vector());
    if (refusal != null) {
      context.decided(new Decision.Refused(h, refusal.reason(), refusal.detail()));
      values.close();
    } else if (tag.isAnswer()) {
      answered((NeighbourModel) update);
    } else {
      inbox.keep(h, tag, values, mailbox::offer);
      rounds.advance();
    }
  }

  @Override
  public FlatVector parameters() {
    return method.trainingPoint(context.x);
  }

  @Override
  public long round() {
    return context.round;
  }

  @Override
  public boolean finished() {
    return context.phase == Phase.DONE;
  }

  @Override
  public void pace(RoundPace pace, double reached) {
    if (plan.pace() != PeerPlan.Pace.ASYNCHRONOUS) {
      rounds.pace(pace, reached);
    }
  }

  @Override
  public int waiting() {
    return inbox.size();
  }

  @Override
  public String toString() {
    return Texts.format(
        "PeerWorker[%s, %s, epoch=%d, round=%d, tick=%d, exchange=%d, awaits %s]",
        context.self,
        context.phase,
        context.generation,
        context.round,
        context.tick,
        context.exchange,
        context.phase == Phase.WAITING ? inbox.missing() : List.of());
  }

  @Override
  public void close() {
    inbox.clear();
    mailbox.abandon();
    method.close();
  }
}
