package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.mailbox.Mailbox;
import org.estafette.algorithm.mailbox.Mailbox.Arrival;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link Mailbox} of a {@link ParameterServer}, and keeps the pushes that wait in it.
 *
 * <p>The steps of a waiting push stay with its sender, as if the sender were still training, so
 * that the budget and checkpoints need not know of the mailbox. Only {@link Lockstep} counts them
 * at once.
 */
final class ServerMailbox {
  static final String TIMER = "mailbox";

  private final Mailbox mailbox;
  private final ParameterServer server;
  final MailboxVectors vectors = new MailboxVectors();

  private final Map<KnownWorker, Push> waiting = new LinkedHashMap<>();

  /**
   * Pushes that the mailbox has applied. They enter the model together, in one pass over memory.
   */
  private final List<Push> due = new ArrayList<>();

  private final List<Push> unanswered = new ArrayList<>();

  /** Pushes that the mailbox has answered or refused in this event, in that order. */
  private final List<Push> released = new ArrayList<>();

  /** When the mailbox wants to be woken; NaN if the timer is not set. */
  private double deadline = Double.NaN;

  /** The deadline that the timer has reached in this event; otherwise −∞. */
  private double reached = Double.NEGATIVE_INFINITY;

  private final class Push implements Arrival {
    final PseudoGradient message;
    final KnownWorker worker;
    final long staleness;
    final double at;
    final double weight;
    double appliedWeight;
    boolean measured;
    boolean counted;
    @Nullable Outcome outcome;

    Push(PseudoGradient message, KnownWorker worker, long staleness, double at, double weight) {
      this.message = message;
      this.worker = worker;
      this.staleness = staleness;
      this.at = at;
      this.weight = weight;
    }

    @Override
    public PeerId sender() {
      return worker.id();
    }

    @Override
    public int steps() {
      return message.report().steps();
    }

    @Override
    public long baseVersion() {
      return message.header().version();
    }

    @Override
    public long staleness() {
      return staleness;
    }

    @Override
    public double at() {
      return at;
    }

    @Override
    public double weight() {
      return weight;
    }

    @Override
    public FlatVector values() {
      needValues();
      return message.delta().vector();
    }
  }

  ServerMailbox(Mailbox mailbox, ParameterServer server) {
    this.mailbox = mailbox;
    this.server = server;
  }

  /** The version that the model has once the event's pushes are in it. */
  long version() {
    return server.version + due.size();
  }

  /** Whether the mailbox has yet to apply or to answer a push of the worker. */
  boolean keeps(KnownWorker worker) {
    return waiting.containsKey(worker)
        || unanswered.stream().anyMatch(push -> push.worker == worker);
  }

  boolean keepsAny() {
    return !waiting.isEmpty() || !unanswered.isEmpty();
  }

  /** Whether the steps of a waiting push have been counted although they are not in the model. */
  boolean keepsCountedPushes() {
    return waiting.values().stream().anyMatch(push -> push.counted);
  }

  /** Hands an accepted push to the mailbox. Call {@link #commit} after the event's last one. */
  void receive(PseudoGradient message, double weight, double at, Effects effects) {
    KnownWorker sender = server.scheduled.sender(message);
    withdraw(sender, effects);
    Push push = new Push(message, sender, version() - message.header().version(), at, weight);
    waiting.put(sender, push);
    mailbox.receive(push, new Call(at, effects));
    if (waiting.containsKey(sender)) {
      measure(push);
      push.counted = server.pacing.keep(message, sender, effects);
    }
  }

  /** Carries out the mailbox's decisions, and returns whether it has answered any worker. */
  boolean commit(double at, Effects effects) {
    applyDue(effects);
    List<Push> pushes = List.copyOf(released);
    released.clear();
    for (Push push : pushes) {
      server.pacing.answer(
          push.worker, push.message.header(), Objects.requireNonNull(push.outcome), at, effects);
    }
    if (!keepsAny() && !Double.isNaN(deadline)) {
      deadline = Double.NaN;
      effects.cancelTimer(TIMER);
    }
    return !pushes.isEmpty();
  }

  void onTimer() {
    if (!Double.isNaN(deadline)) {
      reached = deadline;
      deadline = Double.NaN;
    }
  }

  /** Lets the mailbox act after an event, and returns whether it has answered any worker. */
  boolean wake(double at, Effects effects) {
    if (keepsAny()) {
      Call run = new Call(at, effects);
      mailbox.wake(run);
      if (keepsAny() && released.isEmpty() && Double.isNaN(deadline) && isStalled()) {
        mailbox.drain(run);
        if (released.isEmpty() && Double.isNaN(deadline)) {
          throw misuse(
              "lets no worker go on in drain, although no update is expected (expected an answer,"
                  + " a refusal or a deadline, or the run would wait for ever)");
        }
      }
    }
    reached = Double.NEGATIVE_INFINITY;
    return commit(at, effects);
  }

  private boolean isStalled() {
    return !server.workers.any(this::trains) && !server.pacing.answersLater();
  }

  private boolean trains(KnownWorker worker) {
    return worker.training() && !keeps(worker) && !isReleased(worker);
  }

  private boolean isReleased(KnownWorker worker) {
    return released.stream().anyMatch(push -> push.worker == worker);
  }

  /** Drops the push of a worker that has left or pulled; returns whether an answer was due. */
  boolean forget(KnownWorker worker, Effects effects) {
    withdraw(worker, effects);
    return unanswered.removeIf(push -> push.worker == worker);
  }

  private void withdraw(KnownWorker worker, Effects effects) {
    Push push = waiting.remove(worker);
    if (push != null) {
      discard(push, Refusal.ROUND_OVER, "its sender left or began anew while it waited", effects);
    }
  }

  private static void discard(Push push, Refusal reason, String detail, Effects effects) {
    push.message.discard();
    push.outcome = new Outcome.Refused(reason, detail);
    effects.decided(new Decision.Refused(push.message.header(), reason, detail));
  }

  private void applyDue(Effects effects) {
    if (due.isEmpty()) {
      return;
    }
    List<Push> pushes = List.copyOf(due);
    due.clear();
    double[] weights = pushes.stream().mapToDouble(push -> push.appliedWeight).toArray();
    server.model.apply(
        pushes.stream().map(push -> push.message).toList(),
        weights,
        server.scheduled,
        effects,
        j -> publishAlone(pushes.get(j), weights[j], pushes.size() > 1, effects));
  }

  private void publishAlone(Push push, double weight, boolean merged, Effects effects) {
    server.version++;
    publish(push, weight, merged, effects);
  }

  private void publish(Push push, double weight, boolean merged, Effects effects) {
    measure(push);
    if (!push.counted) {
      server.pacing.count(push.message, push.worker);
    }
    push.outcome = server.publish(push.message, weight, merged, effects);
  }

  private void measure(Push push) {
    if (!push.measured) {
      push.measured = true;
      server.measure(push.worker, push.message, push.at);
    }
  }

  /** This fails even where the values are at hand, or the mistake would show only on slow links. */
  private void needValues() {
    if (!mailbox.readsValues()) {
      throw misuse(
          "reads or combines the values of updates, but its readsValues() returns false (expected"
              + " true)");
    }
  }

  private IllegalStateException misuse(String what) {
    return new IllegalStateException("the mailbox " + mailbox.getClass().getName() + " " + what);
  }

  void clear() {
    waiting.values().forEach(push -> push.message.discard());
    due.forEach(push -> push.message.discard());
    waiting.clear();
    due.clear();
  }

  /** The run as the mailbox sees it in one event. */
  private final class Call implements Mailbox.Context {
    private final double at;
    private final Effects effects;

    Call(double at, Effects effects) {
      this.at = at;
      this.effects = effects;
    }

    /** Rounding may let a timer fire just before its deadline. */
    @Override
    public double now() {
      return Math.max(at, reached);
    }

    @Override
    public SortedSet<PeerId> alive() {
      return workers(KnownWorker::live);
    }

    @Override
    public SortedSet<PeerId> expected() {
      return workers(w -> trains(w) || server.pacing.goesOnAlone(w, isReleased(w)));
    }

    @Override
    public SortedSet<PeerId> unanswered() {
      return new TreeSet<>(unanswered.stream().map(Push::sender).toList());
    }

    private SortedSet<PeerId> workers(Predicate<KnownWorker> which) {
      return new TreeSet<>(
          server.workers.all().stream().filter(which).map(KnownWorker::id).toList());
    }

    @Override
    public List<Arrival> waiting() {
      return List.copyOf(waiting.values());
    }

    @Override
    public long version() {
      return ServerMailbox.this.version();
    }

    @Override
    public FlatVector model() {
      applyDue(effects);
      return server.model.parameters();
    }

    @Override
    public FlatVector vector(String name) {
      return vectors.get(name, server.model.shape());
    }

    @Override
    public void apply(Arrival update, double weight) {
      if (!Double.isFinite(weight)) {
        throw misuse("gives an update the weight " + weight + " (expected a finite number)");
      }
      Push push = take(update);
      push.appliedWeight = weight;
      due.add(push);
      unanswered.add(push);
      if (server.plan.compensation() != 0) {
        applyDue(effects); // Compensation depends on the parameters at this moment.
      }
    }

    @Override
    public void apply(List<Arrival> updates, FlatVector result) {
      needValues();
      if (updates.isEmpty() || !result.isFinite()) {
        throw misuse(
            Texts.format(
                "applies a result of %s updates with the norm %s (expected at least one update, and"
                    + " finite values)",
                updates.size(), Math.sqrt(result.squaredNorm())));
      }
      if (server.plan.compensation() != 0
          || waiting.values().stream()
              .anyMatch(push -> !push.message.report().coverage().isAll())) {
        throw misuse(
            "combines updates itself in a run with delay compensation or partial pushes (expected"
                + " apply with one update and its weight)");
      }
      applyDue(effects);
      List<Push> pushes = new LinkedHashSet<>(updates).stream().map(this::take).toList();
      unanswered.addAll(pushes);
      PseudoGradient first = pushes.getFirst().message;
      server.model.apply(
          List.of(new PseudoGradient(first.header(), Lease.unpooled(result), first.report())),
          new double[] {1},
          server.scheduled,
          effects,
          _ ->
              pushes.forEach(
                  p -> publishAlone(p, 1.0 / pushes.size(), pushes.size() > 1, effects)));
    }

    @Override
    public void aggregate(List<Arrival> updates) {
      needValues();
      if (updates.isEmpty() || server.plan.compensation() != 0) {
        throw misuse(
            "aggregates "
                + updates.size()
                + " updates (expected at least one, in a run without delay compensation)");
      }
      applyDue(effects);
      List<Push> pushes = updates.stream().distinct().map(this::find).toList();
      int n = pushes.size();
      double[] weights = server.aggregate(pushes.stream().map(p -> p.message).toList(), effects);
      for (int j = 0; j < n; j++) {
        // The pushes stay in the mailbox until now, so that they are released if the step fails.
        unanswered.add(take(pushes.get(j)));
        publish(pushes.get(j), weights[j], n > 1, effects);
      }
      effects.decided(new Decision.RoundClosed(server.version, n, server.version));
    }

    @Override
    public void refuse(Arrival update, Refusal reason) {
      Push push = take(update);
      measure(push);
      discard(push, reason, "refused by the mailbox", effects);
      released.add(push);
    }

    private Push take(Arrival update) {
      Push push = find(update);
      waiting.remove(push.worker);
      return push;
    }

    private Push find(Arrival update) {
      if (update instanceof Push push && waiting.get(push.worker) == push) {
        return push;
      }
      throw misuse(
          "uses an update of "
              + update.sender()
              + " that was applied, refused or withdrawn before (expected one of waiting())");
    }

    @Override
    public void answer(PeerId worker) {
      List<Push> own = unanswered.stream().filter(push -> push.sender().equals(worker)).toList();
      if (own.isEmpty()) {
        throw misuse(
            "answers " + worker + " (expected one of unanswered(): apply its update first)");
      }
      unanswered.removeAll(own);
      released.addAll(own);
    }

    @Override
    public void wakeAt(double time) {
      if (!Double.isFinite(time)) {
        throw misuse("sets the deadline " + time + " (expected a finite time)");
      }
      // A deadline that has just been reached would wake the mailbox again and again.
      if (time > reached && time != deadline) {
        deadline = time;
        effects.setTimer(TIMER, Math.max(0, time - at));
      }
    }

    @Override
    public void figure(String name, double value) {
      effects.decided(new Decision.Figure(name, value));
    }
  }
}
