package org.estafette.actor.server;

import akka.actor.Cancellable;
import akka.actor.typed.javadsl.ActorContext;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.monitor.Validation;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.transport.TensorPort;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.model.Score;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a model that only the training processes can compute: sends the parameters to one
 * worker after another until one has validation data. Workers take turns, because evaluating
 * interrupts their training. Used by the actor's thread.
 */
final class WorkerEvaluator implements ModelEvaluator {
  /** Time allowed for an answer, in multiples of the worker timeout. */
  private static final int TIMEOUTS = 10;

  private final ActorContext<ServerMessage> context;
  private final long run;
  private final long generation;
  private final TensorPort port;
  private final Duration workerTimeout;
  private final WorkerRegistry workers;
  private final Set<RegisteredWorker> withoutData = new HashSet<>();

  /** The last request to each worker. */
  private final Map<PeerId, Long> lastRequests = new HashMap<>();

  private @Nullable Request request;
  private long sent;

  private record Request(
      long id,
      RegisteredWorker asked,
      Lease parameters,
      CompletableFuture<@Nullable Validation> result,
      Cancellable timeout) {}

  WorkerEvaluator(
      ActorContext<ServerMessage> context,
      long run,
      long generation,
      TensorPort port,
      Duration workerTimeout,
      WorkerRegistry workers) {
    this.context = context;
    this.run = run;
    this.generation = generation;
    this.port = port;
    this.workerTimeout = workerTimeout;
    this.workers = workers;
  }

  @Override
  public CompletionStage<@Nullable Validation> validate(
      Lease parameters, long version, long tokens, RunConfig config, boolean last) {
    CompletableFuture<@Nullable Validation> result = new CompletableFuture<>();
    ask(parameters, result);
    return result;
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
    long id = ++sent;
    lastRequests.put(worker.id(), id);
    Duration timeout = workerTimeout.multipliedBy(TIMEOUTS);
    ServerMessage.Evaluated none =
        ServerMessage.Evaluated.failed(
            worker.id().slot(), worker.incarnation(), id, "no answer within " + timeout);
    request =
        new Request(
            id, worker, parameters, result, context.scheduleOnce(timeout, context.getSelf(), none));
    Header header = new Header(run, PeerId.SERVER, 0, id, generation, id, 0);
    port.send(
        worker.endpoint(),
        TensorPort.evaluatorOf(worker.id()),
        new GlobalModel(header, parameters.retain(), 0, new Outcome.Welcome(), null),
        why ->
            context
                .getSelf()
                .tell(
                    ServerMessage.Evaluated.failed(
                        worker.id().slot(), worker.incarnation(), id, "not sent: " + why)));
  }

  /** A worker has answered. */
  void on(ServerMessage.Evaluated m) {
    Request r = request;
    if (r == null || m.id() != r.id()) {
      return;
    }
    request = null;
    r.timeout().cancel();
    if (!m.failure().isEmpty()) {
      r.parameters().close();
      r.result().completeExceptionally(new IllegalStateException(m.failure()));
    } else if (m.measured()) {
      r.parameters().close();
      r.result().complete(new Validation(new Score(m.loss(), m.accuracy()), null));
    } else {
      withoutData.add(r.asked());
      ask(r.parameters(), r.result());
    }
  }

  /** Asks another worker if this one left with the request pending. */
  void left(RegisteredWorker worker) {
    Request r = request;
    if (r != null && r.asked().equals(worker)) {
      request = null;
      r.timeout().cancel();
      ask(r.parameters(), r.result());
    }
  }

  @Override
  public void close() {
    Request r = request;
    if (r != null) {
      request = null;
      r.timeout().cancel();
      r.parameters().close();
    }
  }
}
