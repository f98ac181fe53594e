package org.estafette.actor.server;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.algorithm.MergedPush;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.training.record.Metric;

/**
 * Brings the tokens and times that a guest reports into a range with which the run can count and
 * plan. Nobody can check them, and a single report could otherwise use up a run's tokens, or give
 * the scheduler an infinite speed. Used by the actor's thread.
 */
final class GuestClaims implements Consumer<Metric> {
  /** No real step has more tokens, and sums of such steps are far from an overflow. */
  private static final long MOST_OF_STEP = 1L << 30;

  /** A guest may have a larger batch than the leading scripts, but not by more than this factor. */
  private static final int MOST_OVERSIZE = 64;

  /** Until a leading script has pushed, the run is assumed to have at least this many steps. */
  private static final int FEWEST_STEPS = 10;

  private static final double SHORTEST_STEP = 1e-6;
  private static final double LONGEST_ROUND = Duration.ofDays(7).toSeconds();

  private final WorkerRegistry workers;
  private final Predicate<RegisteredWorker> leads;
  private final LongSupplier limit;

  /** The most tokens that a whole batch of a leading script has had; 0 before the first. */
  private double ofBatch;

  /**
   * @param leads whether a worker's script decides the run's loops
   * @param limit the tokens after which the run ends; {@link Long#MAX_VALUE} if they don't end it
   */
  GuestClaims(WorkerRegistry workers, Predicate<RegisteredWorker> leads, LongSupplier limit) {
    this.workers = workers;
    this.leads = leads;
    this.limit = limit;
  }

  @Override
  public void accept(Metric metric) {
    if (metric instanceof Metric.PushRecord p
        && p.steps() > 0
        && PeerId.named(p.worker()).map(workers::find).filter(leads).isPresent()) {
      double share = p.batchShare() == null ? 1 : p.batchShare();
      ofBatch = Math.max(ofBatch, p.tokens() / (p.steps() * share));
    }
  }

  /** The message with a guest's claims clamped. The result takes over the message's leases. */
  ServerMessage bound(ServerMessage message) {
    return switch (message) {
      case ServerMessage.Deliver m -> new ServerMessage.Deliver(bound(m.update()));
      case ServerMessage.Mixed m when mayBeGuest(m.slot()) ->
          new ServerMessage.Mixed(
              m.slot(),
              m.incarnation(),
              m.round(),
              m.steps(),
              tokens(new PeerId(m.slot()), m.steps(), m.tokens()),
              seconds(m.steps(), m.seconds()),
              m.meanLoss(),
              m.shard(),
              m.fresh(),
              m.held(),
              m.mass(),
              m.spread(),
              m.superseded(),
              m.receipt());
      case ServerMessage.PullRequest m when mayBeGuest(m.slot()) ->
          new ServerMessage.PullRequest(
              m.run(),
              m.slot(),
              m.incarnation(),
              m.sequence(),
              m.generation(),
              m.version(),
              seconds(1, m.secondsPerStep()),
              m.diverged(),
              m.offer());
      case ServerMessage.Tried m when mayBeGuest(m.slot()) ->
          new ServerMessage.Tried(
              m.slot(), m.incarnation(), seconds(1, m.secondsPerStep()), m.sound());
      default -> message;
    };
  }

  /** A worker that has already left may have been a guest. */
  private boolean mayBeGuest(int slot) {
    RegisteredWorker worker = workers.find(new PeerId(slot));
    return worker == null || worker.guest();
  }

  private Update bound(Update update) {
    return switch (update) {
      case PseudoGradient push -> bound(push);
      case MergedPush(List<PseudoGradient> members) ->
          new MergedPush(members.stream().map(this::bound).toList());
      default -> update;
    };
  }

  private PseudoGradient bound(PseudoGradient push) {
    if (!mayBeGuest(push.header().sender().slot())) {
      return push;
    }
    RoundReport r = push.report();
    long tokens = tokens(push.header().sender(), r.steps(), r.tokens());
    return new PseudoGradient(
        push.header(),
        push.delta(),
        new RoundReport(
            r.steps(),
            tokens,
            seconds(r.steps(), r.seconds()),
            r.meanLoss(),
            r.shard(),
            tokens < r.tokens() ? Math.min(r.counted(), tokens) : r.counted(),
            r.coverage(),
            r.headStart() > 0 ? Math.min(r.headStart(), LONGEST_ROUND) : 0,
            r.part()),
        push.outline());
  }

  private long tokens(PeerId id, int steps, long claimed) {
    RegisteredWorker worker = workers.find(id);
    long ofStep = MOST_OF_STEP;
    if (limit.getAsLong() != Long.MAX_VALUE && (worker == null || !leads.test(worker))) {
      long most = ofBatch > 0 ? (long) (MOST_OVERSIZE * ofBatch) : limit.getAsLong() / FEWEST_STEPS;
      ofStep = Math.clamp(most, 1, MOST_OF_STEP);
    }
    return Math.min(claimed, Math.max(0, steps) * ofStep);
  }

  /** A negative time becomes NaN, which counts as unknown or gets the report refused. */
  private static double seconds(int steps, double claimed) {
    return claimed >= 0
        ? Math.clamp(claimed, SHORTEST_STEP * Math.max(1, steps), LONGEST_ROUND)
        : Double.NaN;
  }
}
