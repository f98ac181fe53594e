package org.estafette.actor.worker;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.estafette.actor.protocol.ModelPurpose;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.memory.Lease;
import org.estafette.training.transport.TensorPort;
import org.estafette.training.transport.Traffic;
import org.jspecify.annotations.Nullable;

/**
 * The worker's place in the run, and what depends on it: its speed, its faults, and the address at
 * which its training process or its scorer receives models. Used by the worker's actor.
 */
final class WorkerSlot implements AutoCloseable {
  private final WorkerSetup setup;
  private final TrainingThread thread;
  private final WorkerFaults faults;
  private final Consumer<Update> evaluations = this::forProcess;
  private final AtomicReference<Traffic.Count> traffic = new AtomicReference<>(Traffic.Count.NONE);
  private final Consumer<WorkerMessage> tell;

  /** The validation thread, which the first request starts. */
  private volatile @Nullable ScoringThread scoring;

  private volatile ScoringThread.@Nullable Asked asked;
  private @Nullable PeerId id;
  private int incarnation;
  private int registration;

  /**
   * @param tell sends a message to the worker's actor, from any thread
   */
  WorkerSlot(
      WorkerSetup setup, TrainingThread thread, WorkerFaults faults, Consumer<WorkerMessage> tell) {
    this.tell = tell;
    this.setup = setup;
    this.thread = thread;
    this.faults = faults;
  }

  /** Takes the slot that the run has assigned. The speed depends on it, not on start order. */
  void assign(PeerId assigned, int assignedIncarnation) {
    leave();
    unloadScorer();
    asked = new ScoringThread.Asked(assigned.slot(), assignedIncarnation);
    id = assigned;
    incarnation = assignedIncarnation;
    registration++;
    faults.self(assigned);
    traffic.set(Traffic.Count.NONE);
    setup.port().traffic().register(assigned, traffic);
    thread.speed(setup.config().workers().speed(assigned.slot()));
    if (setup.parts().engine().runsPrograms()) {
      setup.port().register(TensorPort.evaluatorOf(assigned), evaluations);
    }
  }

  /** Null before the worker is registered. */
  @Nullable PeerId id() {
    return id;
  }

  int incarnation() {
    return incarnation;
  }

  /**
   * Counts the actor's registrations. Incarnations do not tell them apart, since each slot counts
   * its own.
   */
  int registration() {
    return registration;
  }

  /** What the worker has sent and received since it last registered. */
  Traffic.Count traffic() {
    return Objects.requireNonNull(traffic.get());
  }

  /**
   * Passes a request of the run on to the node's scorer.
   *
   * @param model to load after the request, taken over; null for none
   */
  void ask(WorkerMessage.ForScorer request, @Nullable Lease model) {
    ScoringThread.Asked as = asked;
    if (id == null || as == null || !setup.facts().validates()) {
      if (model != null) {
        model.close();
      }
      return;
    }
    ScoringThread scorer = scoring;
    if (scorer == null) {
      scorer =
          new ScoringThread(
              "estafette-validation-" + setup.key(),
              setup.parts(),
              answer -> tell.accept(new WorkerMessage.ScorerAnswered(answer)));
      setup.threads().start(scorer);
      scoring = scorer;
    }
    setup.port().register(TensorPort.evaluatorOf(id), evaluations);
    if (model == null) {
      scorer.ask(as, request);
    } else {
      scorer.ask(as, request, model);
    }
  }

  void unloadScorer() {
    ScoringThread scorer = scoring;
    if (scorer != null) {
      scorer.unload();
    }
  }

  /** Receives a model for the training process or the scorer; called on the channel's thread. */
  private void forProcess(Update update) {
    if (!(update instanceof GlobalModel model)) {
      update.discard();
      return;
    }
    long request = model.header().version();
    switch (ModelPurpose.of(model.answers())) {
      case EVALUATE -> thread.evaluate(request, model.parameters());
      case RELEASE -> thread.release(request, model.parameters());
      case FINAL -> thread.finishWith(request, model.parameters());
      case SCORE -> forScorer(request, model.parameters());
    }
  }

  private void forScorer(long request, Lease model) {
    ScoringThread scorer = scoring;
    ScoringThread.Asked as = asked;
    if (scorer == null || as == null) {
      model.close();
    } else {
      scorer.load(as, request, model);
    }
  }

  @Override
  public void close() {
    leave();
    ScoringThread scorer = scoring;
    if (scorer != null) {
      scorer.end();
    }
  }

  private void leave() {
    if (id != null) {
      setup.port().unregister(TensorPort.evaluatorOf(id), evaluations);
      setup.port().traffic().unregister(id, traffic);
    }
  }
}
