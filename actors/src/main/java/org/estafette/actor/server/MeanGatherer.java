package org.estafette.actor.server;

import akka.actor.typed.javadsl.ActorContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.estafette.actor.control.PausableTimers;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the workers' parameters into a mean, for one request at a time. Used by the actor's
 * thread.
 *
 * <p>It tracks the round that each worker has reached, because synchronous workers must all answer
 * after the same round.
 */
final class MeanGatherer {
  static final String TIMER = "gather";

  /** When the workers are to send their parameters. */
  enum When {
    /** They send what they have, even in the middle of a round. */
    AT_ONCE,
    /** They answer after the latest round that any of them has completed. */
    AFTER_LATEST_ROUND,
    /** They answer after the first round that none of them has completed. */
    AFTER_NEXT_ROUND
  }

  private final ActorContext<ServerMessage> context;
  private final PausableTimers<ServerMessage> pausable;
  private final WorkerRegistry workers;
  private final Consumer<ParameterCollection> gathered;

  /** The last round that each worker has reported, by slot. */
  private final Map<Integer, Long> rounds = new HashMap<>();

  /** The seconds of the longest recent round. */
  private double longestRound;

  private long lastRequestId;
  private @Nullable ParameterCollection collection;

  /**
   * @param gathered receives the answers to a request once they are complete or overdue
   */
  MeanGatherer(ModelSource.Setup source, Consumer<ParameterCollection> gathered) {
    this.context = source.context();
    this.pausable = source.pausable();
    this.workers = source.workers();
    this.gathered = gathered;
  }

  /** Records a worker's round. Call {@link #check} next, since a request may be waiting for it. */
  void reached(int slot, long round) {
    rounds.merge(slot, round, Math::max);
  }

  /** Records a round's duration, by which the timeout of a request grows. */
  void roundTook(double seconds) {
    longestRound = Math.max(seconds, 0.9 * longestRound);
  }

  /** The last round that the worker has reported; 0 before its first. */
  long round(PeerId worker) {
    return rounds.getOrDefault(worker.slot(), 0L);
  }

  /** The latest round that any worker has reported. */
  long latestRound() {
    return rounds.values().stream().mapToLong(Long::longValue).max().orElse(0);
  }

  boolean isPending() {
    return collection != null;
  }

  List<PeerId> missing() {
    return collection == null
        ? List.of()
        : collection.missing().stream().map(PeerId::worker).toList();
  }

  /** Asks these workers for their parameters. If there are none, the request ends at once. */
  void request(List<RegisteredWorker> asked, When when, Duration timeout) {
    boolean atOnce = when == When.AT_ONCE;
    ParameterCollection request = new ParameterCollection(++lastRequestId, !atOnce, asked);
    collection = request;
    long latest = latestRound();
    long common = when == When.AFTER_NEXT_ROUND ? latest + 1 : latest;
    for (RegisteredWorker w : asked) {
      long reached = rounds.getOrDefault(w.id().slot(), latest);
      long round = atOnce ? 0 : Math.min(common, reached + 2);
      w.tell(new WorkerMessage.ParametersWanted(request.id(), round));
    }
    // A worker answers up to two rounds later, and a round of a large model takes minutes.
    double seconds = timeout.toNanos() / 1e9 + (atOnce ? 0 : 3 * longestRound);
    pausable.start(TIMER, new ServerMessage.TimerDue(TIMER), seconds);
    check();
  }

  /** Takes over an update, and discards it unless it answers the pending request. */
  void onParameters(Update update) {
    if (collection != null && update instanceof NeighbourModel answer && collection.take(answer)) {
      check();
    } else {
      update.discard();
    }
  }

  void onNoParameters(ServerMessage.NoParameters m) {
    if (collection != null && collection.id() == m.id()) {
      collection.skip(m.slot(), m.incarnation());
      check();
    }
  }

  /** Ends the pending request with the answers that have arrived. */
  void onTimeout() {
    if (collection != null) {
      if (!collection.missing().isEmpty()) {
        context.getLog().warn("no parameters received from slots {}", collection.missing());
      }
      finish(collection);
    }
  }

  void left(RegisteredWorker worker) {
    rounds.remove(worker.id().slot());
    if (collection != null) {
      collection.skip(worker.id().slot(), worker.incarnation());
      check();
    }
  }

  /** Ends the pending request if all answers have arrived, and the reports of their rounds. */
  void check() {
    if (collection != null
        && collection.missing().isEmpty()
        && collection.answered().entrySet().stream()
            .allMatch(e -> hasReported(e.getKey(), e.getValue()))) {
      finish(collection);
    }
  }

  /** Parameters can overtake the report of their round, because the two take different routes. */
  private boolean hasReported(PeerId id, long round) {
    return workers.find(id) == null || round(id) >= round;
  }

  private void finish(ParameterCollection answers) {
    collection = null;
    pausable.cancel(TIMER);
    gathered.accept(answers);
  }

  /** Gives up a request that waits for a round, because that round may not end in time. */
  void dropUnlessImmediate() {
    if (collection != null && collection.awaitsRound()) {
      drop();
    }
  }

  void drop() {
    if (collection != null) {
      collection.close();
      collection = null;
    }
  }
}
