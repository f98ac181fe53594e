package org.estafette.actor.server;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ModelPurpose;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.record.Trend;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.model.Score;
import org.estafette.memory.Lease;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.Validation;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.validation.LowestLoss;
import org.estafette.training.validation.ModelAt;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a model that only the training processes can compute: sends the parameters to one
 * worker after another until one has validation data. Workers take turns, because evaluating
 * interrupts their training. Used by the actor's thread.
 */
final class WorkerEvaluator implements ModelEvaluator {
  private final WorkerRequests requests;
  private final WorkerRegistry workers;
  private final LowestLoss lowest;
  private final Executor io;
  private final Set<RegisteredWorker> withoutData = new HashSet<>();

  /** The last request to each worker. */
  private final Map<PeerId, Long> lastRequests = new HashMap<>();

  /** Those of the pending request. */
  private @Nullable Lease pending;

  WorkerEvaluator(
      WorkerRequests requests, WorkerRegistry workers, StateCheckpoints checkpoints, Executor io) {
    this.lowest = new LowestLoss(checkpoints, Trend.Start.SCRIPT);
    this.io = io;
    this.requests = requests;
    this.workers = workers;
  }

  @Override
  public CompletionStage<@Nullable Validation> validate(
      Lease parameters, long version, long tokens, RunConfig config, boolean last) {
    CompletableFuture<@Nullable Validation> result = new CompletableFuture<>();
    ask(parameters, result);
    // A result leaves the lease open, since the model may be the best so far.
    return result.thenApplyAsync(
        measured -> {
          if (measured == null) {
            return null;
          }
          try (parameters) {
            ModelAt model = new ModelAt(parameters.vector(), version, tokens);
            return measured.with(
                lowest.compare(model, Objects.requireNonNull(measured.score()), 0, null, last));
          }
        },
        io);
  }

  private void ask(Lease parameters, CompletableFuture<@Nullable Validation> result) {
    withoutData.retainAll(workers.evaluators());
    RegisteredWorker worker =
        workers.evaluators().stream()
            .filter(w -> !withoutData.contains(w))
            .min(Comparator.comparingLong(w -> lastRequests.getOrDefault(w.id(), 0L)))
            .orElse(null);
    if (worker == null) {
      parameters.close();
      result.complete(null);
      return;
    }
    pending = parameters;
    long id = requests.await(worker, Duration.ZERO, m -> answered(worker, m, parameters, result));
    lastRequests.put(worker.id(), id);
    requests.send(worker, id, parameters.retain(), ModelPurpose.EVALUATE);
  }

  /** Asks another worker if this one has left, or has no data. */
  private void answered(
      RegisteredWorker worker,
      ServerMessage.@Nullable Evaluated m,
      Lease parameters,
      CompletableFuture<@Nullable Validation> result) {
    pending = null;
    if (m == null) {
      ask(parameters, result);
    } else if (!m.failure().isEmpty()) {
      parameters.close();
      result.completeExceptionally(new IllegalStateException(m.failure()));
    } else if (m.measured()) {
      result.complete(new Validation(new Score(m.loss(), m.accuracy()), null));
    } else {
      withoutData.add(worker);
      ask(parameters, result);
    }
  }

  @Override
  public void close() {
    if (pending != null) {
      pending.close();
      pending = null;
    }
  }
}
