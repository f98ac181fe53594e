package org.estafette.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.Participant;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.fault.Fault;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** A participant's environment: its mailbox, its timers and, for a worker, its trainer. */
final class SimulatedNode<P extends Participant> implements Effects {
  final PeerId id;
  final Map<String, Long> timers = new HashMap<>(2);

  private final Simulator<P> simulator;
  private final SimulatedNetwork network;
  int incarnation;
  boolean live;

  /** The incarnation to which the others address their messages. */
  int knownIncarnation;

  double frozenUntil;

  /** Until then its machine is cut off, so that no notice reaches it and no replacement joins. */
  double isolatedUntil;

  /** When it will have processed the last update from its mailbox. */
  double busyUntil;

  @Nullable SimulatedWorkerParts<P> setup;
  @Nullable UpdateQueue mailbox;
  @Nullable Lease loaded;

  /** The current round of a worker that overlaps training and exchange; null otherwise. */
  @Nullable SimulatedOverlap overlapped;

  /** Incremented to invalidate the scheduled ends of all rounds in progress. */
  private int era;

  private record Answered(long version, long bytes) {}

  private @Nullable Answered answered;
  private double worksUntil;

  /** What its processor has taken for the latest push or slices. */
  double ofLatest;

  private double freeAt;
  private int sentIncarnation;
  private long sentSequence;

  SimulatedNode(PeerId id, Simulator<P> simulator, SimulatedNetwork network) {
    this.id = id;
    this.simulator = simulator;
    this.network = network;
  }

  SimulatedWorkerParts<P> setup() {
    return Objects.requireNonNull(setup);
  }

  UpdateQueue mailbox() {
    return Objects.requireNonNull(mailbox);
  }

  void revive() {
    incarnation++;
    live = true;
  }

  /** Releases everything but the participant. */
  void die() {
    live = false;
    frozenUntil = 0;
    busyUntil = 0;
    overlapped = null;
    freeAt = 0;
    worksUntil = 0;
    unload();
    if (mailbox != null) {
      mailbox.clear();
    }
    timers.replaceAll((name, setting) -> setting + 1);
  }

  /** Whether the event still concerns this node: it is live and has not been replaced. */
  boolean accepts(ScheduledEvent p) {
    return (p.life() == 0 || p.life() == incarnation)
        && (live
            || p.what() instanceof ScheduledEvent.Rebirth
            || p.what() instanceof ScheduledEvent.Save);
  }

  /** When it can handle that event at the earliest. */
  double freeFor(ScheduledEvent.What what) {
    return switch (what) {
      case ScheduledEvent.Death _ -> 0;
      case ScheduledEvent.Membership _, ScheduledEvent.Call _, ScheduledEvent.Rebirth _ ->
          Math.max(frozenUntil, isolatedUntil);
      default -> frozenUntil;
    };
  }

  /** Whether the timer has neither been cancelled nor set again. */
  boolean current(ScheduledEvent.Timer t) {
    return timers.getOrDefault(t.name(), 0L) == t.setting();
  }

  @Override
  public void send(PeerId to, Message sent) {
    Message message = sent instanceof PseudoGradient push ? poison(push) : sent;
    // The workers of a common round get the same bytes, which a server encodes once.
    Header h = message.header();
    Answered answer =
        message instanceof GlobalModel m
            ? new Answered(h.version(), Link.bytes(m.parameters()))
            : null;
    boolean again = answer != null && answer.equals(answered);
    answered = answer;
    work(
        again ? 0 : simulator.plan.processors().of(id, message),
        message,
        () -> network.send(this, to, message));
  }

  /** Goes on with a message that has arrived, once the processor has taken it in. */
  void process(Message message, Runnable then) {
    work(simulator.plan.processors().of(id, message), message, then);
  }

  /** The processor works on one message at a time, beside the steps. */
  private void work(double seconds, Message message, Runnable then) {
    if (seconds == 0 && worksUntil <= simulator.now) {
      then.run();
      return;
    }
    worksUntil = Math.max(worksUntil, simulator.now) + seconds;
    ofLatest =
        message instanceof PseudoGradient || message instanceof NeighbourShare ? seconds : ofLatest;
    simulator.schedule(worksUntil, id, incarnation, new ScheduledEvent.Handled(message, then));
  }

  /** Silently corrupts the pushes of a poisoned worker; a retransmission is not corrupted again. */
  private PseudoGradient poison(PseudoGradient push) {
    Header h = push.header();
    if (h.incarnation() == sentIncarnation && h.sequence() <= sentSequence) {
      return push;
    }
    sentIncarnation = h.incarnation();
    sentSequence = h.sequence();
    PseudoGradient sent = push;
    for (Fault.Corruption corruption : simulator.activeFaults.corruptions(simulator.now, id)) {
      corruption.apply(push.delta().vector());
      EncodedVector.changed(push.delta());
      sent =
          new PseudoGradient(h, push.delta(), push.report()); // An outline would hide the poison.
    }
    return sent;
  }

  @Override
  public void load(FlatVector parameters) {
    unload();
    loaded = lease();
    loaded.vector().copyFrom(parameters);
  }

  @Override
  public void loadShared(Lease parameters) {
    unload();
    loaded = parameters.retain();
  }

  private void unload() {
    if (loaded != null) {
      loaded.close();
      loaded = null;
    }
  }

  @Override
  public void loadMoments(List<FlatVector> moments) {
    LocalTrainer trainer = setup().trainer();
    trainer.restore(new TrainerState(trainer.liveState().optimizerStep(), moments));
  }

  @Override
  public void train(long round, TrainOrder order) {
    double pause =
        setup().participant() instanceof Peer ? simulator.plan.processors().ofPeersRound() : 0;
    double begins = Math.max(simulator.now + pause, freeAt);
    double seconds = seconds(round, order, begins);
    simulator.schedule(
        begins + seconds, id, incarnation, new ScheduledEvent.Trained(round, order, seconds, era));
  }

  private double seconds(long round, TrainOrder order, double begins) {
    double slowness = simulator.activeFaults.slowness(simulator.now, id);
    double fixed = setup().stepTime().fixedShare();
    return setup().stepTime() instanceof DividedTime time
        ? time.seconds(round, order, begins, slowness)
        : setup().stepTime().seconds(round, order.steps())
            * (fixed + (1 - fixed) * order.share())
            * slowness;
  }

  /** Moves the end of a round if a part has been held up since it began, and returns true if so. */
  boolean postpone(ScheduledEvent.Trained t) {
    if (!(setup().stepTime() instanceof DividedTime time)) {
      return false;
    }
    DividedTime.End end = time.changedEnd(t.round());
    if (end == null || end.at() <= simulator.now) {
      return false;
    }
    ScheduledEvent.Trained later =
        new ScheduledEvent.Trained(t.round(), t.order(), end.seconds(), era);
    if (overlapped != null && overlapped.end.equals(t)) {
      overlapped.end = later;
    }
    simulator.schedule(end.at(), id, incarnation, later);
    return true;
  }

  @Override
  public void train(long round, TrainOrder order, TrainOrder next) {
    // The trainer now keeps its parameters between rounds, so rounds of a former server must not
    // run any more.
    era++;
    begin(false, round, order, next, Math.max(simulator.now, freeAt));
  }

  /**
   * Starts the overlapped round that follows one, if it has any; returns whether it was started.
   */
  boolean continueFrom(SimulatedOverlap ended, TrainedRound result) {
    overlapped = null;
    TrainOrder next = ended.next;
    if (next == null || result.diverged()) {
      return false;
    }
    begin(true, ended.round + 1, next, null, simulator.now);
    return true;
  }

  private void begin(
      boolean overlaps, long round, TrainOrder order, @Nullable TrainOrder next, double at) {
    double seconds = seconds(round, order, at);
    SimulatedOverlap begun = new SimulatedOverlap(overlaps, round, order, next, at, seconds, era);
    simulator.schedule(at + seconds, id, incarnation, begun.end);
    overlapped = begun;
  }

  @Override
  public void endOverlap(long round, @Nullable TrainOrder next) {
    SimulatedOverlap c = overlapped;
    if (c == null || c.round != round || !c.awaitsBase()) {
      throw new IllegalStateException(
          Texts.format(
              "%s received the base parameters of round %s, which is not an overlapped round",
              id, round));
    }
    c.baseArrived(simulator.now, next);
    if (c.stalled) {
      simulator.schedule(simulator.now, id, incarnation, c.end);
    }
  }

  @Override
  public void giveUp(String why) {
    SimulatedOverlap c = overlapped;
    if (c == null) {
      return;
    }
    overlapped = null;
    era++;
    int steps = c.stepsBy(simulator.now);
    if (c.awaitsBase() && steps > 0) {
      freeAt = c.stalled ? simulator.now : c.doneAt(steps);
      TrainedRound result = c.trainAbandoned(setup().trainer(), steps);
      simulator.schedule(freeAt, id, incarnation, new ScheduledEvent.Dropped(c.round, result, why));
    }
  }

  /** Whether that round has not been abandoned. */
  boolean awaits(ScheduledEvent.Trained t) {
    return t.era() == era;
  }

  @Override
  public Lease lease() {
    return simulator.leases.get();
  }

  @Override
  public void setTimer(String timer, double seconds) {
    long setting = timers.merge(timer, 1L, Long::sum);
    simulator.schedule(
        simulator.now + seconds, id, incarnation, new ScheduledEvent.Timer(timer, setting));
  }

  @Override
  public void cancelTimer(String timer) {
    timers.merge(timer, 1L, Long::sum);
  }

  @Override
  public void decided(Decision decision) {
    simulator.decided(id, decision);
  }

  @Override
  public void ended(Header message, Ending ending) {
    simulator.history.ended(simulator.now, id, message, ending);
  }
}
