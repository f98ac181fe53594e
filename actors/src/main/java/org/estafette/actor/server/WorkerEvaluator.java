package org.estafette.actor.server;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.DoubleSupplier;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ModelPurpose;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.model.Score;
import org.estafette.channel.Endpoint;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.VectorPool;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.LossWatch;
import org.estafette.training.monitor.Validation;
import org.estafette.training.record.PlainText;
import org.estafette.training.record.summary.Trend;
import org.estafette.training.run.RunParts;
import org.estafette.training.validation.LowestLoss;
import org.estafette.training.validation.ModelAt;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a model that only the training processes can compute: sends the parameters to one
 * worker after another until one has validation data. Workers take turns, because evaluating
 * interrupts their training. Those on slow links are asked last, and evaluate their own copy of the
 * model if they can; otherwise they are asked rarely. A guest is asked only if none of the owner's
 * workers has validation data. Used by the actor's thread.
 */
final class WorkerEvaluator implements ModelEvaluator {
  /** The largest share of a slow link's time that models for validation may take. */
  private static final double SHARE_OF_LINE = 0.05;

  private final WorkerRequests requests;
  private final WorkerRegistry workers;
  private final LowestLoss lowest;
  private final Executor io;
  private final RunParts parts;
  private final SlowLines slowLines;
  private final DoubleSupplier clock;
  private final Set<RegisteredWorker> withoutData = new HashSet<>();
  private final Set<RegisteredWorker> withData = new HashSet<>();

  /** The id of the last request to each worker. */
  private final Map<PeerId, Long> lastRequests = new HashMap<>();

  /** The untrained model's loss on each worker's data, as far as it was asked for; NaN for none. */
  private final Map<PeerId, Double> untrained = new HashMap<>();

  private record Measured(Score score, boolean ofCopy, @Nullable Double before) {}

  /**
   * @param doubted the node of a guest whose answer another node is to confirm, if any
   */
  private record Request(
      Lease parameters,
      boolean last,
      CompletableFuture<@Nullable Measured> result,
      Set<Endpoint> doubted) {}

  /** The parameters of the pending request. */
  private @Nullable Lease pending;

  /** False if the best model must be measured again: after a resume, or if only a copy was. */
  private boolean bestIsCurrent;

  private double latestLoss = Double.NaN;

  /** When a slow link may carry the next model. */
  private double lineFreeAt = Double.NEGATIVE_INFINITY;

  WorkerEvaluator(
      RunActor.Setup setup,
      WorkerRequests requests,
      WorkerRegistry workers,
      SlowLines slowLines,
      Executor io) {
    this.slowLines = slowLines;
    this.clock = setup.log().clock();
    this.parts = setup.parts();
    this.lowest = new LowestLoss(setup.checkpoints(), Trend.Start.SCRIPT);
    this.io = io;
    this.requests = requests;
    this.workers = workers;
  }

  @Override
  public CompletionStage<@Nullable Validation> validate(
      Lease parameters, long version, long tokens, RunConfig config, boolean last) {
    CompletableFuture<@Nullable Measured> result = new CompletableFuture<>();
    bestIsCurrent &= !(last && lowest.isEstimated());
    ask(new Request(parameters, last, result, new HashSet<>()));
    // A result leaves the lease open, since the model may be the best so far.
    return result.thenApplyAsync(
        measured -> {
          if (measured == null) {
            return null;
          }
          try (parameters) {
            ModelAt model = new ModelAt(parameters.vector(), version, tokens);
            return new Validation(measured.score(), null, null, null)
                .with(
                    lowest.compare(
                        model, measured.score(), 0, measured.ofCopy(), measured.before(), last));
          }
        },
        io);
  }

  private void ask(Request request) {
    pending = null;
    withoutData.retainAll(workers.evaluators());
    withData.retainAll(workers.evaluators());
    bestIsCurrent = bestIsCurrent || !lowest.hasBest();
    RegisteredWorker worker =
        workers.evaluators().stream()
            .filter(w -> !withoutData.contains(w) && !request.doubted().contains(w.endpoint()))
            .min(
                Comparator.comparing(RegisteredWorker::guest)
                    .thenComparing(slowLines::mayBeSlow)
                    .thenComparingLong(w -> lastRequests.getOrDefault(w.id(), 0L)))
            .orElse(null);
    if (worker == null) {
      skip(request);
    } else if (copyWillDo(worker, request)
        || (slowLines.asksForCopy(worker) && !withData.contains(worker))) {
      askForCopy(worker, request);
    } else {
      send(worker, request);
    }
  }

  /** The best model of an earlier start must first be measured on the present data. */
  private boolean copyWillDo(RegisteredWorker worker, Request request) {
    return bestIsCurrent && slowLines.copyWillDo(worker, request.parameters().vector());
  }

  private void skip(Request request) {
    pending = null;
    request.parameters().close();
    request.result().complete(null);
  }

  /** Even a copy that is too old shows whether the script evaluates at all. */
  private void askForCopy(RegisteredWorker worker, Request request) {
    boolean willDo = copyWillDo(worker, request);
    pending = request.parameters();
    long id =
        requests.await(
            worker,
            Duration.ZERO,
            m -> {
              if (m != null && m.measured()) {
                withData.add(worker);
              }
              if (m != null
                  && (m.measured()
                      ? !willDo
                      : m.failure().equals(WorkerMessage.EvaluateCopy.NO_COPY))) {
                send(worker, request);
              } else {
                answered(worker, m, true, request);
              }
            });
    lastRequests.put(worker.id(), id);
    worker.tell(new WorkerMessage.EvaluateCopy(id));
  }

  private void send(RegisteredWorker worker, Request request) {
    Lease parameters = request.parameters();
    boolean slow = slowLines.mayBeSlow(worker);
    double askedAt = clock.getAsDouble();
    if (slow && !request.last() && (askedAt < lineFreeAt || slowLines.isTooEarly(worker))) {
      skip(request);
      return;
    }
    pending = parameters;
    if (!bestIsCurrent && askForBest(worker, request)) {
      return;
    }
    if (request.last() && !untrained.containsKey(worker.id()) && askForUntrained(worker, request)) {
      return;
    }
    long id =
        requests.await(
            worker,
            Duration.ZERO,
            m -> {
              if (slow && m != null && m.measured()) {
                lineFreeAt = askedAt + (clock.getAsDouble() - askedAt) / SHARE_OF_LINE;
              }
              answered(worker, m, false, request);
            });
    lastRequests.put(worker.id(), id);
    requests.send(worker, id, parameters.retain(), ModelPurpose.EVALUATE);
  }

  /**
   * Measures the best model again, because the scripts' validation data may have changed since.
   * Returns false if the run has no best model.
   */
  private boolean askForBest(RegisteredWorker worker, Request request) {
    FlatVector best = lowest.bestParameters(parts);
    if (best == null) {
      bestIsCurrent = true;
      return false;
    }
    long id =
        requests.await(
            worker,
            Duration.ZERO,
            m -> {
              if (m != null && m.measured()) {
                lowest.bestHas(new Score(m.loss(), m.accuracy()));
                bestIsCurrent = true;
                withData.add(worker);
                ask(request);
              } else {
                answered(worker, m, false, request);
              }
            });
    requests.send(worker, id, VectorPool.adopt("best model", best), ModelPurpose.EVALUATE);
    return true;
  }

  /** Measures the initial model on the same data as the final one; false if it is unavailable. */
  private boolean askForUntrained(RegisteredWorker worker, Request request) {
    untrained.put(worker.id(), Double.NaN);
    Lease first;
    try {
      first = VectorPool.adopt("initial model", parts.model().initialParameters());
    } catch (UncheckedIOException | IllegalStateException e) {
      return false; // A resumed run needs it for nothing else.
    }
    long id =
        requests.await(
            worker,
            Duration.ZERO,
            m -> {
              if (m != null && m.measured()) {
                untrained.put(worker.id(), m.loss());
                withData.add(worker);
              } else if (m != null && m.failure().isEmpty()) {
                withoutData.add(worker); // The final model would travel in vain too.
              }
              ask(request);
            });
    requests.send(worker, id, first, ModelPurpose.EVALUATE);
    return true;
  }

  /** Asks another worker if this one has left, or has no data. */
  private void answered(
      RegisteredWorker worker,
      ServerMessage.@Nullable Evaluated m,
      boolean ofCopy,
      Request request) {
    pending = null;
    if (m == null) {
      ask(request);
    } else if (needsSecondOpinion(worker, m, request)) {
      request.doubted().add(worker.endpoint());
      ask(request);
    } else if (!m.failure().isEmpty()) {
      request.parameters().close();
      request
          .result()
          .completeExceptionally(
              new IllegalStateException(PlainText.line(m.failure(), PlainText.REASON)));
    } else if (m.measured()) {
      latestLoss = m.loss();
      Double before = untrained.get(worker.id());
      request
          .result()
          .complete(
              new Measured(
                  new Score(m.loss(), m.accuracy()),
                  ofCopy,
                  before == null || before.isNaN() ? null : before));
    } else {
      withoutData.add(worker);
      ask(request);
    }
  }

  /** One guest alone cannot make a validation fail or diverge, if another node can measure. */
  private boolean needsSecondOpinion(
      RegisteredWorker worker, ServerMessage.Evaluated m, Request request) {
    boolean alarming =
        !m.failure().isEmpty()
            || (m.measured()
                && (!Double.isFinite(m.loss()) || m.loss() > LossWatch.farAbove(latestLoss)));
    return alarming
        && worker.guest()
        && request.doubted().isEmpty()
        && workers.evaluators().stream()
            .anyMatch(w -> !withoutData.contains(w) && !w.endpoint().equals(worker.endpoint()));
  }

  @Override
  public void close() {
    if (pending != null) {
      pending.close();
      pending = null;
    }
  }
}
