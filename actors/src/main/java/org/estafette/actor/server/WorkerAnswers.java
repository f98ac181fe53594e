package org.estafette.actor.server;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.training.record.PlainText;
import org.estafette.training.reward.GradingQueue;
import org.estafette.training.reward.RunRewards;

/** Has the answers of other processes judged, and acts on the results. Used by the run's actor. */
final class WorkerAnswers implements AutoCloseable {
  private final RunRewards rewards;
  private final int vocabulary;
  private final Executor actor;
  private final BiConsumer<RegisteredWorker, String> setAside;

  /** A worker that was given up as lost keeps its entry, since it may still be in its round. */
  private final Map<Integer, Source> sources = new HashMap<>();

  /**
   * @param actor runs a task on the actor's thread
   * @param setAside receives a worker that is not to be trusted, and the reason
   */
  WorkerAnswers(
      RunRewards rewards,
      int vocabulary,
      Executor actor,
      BiConsumer<RegisteredWorker, String> setAside) {
    this.rewards = rewards;
    this.vocabulary = vocabulary;
    this.actor = actor;
    this.setAside = setAside;
  }

  void joined(RegisteredWorker worker, boolean ownData) {
    forget(worker);
    if (!ownData && !rewards.nodesKeepAnswers()) {
      sources.put(worker.id().slot(), new Source(worker));
    }
  }

  /** Takes no more answers from that worker's slot. */
  void forget(RegisteredWorker worker) {
    Source source = sources.remove(worker.id().slot());
    if (source != null) {
      source.queue.close();
    }
  }

  void on(ServerMessage.Sampled m) {
    Source source = sources.get(m.slot());
    if (source != null && source.worker.incarnation() == m.incarnation()) {
      source.queue.offer(m.group());
    }
  }

  /** The figures of the answers that were judged here; empty if no worker lets it see any. */
  Optional<Map<String, Double>> figures() {
    Map<String, Double> own = rewards.recentFigures();
    return own.isEmpty() && sources.isEmpty() ? Optional.empty() : Optional.of(own);
  }

  @Override
  public void close() {
    sources.values().forEach(source -> source.queue.close());
  }

  private final class Source implements GradingQueue.Listener {
    final RegisteredWorker worker;
    final GradingQueue queue;

    Source(RegisteredWorker worker) {
      this.worker = worker;
      this.queue = rewards.queue(vocabulary, RegisteredWorker.startedByRun(worker.key()), this);
    }

    @Override
    public void graded(long id, List<Double> marks) {
      worker.tell(new WorkerMessage.Graded(id, marks));
    }

    @Override
    public void rejected(String why) {
      actor.execute(() -> setAside.accept(worker, PlainText.line(why, PlainText.REASON)));
    }

    @Override
    public void failed(RuntimeException cause) {
      actor.execute(() -> {
        throw cause;
      });
    }
  }
}
