package org.estafette.algorithm.peer.allreduce;

import static org.estafette.algorithm.scheduler.Constants.LATER_HOP;
import static org.estafette.algorithm.scheduler.Constants.LATE_STEPS;
import static org.estafette.algorithm.scheduler.Constants.MOST_TIMEOUTS;
import static org.estafette.algorithm.scheduler.Constants.STEP_AHEAD;
import static org.estafette.algorithm.scheduler.Constants.TIMEOUTS_AFTER_JOIN;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PrefixLease;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.View;
import org.estafette.algorithm.peer.DivergenceCheck;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.RoundOrders;
import org.estafette.algorithm.peer.RoundPace;
import org.estafette.algorithm.scheduler.Transfer;
import org.estafette.memory.Blocks;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.jspecify.annotations.Nullable;

/**
 * A worker of the all-reduce. It takes its local steps, goes through the {@link Hops} of an
 * exchange, and reports the round once it is in the common model. If its pace says so, it takes the
 * next round's steps meanwhile, from the common model and its own last update (eager updates, arXiv
 * 2502.12996).
 *
 * <p>Every worker is a part of all trees, so relaying must not depend on training. One that has
 * just joined, or whose steps are long overdue, takes part in an exchange without an update of its
 * own, and adds that to the next one. A hop whose message does not come ends after a timeout.
 *
 * <p>When workers come or go, the exchange begins anew in the new graph, with all that was unsent.
 * Sums that had not reached everybody yet may then be lost, which is at most one round.
 */
final class AllReducePeer implements Peer {
  /** Ends the wait for a hop's message. */
  private static final String HOP = "hop";

  /** Begins an exchange although this worker, or the others, are not ready. */
  private static final String BEGIN = "begin";

  /**
   * @param length see {@link RoundPace#length}
   */
  private record Trained(RoundReport report, Lease delta, double length) {}

  private final PeerPlan plan;
  private final SlicedModel model;

  /**
   * Messages use only the start of a vector, so they stay out of the pool whose vectors are used
   * whole.
   */
  private final VectorPool messages;

  private final RoundOrders orders;
  private final Senders senders = new Senders();
  private final Senders confirmations = new Senders();
  private final Set<PeerId> heardInRound = new HashSet<>();

  private PeerId self = PeerId.SERVER;
  private int incarnation;
  private long sequence;

  /** Empty while the worker is not in the graph. */
  private List<PeerId> workers = List.of();

  /** Whether the present graph has a newcomer. */
  private boolean grown;

  private List<PeerId> neighbours = List.of();
  private Hops hops = new Hops(0, 1);
  private Position position = Position.NONE;
  private long round;

  private double bits = Transfer.FIRST_BITS;
  private boolean keepsBits;
  private boolean overlaps;

  private boolean training;
  private boolean exchanging;
  private boolean beginsByTimer;

  /** Whether its update was in the last exchange, so that the others should wait for the next. */
  private boolean inStep;

  /** The local steps that no exchange has carried yet. */
  private @Nullable Trained unsent;

  /** The local steps that the present exchange carries, or that a new graph has interrupted. */
  private @Nullable RoundReport carried;

  private double now;
  private double beganAt;
  private double bitsOfExchange;

  /** The worker's own updates whose fragments have not had their turn; null without fragments. */
  private @Nullable Float32Vector waiting;

  /**
   * Whether each hop waits until its own message has arrived. A worker that begins late has the
   * messages of several hops already. If it sent its own all at once, they would delay each other
   * on its line, and the exchange would take half as long again. Only the slowest lines are worth
   * the round trips.
   */
  private boolean toConfirm;

  private double trainingSeconds;
  private @Nullable Transfer lastTransfer;

  /** The factor on the timeout. It grows if messages prove slow, and not merely lost. */
  private double patience = 1;

  AllReducePeer(PeerPlan plan, Layout layout, Float32Vector first, boolean joins) {
    this.plan = plan;
    this.model = new SlicedModel(layout, first, !joins);
    this.messages = VectorPool.unbounded("slices", Precision.FLOAT32, first.length()).keeping(1);
    this.orders = new RoundOrders(new RoundPace(plan.steps(), 1, plan.scheduleStride()));
    this.inStep = !joins;
  }

  @Override
  public void on(Event event, Effects effects) {
    now = event.at();
    boolean complete = model.isComplete();
    switch (event) {
      case Event.Started e -> started(e.view(), effects);
      case Event.PeersChanged e -> changed(e.view(), effects);
      case Event.RoundTrained e -> trained(e, effects);
      case Event.Received(Update update, double _) -> received(update, effects);
      case Event.TimerFired e -> timedOut(e.timer(), effects);
      case Event.Rejected e ->
          effects.decided(new Decision.Refused(e.header(), e.reason(), "refused by the mailbox"));
      default -> {}
    }
    if (!complete && model.isComplete()) {
      effects.decided(new Decision.Joined(self, incarnation));
    }
    advance(effects);
  }

  private void started(View view, Effects effects) {
    self = view.self();
    incarnation = view.incarnation();
    Set<PeerId> live = new TreeSet<>(view.live());
    live.add(self);
    rewire(view.generation(), List.copyOf(live), effects);
  }

  private void changed(View view, Effects effects) {
    if (view.generation() <= position.generation() || self.isServer()) {
      return;
    }
    if (exchanging) {
      exchanging = false;
      effects.cancelTimer(HOP);
    }
    cancelBegin(effects);
    if (view.live().contains(self)) {
      rewire(view.generation(), List.copyOf(new TreeSet<>(view.live())), effects);
    } else {
      position = new Position(view.generation(), 0, 0);
      workers = List.of();
      inStep = false;
      model.forget();
    }
  }

  private void rewire(long generation, List<PeerId> live, Effects effects) {
    grown = workers.isEmpty() ? !model.isComplete() : !workers.containsAll(live);
    workers = live;
    hops = new Hops(live.indexOf(self), live.size());
    position = new Position(generation, 0, 0);
    model.rewire(hops);
    neighbours =
        IntStream.range(0, hops.count())
            .mapToObj(hop -> live.get(hops.to(hop)))
            .distinct()
            .sorted()
            .toList();
    effects.decided(new Decision.Rewired(self, generation, neighbours));
  }

  private void trained(Event.RoundTrained e, Effects effects) {
    training = false;
    if (e.result().steps() == 0) {
      e.delta().close();
      return;
    }
    if (e.diverged()) {
      DivergenceCheck.discardRound(e, header(position, 0), effects);
    }
    unsent = new Trained(e.report(self.slot()), e.delta(), orders.length());
    trainingSeconds = e.seconds();
  }

  private void received(Update update, Effects effects) {
    Header h = update.header();
    try {
      Outcome.Refused refusal = use(update, effects);
      if (refusal == null) {
        effects.ended(h, Ending.AVERAGED);
      } else {
        effects.decided(new Decision.Refused(h, refusal.reason(), refusal.detail()));
      }
    } finally {
      update.discard();
    }
  }

  /** Null if the message has been used. */
  private Outcome.@Nullable Refused use(Update update, Effects effects) {
    Header h = update.header();
    if (h.run() != plan.run()) {
      return new Outcome.Refused(
          Refusal.WRONG_RUN, "run=" + h.run() + " (expected " + plan.run() + ")");
    }
    if (!(update instanceof NeighbourShare share
        && Kind.isValid(share.tag())
        && share.values().vector() instanceof Float32Vector packed)) {
      return new Outcome.Refused(
          Refusal.WRONG_SHAPE,
          "a whole vector (expected slices: do all workers run the same method?)");
    }
    if (finished()) {
      return new Outcome.Refused(Refusal.RUN_OVER, "all " + plan.rounds() + " rounds are done");
    }
    Kind kind = Kind.of(share.tag());
    Position at = new Position(h.generation(), h.version(), Kind.hopOf(share.tag()));
    Outcome.Refused repeated = (kind == Kind.CONFIRMATION ? confirmations : senders).take(h, at);
    if (repeated != null || kind == Kind.CONFIRMATION) {
      return repeated;
    }
    if (kind == Kind.SLICES_TO_CONFIRM && at.generation() >= position.generation()) {
      confirm(h.sender(), at, effects);
    }
    heardInRound.add(h.sender());
    if (at.generation() == position.generation() && at.isBefore(position)) {
      patience = Math.min(MOST_TIMEOUTS, 2 * patience);
    }
    MemorySegment bytes = packed.segment().asSlice(0, PrefixLease.bytes(share.values()));
    try {
      model.receive(at, position, bytes);
      return null;
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return new Outcome.Refused(Refusal.WRONG_SHAPE, "damaged slices: " + e.getMessage());
    }
  }

  private void confirm(PeerId sender, Position at, Effects effects) {
    Lease nothing = messages.lease();
    nothing.vector().set(0, 0); // A channel carries no empty tensor.
    effects.send(
        sender,
        new NeighbourShare(
            header(at, ++sequence), Kind.CONFIRMATION.tag(at.hop()), new PrefixLease(nothing, 1)));
  }

  private void timedOut(String timer, Effects effects) {
    if (timer.equals(HOP) && exchanging) {
      endHop(effects);
    } else if (timer.equals(BEGIN) && beginsByTimer) {
      beginExchange(effects);
    }
  }

  /** Does all that need not wait. */
  private void advance(Effects effects) {
    while (!finished() && !workers.isEmpty()) {
      if (exchanging && !awaitsMessage()) {
        endHop(effects);
      } else if (!exchanging && isReady()) {
        beginExchange(effects);
      } else {
        if (!exchanging) {
          limitWait(effects);
        }
        if (!training && unsent == null && carried == null && model.isComplete()) {
          effects.load(model.parameters());
          train(effects);
        }
        return;
      }
    }
  }

  private void train(Effects effects) {
    long done = exchanging ? roundInProgress() : round;
    training = true;

    effects.train(done + 1, orders.order(self.slot(), done));
  }

  private boolean othersHaveBegun() {
    return senders.latestTick(position.generation()) > position.tick();
  }

  private boolean isReady() {
    return inStep || workers.size() == 1 ? hasUpdate() : othersHaveBegun();
  }

  private boolean hasUpdate() {
    return unsent != null || carried != null;
  }

  /** The others give up on this worker later than it gives up on its own steps. */
  private void limitWait(Effects effects) {
    if (!beginsByTimer && Double.isFinite(plan.timeout()) && (hasUpdate() || othersHaveBegun())) {
      beginsByTimer = true;
      effects.setTimer(BEGIN, hasUpdate() ? 4 * timeout() : timeout() / 2);
    }
  }

  private double timeout() {
    double factor = grown && position.tick() <= 2 ? TIMEOUTS_AFTER_JOIN : 1;
    return Math.max(patience, factor) * plan.timeout() + LATE_STEPS * trainingSeconds;
  }

  private void cancelBegin(Effects effects) {
    if (beginsByTimer) {
      beginsByTimer = false;
      effects.cancelTimer(BEGIN);
    }
  }

  private void beginExchange(Effects effects) {
    cancelBegin(effects);
    long tick = Math.max(position.tick() + 1, senders.latestTick(position.generation()));
    position = new Position(position.generation(), tick, 0);
    exchanging = true;
    beganAt = now;
    bitsOfExchange = model.possible(bits);
    toConfirm = overlaps && bits < 1 && workers.size() > 2;
    Trained update = carried == null ? unsent : null;
    if (update != null) {
      unsent = null;
      carry(update, effects);
    }
    model.clearRelayed();
    if (workers.size() == 1) {
      model.applyUnsent();
      endExchange(effects);
    } else {
      send(effects);
    }
  }

  private void carry(Trained update, Effects effects) {
    carried = update.report();
    try (Lease lease = update.delta()) {
      Float32Vector delta = (Float32Vector) lease.vector();
      List<Blocks.Sum> sums = new ArrayList<>();
      // The length counts on a mean over so many workers, of whom some may have left.
      sums.add(model.adding(Math.min(1, update.length() / workers.size()), delta));
      if (bitsOfExchange < 1 && waiting == null) {
        waiting = Float32Vector.allocate(delta.length());
      }
      if (waiting != null) {
        sums.add(new Blocks.Sum(waiting, waiting, 1, delta));
      }
      boolean trainsAhead =
          overlaps && workers.size() > 1 && model.isComplete() && roundInProgress() < plan.rounds();
      if (trainsAhead) {
        // Part of an update is noise, which the next steps would undo a second time.
        sums.add(
            new Blocks.Sum(
                delta, model.parameters(), -STEP_AHEAD, waiting == null ? delta : waiting));
      }
      Blocks.of(delta.length()).sums(sums);
      if (trainsAhead) {
        effects.loadShared(lease);
        train(effects);
      }
    }
  }

  private void send(Effects effects) {
    int hop = position.hop();
    Lease message = messages.lease();
    long bytes =
        model.compose(position, bitsOfExchange, ((Float32Vector) message.vector()).segment());
    effects.send(
        workers.get(hops.to(hop)),
        new NeighbourShare(
            header(position, ++sequence),
            (toConfirm ? Kind.SLICES_TO_CONFIRM : Kind.SLICES).tag(hop),
            new PrefixLease(message, bytes / Float.BYTES)));
    if (Double.isFinite(plan.timeout())) {
      effects.setTimer(HOP, timeout() * (1 + LATER_HOP * hop));
    }
  }

  private Header header(Position at, long number) {
    return new Header(
        plan.run(), self, incarnation, number, at.generation(), at.tick(), roundInProgress());
  }

  /** Workers that have joined or fallen behind take over the others' count. */
  private long roundInProgress() {
    return Math.min(plan.rounds(), Math.max(round + 1, senders.roundAt(position)));
  }

  /** Workers that are two rounds ahead have given up on this one, and it catches up at once. */
  private boolean awaitsMessage() {
    int hop = position.hop();
    boolean done =
        senders.hasSent(workers.get(hops.from(hop)), position)
            && (!toConfirm || confirmations.hasSent(workers.get(hops.to(hop)), position));
    return !done && senders.latestTick(position.generation()) < position.tick() + 2;
  }

  private void endHop(Effects effects) {
    position = position.next();
    if (position.hop() < hops.count()) {
      send(effects);
    } else {
      effects.cancelTimer(HOP);
      endExchange(effects);
    }
  }

  private void endExchange(Effects effects) {
    exchanging = false;
    round = roundInProgress();
    if (waiting != null) {
      model.clearFragment(waiting, ModelSlices.fragmentIn(position, bitsOfExchange));
    }
    lastTransfer = new Transfer(bitsOfExchange, now - beganAt);
    if (now - beganAt < timeout() / 4) {
      patience = Math.max(1, patience / 2);
    }
    RoundReport report = carried;
    carried = null;
    inStep = report != null;
    heardInRound.retainAll(neighbours);
    int fresh = heardInRound.size();
    heardInRound.clear();
    if (report != null) {
      effects.decided(
          new Decision.Mixed(
              self,
              report,
              round,
              fresh,
              neighbours.size() - fresh,
              workers.size(),
              Double.NaN,
              1));
    }
  }

  @Override
  public FlatVector parameters() {
    return model.parameters();
  }

  @Override
  public long round() {
    return round;
  }

  @Override
  public boolean finished() {
    return round >= plan.rounds();
  }

  @Override
  public void pace(RoundPace pace, double reached) {
    orders.change(pace, reached);
    overlaps = pace.overlaps();
    if (!keepsBits && ModelSlices.supports(pace.bits())) {
      bits = pace.bits();
    }
  }

  @Override
  public void keepBits(int chosen) {
    if (!ModelSlices.supports(chosen)) {
      throw new IllegalArgumentException("bits=" + chosen + " (expected 1, 2, 4, 8 or 32)");
    }
    bits = chosen;
    keepsBits = true;
  }

  @Override
  public @Nullable Transfer lastTransfer() {
    return lastTransfer;
  }

  @Override
  public void close() {
    if (unsent != null) {
      unsent.delta().close();
      unsent = null;
    }
  }
}
