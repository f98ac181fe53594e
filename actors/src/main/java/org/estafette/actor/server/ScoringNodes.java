package org.estafette.actor.server;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.ToDoubleFunction;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ModelPurpose;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.ServerMessage.Evaluated;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.protocol.WorkerMessage.ForScorer;
import org.estafette.actor.protocol.WorkerMessage.UnloadScorer;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.training.monitor.WorkerStatus;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node that validates for a {@link NodeScorer}, and passes its requests on. The methods
 * of {@link NodeScorer.Nodes} are called by the validation's thread, and wait for the actor's
 * thread, which uses all others.
 */
final class ScoringNodes implements NodeScorer.Nodes {
  /** Each validating node keeps a scorer, so another must be this much faster to take over. */
  private static final double FASTER = 2;

  /** The timeout includes the transfer of a model at 1 Mbit/s. */
  private static final long SLOW_BYTES_PER_SECOND = 125_000;

  private final ActorRef<ServerMessage> self;
  private final WorkerRequests requests;
  private final SlowLines slowLines;
  private final EventLog log;
  private final boolean servesData;
  private final Set<RegisteredWorker> able = new LinkedHashSet<>();
  private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
  private @Nullable RegisteredWorker chosen;

  /** A choice that waits for a worker to join. */
  private @Nullable Runnable waiting;

  /** The tokens of the run when that wait began. */
  private long waitingSince;

  private boolean finished;
  private boolean last;
  private String lastNote = "";
  private volatile @Nullable CompletableFuture<?> awaited;
  private volatile boolean closed;

  ScoringNodes(
      ActorRef<ServerMessage> self,
      RunActor.Setup setup,
      WorkerRequests requests,
      SlowLines slowLines) {
    this.slowLines = slowLines;
    this.self = self;
    this.requests = requests;
    this.log = setup.log();
    this.servesData = setup.servesData().getAsBoolean();
    this.waitingSince = tokens();
  }

  /** Whether nodes with data of their own may see the held-out data. */
  boolean servesData() {
    return servesData;
  }

  /** Completed on the actor's thread once the wait for a first validating node is over. */
  CompletionStage<?> begun() {
    return begun;
  }

  /** Whether a validation can only go on when a node joins. */
  boolean awaitsNode() {
    return !begun.isDone() || waiting != null;
  }

  void joined(RegisteredWorker worker, NodeFacts facts) {
    if (facts.validates() && (servesData || !facts.ownData())) {
      able.add(worker);
    }
  }

  void left(RegisteredWorker worker) {
    able.remove(worker);
  }

  /** Resumes a waiting validation once a node has joined or the wait is over. */
  void advance() {
    if (mayWait()) {
      return;
    }
    begun.complete(true);
    Runnable choice = waiting;
    waiting = null;
    if (choice != null) {
      choice.run();
    }
  }

  /**
   * A validation waits for a node only until training goes on without one. Waiting longer would
   * delay the loss curve, and keep an old version of the model in memory.
   */
  private boolean mayWait() {
    return !finished && able.isEmpty() && tokens() == waitingSince;
  }

  private long tokens() {
    return log.monitor().now().tokens();
  }

  /** The budget is used up, so no node can join any more. */
  void finished() {
    finished = true;
  }

  /** The final validation begins. All workers stay for it, but their steps would slow it down. */
  void beginLast(WorkerRegistry workers) {
    last = true;
    workers.tellAll(new WorkerMessage.Pause(Long.MAX_VALUE));
  }

  @Override
  public RegisteredWorker choose(Set<RegisteredWorker> failed) {
    Set<RegisteredWorker> others = Set.copyOf(failed);
    RegisteredWorker worker =
        onActor((CompletableFuture<@Nullable RegisteredWorker> result) -> {
          waitingSince = tokens();
          waiting = () -> result.complete(best(others));
        });
    if (worker == null) {
      throw new CancellationException("no node can validate");
    }
    return worker;
  }

  private @Nullable RegisteredWorker best(Set<RegisteredWorker> failed) {
    Map<String, Double> speeds = new HashMap<>();
    for (WorkerStatus w : log.live().workers()) {
      speeds.put(w.worker(), Objects.requireNonNullElse(w.work().stepsPerSecond(), 0.0));
    }
    ToDoubleFunction<RegisteredWorker> merit =
        w -> speeds.getOrDefault(w.id().toString(), 0.0) * (w.equals(chosen) ? FASTER : 1);
    RegisteredWorker best =
        able.stream()
            .filter(w -> !failed.contains(w))
            .max(
                Comparator.comparing(
                        (RegisteredWorker w) -> !w.guest()) // A guest can say anything.
                    .thenComparingDouble(merit)
                    .thenComparing(w -> w.equals(chosen)))
            .orElse(null);
    chosen = best;
    note(best == null ? whyNobody() : "on " + best.id());
    return best;
  }

  private String whyNobody() {
    String why =
        !able.isEmpty()
            ? "it has failed on every node, and the log says why"
            : finished
                ? "no node that can validate is left"
                : servesData
                    ? "no node can validate (expected one without a program of its own)"
                    : "no node can validate (expected one with a copy of"
                        + " the run's data, which this machine keeps to itself)";
    return last
        ? "the final model is not possible, so it cannot become the best checkpoint: "
            + why
            + "; `estafette evaluate` measures it on a machine that can compute it"
        : "is skipped: " + why;
  }

  /** The topic's prefix makes the terminal show the note too. */
  private void note(String text) {
    if (!text.equals(lastNote)) {
      lastNote = text;
      log.event(Metric.RunKind.NOTE, EventTopic.VALIDATING.text(text));
    }
  }

  @Override
  public @Nullable Evaluated ask(RegisteredWorker worker, LongFunction<ForScorer> request) {
    return request(worker, Duration.ZERO, id -> worker.tell(request.apply(id)));
  }

  @Override
  public @Nullable Evaluated send(RegisteredWorker worker, Float32Vector parameters) {
    return request(
        worker,
        Duration.ofSeconds(Float.BYTES * parameters.length() / SLOW_BYTES_PER_SECOND),
        id -> requests.send(worker, id, Lease.unpooled(parameters), ModelPurpose.SCORE));
  }

  @Override
  public boolean copyWillDo(RegisteredWorker worker, Float32Vector parameters) {
    return Boolean.TRUE.equals(
        onActor((CompletableFuture<@Nullable Boolean> result) ->
            result.complete(slowLines.copyWillDo(worker, parameters))));
  }

  private @Nullable Evaluated request(RegisteredWorker worker, Duration extra, LongConsumer ask) {
    return onActor((CompletableFuture<@Nullable Evaluated> result) -> {
      if (able.contains(worker)) {
        ask.accept(requests.await(worker, extra, result::complete));
      } else {
        result.complete(null);
      }
    });
  }

  @Override
  public void unload(RegisteredWorker worker) {
    // This goes through the actor, so that the next request cannot overtake it.
    self.tell(new ServerMessage.ScorerCall(() -> worker.tell(new UnloadScorer())));
  }

  private <T> @Nullable T onActor(Consumer<CompletableFuture<@Nullable T>> call) {
    CompletableFuture<@Nullable T> result = new CompletableFuture<>();
    awaited = result;
    if (closed) {
      result.cancel(false);
    } else {
      self.tell(new ServerMessage.ScorerCall(() -> call.accept(result)));
    }
    return result.join();
  }

  /** Cancels the validation that waits for the actor. */
  void close() {
    closed = true;
    CompletableFuture<?> result = awaited;
    if (result != null) {
      result.cancel(false);
    }
  }
}
