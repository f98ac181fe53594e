package org.estafette.algorithm.peer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.mailbox.Mailbox.Arrival;
import org.estafette.algorithm.peer.IncomingEdge.Waiting;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The {@link PeerMailbox.Peers} of a {@link PeerWorker}: calls its mailbox, and carries out the
 * decisions.
 */
final class MailboxContext implements PeerMailbox.Peers {
  static final String DEADLINE = "mailbox";

  enum Exchange {
    /** The worker trains. */
    NONE,
    OPEN,
    ANSWERED,
    TO_BE_REPEATED
  }

  private final PeerMailbox mailbox;
  private final PeerContext context;
  private final Inbox inbox;
  private final Outbox outbox;
  private final Map<String, FlatVector> vectors = new HashMap<>();
  private Exchange exchange = Exchange.NONE;
  private @Nullable Waiting own;
  private int steps;
  private double rate;

  /** NaN if the timer is not set. */
  private double deadline = Double.NaN;

  /** The last deadline that the timer has reached. */
  private double reached = Double.NEGATIVE_INFINITY;

  /** Whether the exchange has given up on the updates that are missing. */
  boolean expectsNobody;

  MailboxContext(PeerContext context, Inbox inbox, Outbox outbox) {
    this.mailbox =
        switch (context.method) {
          case PeerMailbox itself -> itself;
          case PeerMethod method -> new MethodMailbox(method);
        };
    this.context = context;
    this.inbox = inbox;
    this.outbox = outbox;
  }

  /** Opens a round with the worker's own update, whose lease it takes over. */
  void open(Lease delta, int localSteps, double sumOfRates) {
    steps = localSteps;
    rate = sumOfRates;
    exchange = Exchange.OPEN;
    ExchangeTag tag = new ExchangeTag(0, 0, 1, steps);
    Waiting update = new Waiting(context.localHeader(context.round + 1), tag, delta, now(), 0);
    own = update;
    context.observer.trained(context.x, delta.vector(), rate);
    offer(update);
  }

  void offer(Arrival update) {
    mailbox.receive(update, this);
  }

  /** Lets the mailbox send the messages of the current exchange. */
  void passOn(long absoluteRound) {
    outbox.open(absoluteRound, steps);
    mailbox.passOn(this);
    outbox.close();
  }

  /** Gives the mailbox what is due in the open exchange, and returns its decision. */
  Exchange decide() {
    inbox.offerDue(this::offer);
    if (exchange == Exchange.OPEN) {
      mailbox.wake(this);
    }
    if (isStalled()) {
      mailbox.drain(this);
      if (isStalled()) {
        throw misuse("does not end the round in drain (expected an answer or a deadline)");
      }
    }
    Exchange decided = exchange;
    if (decided != Exchange.OPEN) {
      exchange = decided == Exchange.ANSWERED ? Exchange.NONE : Exchange.OPEN;
      cancelDeadline();
      context.observer.averaged(context.x, context.method.mass(), decided != Exchange.ANSWERED);
    }
    return decided;
  }

  private boolean isStalled() {
    return exchange == Exchange.OPEN && Double.isNaN(deadline) && expected().isEmpty();
  }

  void deadlineReached() {
    reached = Double.isNaN(deadline) ? reached : deadline;
    deadline = Double.NaN;
  }

  private void cancelDeadline() {
    if (!Double.isNaN(deadline)) {
      deadline = Double.NaN;
      context.effects().cancelTimer(DEADLINE);
    }
  }

  /** Gives up the open round, because the worker ends or is no longer in the graph. */
  void abandon() {
    exchange = Exchange.NONE;
    if (own != null) {
      own.lease().close();
      own = null;
    }
  }

  private IllegalStateException misuse(String what) {
    return new IllegalStateException(context.method.getClass().getName() + " " + what);
  }

  /** Never earlier than a deadline that has fired, which rounding could otherwise cause. */
  @Override
  public double now() {
    return Math.max(context.now, reached);
  }

  @Override
  public SortedSet<PeerId> alive() {
    return Collections.unmodifiableSortedSet(context.live);
  }

  @Override
  public SortedSet<PeerId> expected() {
    SortedSet<PeerId> expected = expectsNobody ? new TreeSet<>() : inbox.missing();
    if (exchange == Exchange.NONE) {
      expected.add(context.self);
    }
    return expected;
  }

  @Override
  public List<Arrival> waiting() {
    List<Arrival> waiting = new ArrayList<>();
    if (own != null) {
      waiting.add(own);
    }
    inbox.addOffered(waiting);
    return waiting;
  }

  @Override
  public SortedSet<PeerId> unanswered() {
    return new TreeSet<>(isUnanswered() ? List.of(context.self) : List.of());
  }

  private boolean isUnanswered() {
    return exchange == Exchange.OPEN && own == null;
  }

  @Override
  public long version() {
    return context.round;
  }

  @Override
  public FlatVector model() {
    return context.x;
  }

  @Override
  public FlatVector vector(String name) {
    return vectors.computeIfAbsent(name, _ -> context.x.precision().zeros(context.x.length()));
  }

  @Override
  public Neighbourhood neighbours() {
    return context.neighbourhood();
  }

  @Override
  public double rate() {
    return rate;
  }

  @Override
  public Lease take(Arrival update) {
    Waiting mine = own;
    if (mine != null && mine.equals(update)) {
      own = null;
      return mine.lease();
    }
    return inbox.take(waitingOfNeighbour(update));
  }

  private Waiting waitingOfNeighbour(Arrival update) {
    if (update instanceof Waiting w && inbox.holds(w)) {
      return w;
    }
    throw misuse(
        "uses an update of "
            + update.sender()
            + " that no longer waits, or refuses its own (expected one of waiting())");
  }

  @Override
  public void apply(Arrival update, double weight) {
    if (!Double.isFinite(weight)) {
      throw misuse("gives an update the weight " + weight + " (expected a finite number)");
    }
    try (Lease values = take(update)) {
      context.x.axpy(-weight, values.vector());
    }
  }

  @Override
  public void apply(List<Arrival> updates, FlatVector result) {
    if (!result.isFinite()) {
      throw misuse("applies a result with NaN or infinity (expected finite values)");
    }
    context.x.axpy(-1, result);
    updates.stream().distinct().forEach(update -> take(update).close());
  }

  @Override
  public void refuse(Arrival update, Refusal reason) {
    inbox.refuse(waitingOfNeighbour(update), reason, "refused by the mailbox");
  }

  @Override
  public void pass(List<PeerId> to, int part, ToDoubleFunction<FlatVector> message) {
    if (!outbox.reaches(to, part)) {
      throw misuse(
          Texts.format(
              "passes part %s to %s (expected a call in passOn, for some of %s)",
              part, to, neighbours().to()));
    }
    outbox.pass(to, part, message);
  }

  @Override
  public void answer(PeerId worker) {
    end(worker, Exchange.ANSWERED);
  }

  @Override
  public void exchangeAgain() {
    if (context.plan.pace() != Pace.SYNCHRONOUS) {
      throw misuse("averages more than once a round (expected synchronous rounds)");
    }
    end(context.self, Exchange.TO_BE_REPEATED);
  }

  /** The worker's steps count at the end of its round, so they must be in its model by then. */
  private void end(PeerId worker, Exchange how) {
    if (!worker.equals(context.self) || !isUnanswered()) {
      throw misuse("answers " + worker + " (expected its own worker, after applying its update)");
    }
    exchange = how;
  }

  @Override
  public void wakeAt(double time) {
    if (!Double.isFinite(time)) {
      throw misuse("sets the deadline " + time + " (expected a finite time)");
    }
    // A deadline that has just been reached would wake the mailbox again and again.
    if (time > reached && time != deadline) {
      deadline = time;
      context.effects().setTimer(DEADLINE, Math.max(0, time - context.now));
    }
  }

  @Override
  public void figure(String name, double value) {
    context.decided(new Decision.Figure(name, value));
  }
}
