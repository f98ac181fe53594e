package org.estafette.algorithm.peer;

import static org.estafette.algorithm.scheduler.Constants.OVERDUE_ROUNDS;
import static org.estafette.algorithm.scheduler.Constants.STEPS_BETWEEN_TRIALS;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.scheduler.Sketcher;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Makes any {@link Peer} follow the {@link PeerLedger} of its run. On shared data the worker trains
 * only on the samples that are assigned to it, and once it is leaving it begins no further steps.
 *
 * <p>The worker's neighbours may still wait for it, or lack its last work. So a worker without
 * steps goes on with empty rounds, which last as long as its last real one and are not reported.
 *
 * <p>An update that is too large to be sound is discarded before any neighbour gets it. A worker
 * that the {@link PeerMembership} has left out only takes a trial step now and then.
 */
public final class CoordinatedPeer implements Peer {
  private static final String EMPTY_ROUND = "empty-round";
  private static final double SHORTEST_EMPTY_SECONDS = 0.02;

  /** With β₂ = 0.99, a step of Adam moves no parameter by more than so many learning rates. */
  private static final double ADAMS_LONGEST_STEP = 10;

  private static final String NOTICE = "still-training";
  private static final String TRIAL = "trial";
  private static final double SHORTEST_PAUSE_SECONDS = 1;

  /** Takes the worker's messages to the ledger. */
  public interface Reports {
    /** See {@link PeerLedger#finished}. */
    void finished(Decision.Mixed round, RoundReceipt receipt);

    /** See {@link PeerLedger#leaving}. */
    void leaving(boolean idle);

    /**
     * Reports that a long round is still running. If the worker {@link PeerMembership#isAwaited},
     * all peers {@link #keepWaiting}.
     */
    void stillTraining();

    /** See {@link PeerMembership#tried}. */
    void tried(double secondsPerStep, boolean sound);
  }

  /** Where a worker's steps come from. */
  public sealed interface Steps {
    /** The coordinator assigns them from that many shards. */
    record Assigned(int shards) implements Steps {}

    /** The worker counts them from 0, and {@code inRun} places them in the data and schedule. */
    record Own(UnaryOperator<TrainOrder> inRun) implements Steps {}
  }

  private record Report(Decision.Mixed round, RoundReceipt receipt) {}

  private final Peer peer;
  private final Steps steps;
  private final Reports reports;
  private final double longestStep;
  private final double noticeSeconds;
  private final Sketcher sketcher;

  /** The receipts of the rounds that are not averaged yet; an empty round has none. */
  private final List<Optional<RoundReceipt>> trained = new ArrayList<>();

  private final Map<Integer, Long> averaged = new TreeMap<>();

  /** The reports that the ledger may not have received, by the number of their assigned round. */
  private final Map<Long, Report> unconfirmed = new TreeMap<>();

  /** Null until the first assignment has come. */
  private @Nullable List<AssignedRound> assigned;

  private long lastAssignedDone;
  private long assignedInTraining;

  /** The round that the wrapped peer last asked to train; −1 before the first. */
  private long asked = -1;

  private Trainer trainer = Trainer.FREE;
  private long reportedRound;
  private long sequence;

  /** The sequence number of the newest message sent for an average, and not on request. */
  private long exchanged;

  private double seconds = 1;
  private double rate;

  /** Whether the worker takes no further steps. */
  private boolean resting;

  private boolean leaving;
  private boolean saidIdle;
  private boolean leftOut;
  private TrainOrder lastOrder = new TrainOrder(1, 0, 0, 0, 1);
  private @Nullable RoundPace pace;

  /** The seconds per whole batch in the latest round; infinite before the first. */
  private double batchSeconds = Double.POSITIVE_INFINITY;

  /**
   * The seconds for which the worker may still report that it is training. Then it counts as stuck.
   */
  private double patience;

  /** The timeout of the present wait for neighbours; 0 while it does not wait. */
  private double timeout;

  private boolean timedOut;

  private enum Trainer {
    FREE,
    AWAITS_STEPS,
    IN_EMPTY_ROUND,
    BUSY
  }

  /**
   * Owns {@code peer} from now on.
   *
   * @param longestStep the farthest that a sound step moves the parameters, as a root mean square;
   *     0 if that is not known
   * @param noticeSeconds the interval between reports that it is still training; infinite for none
   */
  public CoordinatedPeer(
      Peer peer, Steps steps, double longestStep, double noticeSeconds, Reports reports) {
    this.noticeSeconds = noticeSeconds;
    this.longestStep = longestStep;
    this.sketcher = new Sketcher(peer.parameters().length());
    this.peer = peer;
    this.steps = steps;
    this.reports = reports;
  }

  /** Attaches an observer, if the wrapped peer is a {@link PeerWorker}. */
  public void observedBy(PeerObserver observer) {
    if (peer instanceof PeerWorker worker) {
      worker.observedBy(observer);
    }
  }

  @Override
  public void on(Event event, Effects effects) {
    if (leftOut) {
      whileLeftOut(event, effects);
      return;
    }
    switch (event) {
      case Event.TimerFired e when e.timer().equals(EMPTY_ROUND) -> endEmptyRound(e.at(), effects);
      case Event.TimerFired e when e.timer().equals(NOTICE) -> notice(effects);
      case Event.TimerFired e when e.timer().equals(PeerRounds.TIMEOUT) -> {
        timedOut |= timeout > 0;
        timeout = 0;
        peer.on(e, new Observed(effects));
      }
      case Event.RoundTrained e -> {
        trainer = e.overlaps() ? Trainer.BUSY : Trainer.FREE;
        if (e.result().steps() > 0) {
          Refusal fault = faultOf(e);
          if (fault == Refusal.NORM_TOO_LARGE) {
            e.delta().vector().fill(0);
          }
          byte[] sketch = sketcher.of(e.delta().vector()).clone();
          double share = lastOrder.share();
          trained.add(Optional.of(receipt(assignedInTraining, sketch, fault, share)));
          lastAssignedDone = assignedInTraining;
          seconds = e.seconds();
          batchSeconds = seconds / (share * e.result().steps());
          rate = e.result().rate();
        }
        peer.on(e, new Observed(effects));
      }
      case Event.PeersChanged e -> {
        // An overlapped worker greets new neighbours with its model from before the round.
        trained.replaceAll(
            receipt -> receipt.map(r -> exchanged > r.sequence() ? r : r.sentLater()));
        // A method may drop what it has received in the former graph.
        averaged.replaceAll((_, _) -> 0L);
        peer.on(e, new Observed(effects));
      }
      default -> peer.on(event, new Observed(effects));
    }
    if (leaving && !saidIdle && idle()) {
      sayLeaving();
    }
  }

  private RoundReceipt receipt(long number, byte[] sketch, @Nullable Refusal fault, double share) {
    return new RoundReceipt(number, sequence, sequence, Map.of(), sketch, fault, share, false);
  }

  private void beganRound(Effects effects) {
    patience = OVERDUE_ROUNDS * batchSeconds * lastOrder.steps() * lastOrder.share();
    if (Double.isFinite(noticeSeconds)) {
      effects.setTimer(NOTICE, noticeSeconds);
    }
  }

  private void notice(Effects effects) {
    patience -= noticeSeconds;
    if (patience > 0 && (trainer == Trainer.BUSY || trainer == Trainer.IN_EMPTY_ROUND)) {
      reports.stillTraining();
      effects.setTimer(NOTICE, noticeSeconds);
    }
  }

  /**
   * Restarts the timeout for the neighbours' messages, because some worker is still training. That
   * worker need not be a neighbour, since the neighbours may be waiting for it themselves.
   */
  public void keepWaiting(Effects effects) {
    if (timeout > 0 && !leftOut) {
      effects.setTimer(PeerRounds.TIMEOUT, timeout);
    }
  }

  private @Nullable Refusal faultOf(Event.RoundTrained e) {
    if (e.diverged()) {
      return Refusal.DIVERGED;
    }
    FlatVector delta = e.delta().vector();
    // The limit is for the peak of the schedule, and falls with the worker's own rates.
    double atPeak = longestStep * e.result().steps();
    double limit = Math.min(atPeak, Math.max(atPeak / 10, ADAMS_LONGEST_STEP * e.result().rate()));
    return limit > 0 && Math.sqrt(delta.squaredNorm() / delta.length()) > limit
        ? Refusal.NORM_TOO_LARGE
        : null;
  }

  /** Takes the worker out of the graph. If it is called back, it joins as a new worker. */
  public void leaveOut(Effects effects) {
    if (leftOut) {
      return;
    }
    leftOut = true;
    if (trainer != Trainer.BUSY) {
      trainer = Trainer.FREE;
      effects.setTimer(TRIAL, SHORTEST_PAUSE_SECONDS);
    }
    if (leaving) {
      sayLeaving();
    }
  }

  private void whileLeftOut(Event event, Effects effects) {
    switch (event) {
      case Event.TimerFired e when e.timer().equals(TRIAL) -> {
        TrainOrder o = lastOrder;
        effects.load(peer.parameters());
        lastOrder =
            new TrainOrder(1, o.shard(), o.shardStep(), o.scheduleStep(), o.scheduleStride());
        effects.train(++asked, lastOrder);
      }
      case Event.RoundTrained e -> {
        double step = e.seconds() / Math.max(1, e.result().steps());
        if (e.result().steps() > 0) {
          reports.tried(step / lastOrder.share(), faultOf(e) == null);
        }
        e.delta().close();
        effects.setTimer(TRIAL, Math.max(SHORTEST_PAUSE_SECONDS, STEPS_BETWEEN_TRIALS * step));
      }
      case Event.Received(Update update, double _) -> {
        effects.ended(update.header(), Ending.LEFT_OUT);
        update.discard();
      }
      case Event.Rejected e -> effects.ended(e.header(), Ending.LEFT_OUT);
      default -> {}
    }
  }

  /**
   * Sets all of the worker's rounds that the ledger has not counted yet; none if no steps are left.
   *
   * @param reminder whether to repeat the reports of those that are done
   */
  public void assign(List<AssignedRound> rounds, boolean reminder, Effects effects) {
    assigned = rounds;
    unconfirmed.keySet().retainAll(rounds.stream().map(AssignedRound::number).toList());
    if (reminder) {
      unconfirmed.values().forEach(r -> reports.finished(r.round(), r.receipt()));
    }
    beginRound(effects);
  }

  /**
   * Begins no further steps, and tells the ledger, which says when the worker may go.
   *
   * @param trainerEnded whether the steps in progress will never be done
   */
  public void leave(boolean trainerEnded, Effects effects) {
    leaving = true;
    rest(trainerEnded, effects);
    sayLeaving();
  }

  /** Stops training because the data has run out. Empty rounds still pass the last work on. */
  public void outOfData(Effects effects) {
    rest(true, effects);
  }

  private void rest(boolean trainerEnded, Effects effects) {
    resting = true;
    if (trainerEnded && trainer == Trainer.BUSY) {
      trainer = Trainer.AWAITS_STEPS;
    }
    beginRound(effects);
  }

  /** Ends the empty rounds of a worker that is out of data, since nobody needs them any more. */
  public void excuse() {
    leftOut = true;
  }

  private boolean idle() {
    return trainer != Trainer.BUSY && trained.stream().allMatch(Optional::isEmpty);
  }

  private void sayLeaving() {
    saidIdle = idle();
    reports.leaving(saidIdle);
  }

  private void beginRound(Effects effects) {
    if (trainer != Trainer.AWAITS_STEPS && trainer != Trainer.IN_EMPTY_ROUND) {
      return;
    }
    List<AssignedRound> open = resting ? List.of() : assigned;
    if (open == null) {
      return;
    }
    AssignedRound next =
        open.stream().filter(r -> r.number() > lastAssignedDone).findFirst().orElse(null);
    if (next != null && steps instanceof Steps.Assigned(int shards)) {
      if (trainer == Trainer.IN_EMPTY_ROUND) {
        effects.cancelTimer(EMPTY_ROUND);
      }
      trainer = Trainer.BUSY;
      assignedInTraining = next.number();
      lastOrder =
          new TrainOrder(
              next.steps(),
              next.shard(),
              next.start(),
              (double) next.position(),
              pace == null ? shards : pace.stride(),
              0,
              next.share());
      beganRound(effects);
      effects.train(asked, lastOrder);
    } else if (open.isEmpty() && trainer == Trainer.AWAITS_STEPS) {
      trainer = Trainer.IN_EMPTY_ROUND;
      beganRound(effects);
      effects.setTimer(EMPTY_ROUND, Math.max(SHORTEST_EMPTY_SECONDS, seconds));
    }
  }

  /** Ends an empty round, which the method sees as a step with a gradient of zero. */
  private void endEmptyRound(double at, Effects effects) {
    if (trainer != Trainer.IN_EMPTY_ROUND) {
      return;
    }
    trainer = Trainer.FREE;
    trained.add(Optional.empty());
    Lease zero = effects.lease();
    zero.vector().fill(0);
    TrainedRound none = new TrainedRound(1, 0, 0, 0, rate);
    peer.on(new Event.RoundTrained(asked, none, seconds, zero, false, at), new Observed(effects));
  }

  /** Whether the worker has the run's parameters, which a joining worker must fetch first. */
  public boolean hasModel() {
    return asked >= 0 && !leftOut;
  }

  /** The last round that it has reported; 0 for none. */
  public long reportedRound() {
    return reportedRound;
  }

  @Override
  public FlatVector parameters() {
    return peer.parameters();
  }

  @Override
  public long round() {
    return peer.round();
  }

  @Override
  public boolean finished() {
    return peer.finished();
  }

  @Override
  public void pace(RoundPace pace, double reached) {
    this.pace = pace;
    peer.pace(pace, reached);
  }

  @Override
  public int waiting() {
    return peer.waiting();
  }

  @Override
  public void close() {
    peer.close();
  }

  private final class Observed extends ForwardingEffects {
    private final Effects driver;

    Observed(Effects driver) {
      super(driver);
      this.driver = driver;
    }

    /**
     * Places the order in the run's data and schedule; null unless the worker chooses its steps.
     */
    private @Nullable TrainOrder inRun(@Nullable TrainOrder order) {
      return order != null && !resting && steps instanceof Steps.Own own
          ? own.inRun().apply(order)
          : null;
    }

    @Override
    public void train(long round, TrainOrder order) {
      begin(round, inRun(order), null);
    }

    @Override
    public void train(long round, TrainOrder order, TrainOrder overlapped) {
      begin(round, inRun(order), inRun(overlapped));
    }

    private void begin(long round, @Nullable TrainOrder order, @Nullable TrainOrder overlapped) {
      asked = round;
      lastOrder = order == null ? lastOrder : order;
      trainer = order == null ? Trainer.AWAITS_STEPS : Trainer.BUSY;
      if (order == null) {
        beginRound(driver);
        return;
      }
      beganRound(driver);
      if (overlapped == null) {
        driver.train(round, order);
      } else {
        driver.train(round, order, overlapped);
      }
    }

    @Override
    public void endOverlap(long round, @Nullable TrainOrder overlapped) {
      super.endOverlap(round, inRun(overlapped));
    }

    @Override
    public void setTimer(String timer, double after) {
      timeout = timer.equals(PeerRounds.TIMEOUT) ? after : timeout;
      super.setTimer(timer, after);
    }

    @Override
    public void cancelTimer(String timer) {
      timeout = timer.equals(PeerRounds.TIMEOUT) ? 0 : timeout;
      super.cancelTimer(timer);
    }

    @Override
    public void send(PeerId to, Message message) {
      sequence = Math.max(sequence, message.header().sequence());
      if (message instanceof NeighbourShare
          || (message instanceof NeighbourModel m && !m.tag().isAnswer())) {
        exchanged = sequence;
      }
      super.send(to, message);
    }

    @Override
    public void ended(Header message, Ending ending) {
      if (ending == Ending.AVERAGED) {
        averaged.merge(message.sender().slot(), message.sequence(), Math::max);
      }
      super.ended(message, ending);
    }

    @Override
    public void decided(Decision decision) {
      if (decision instanceof Decision.Mixed round) {
        Optional<RoundReceipt> done =
            trained.isEmpty()
                ? Optional.of(receipt(0, new byte[0], null, 1))
                : trained.removeFirst();
        if (done.isEmpty()) {
          return;
        }
        RoundReceipt receipt = done.get().exchanged(sequence, averaged, timedOut);
        timedOut = false;
        averaged.clear();
        reportedRound = round.round();
        if (receipt.assigned() != 0) {
          unconfirmed.put(receipt.assigned(), new Report(round, receipt));
        }
        reports.finished(round, receipt);
      }
      super.decided(decision);
    }
  }
}
