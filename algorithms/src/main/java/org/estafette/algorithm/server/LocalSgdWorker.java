package org.estafette.algorithm.server;

import java.util.LinkedHashMap;
import java.util.List;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Lease;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * A worker of a global model: pulls the parameters, takes its local steps, pushes Δ, and continues
 * with the server's answer. It serves asynchronous and synchronous runs alike; only the server
 * decides when to answer.
 *
 * <p>If no answer arrives within the timeout, the worker sends the same message again with the same
 * sequence number, so that it is applied at most once. The first answer counts.
 *
 * <p><b>Overlap.</b> If an assignment includes the next round ({@link Assignment#overlapped}), the
 * worker does not wait for the answer to its push. With the base xᵣ of round r, the local
 * parameters yᵣ after H local steps and the sum Sᵣ of these steps' displacements,
 *
 * <pre>
 * Δᵣ = xᵣ − yᵣ = −Sᵣ                pushed
 * y = yᵣ + S                        S: the steps of round r + 1 taken in the meantime
 * y ← y + (xᵣ₊₁ − yᵣ) = xᵣ₊₁ + S     when the answer xᵣ₊₁ arrives, between two steps
 * Δᵣ₊₁ = xᵣ₊₁ − yᵣ₊₁ = −Sᵣ₊₁
 * </pre>
 *
 * so each step is pushed exactly once, in its own round, and the round's base and version are those
 * of the answer. The only difference is that a round's first gradients are computed at yᵣ + S
 * instead of xᵣ₊₁ + S. Streaming DiLoCo (arXiv 2501.18512), which mixes old and new parameters, and
 * eager outer updates (arXiv 2502.12996) do something similar for synchronous rounds. The worker
 * overlaps one round at most: when the overlapped round's steps are done, it waits for the answer.
 * If the answer assigns any other round, or the generation changes, the worker discards the
 * overlapped round ({@link Decision.Wasted}) and starts from the server's parameters.
 */
public final class LocalSgdWorker implements ServerWorker {
  public static final String TIMEOUT = "answer";

  private final long run;
  private final double timeout;
  private final double secondsPerStep;
  private PeerId self = PeerId.SERVER;
  private int incarnation;
  private long generation;
  private long version;
  private long sequence;
  private boolean answered;
  private @Nullable Assignment current;
  private @Nullable PseudoGradient unanswered;
  private boolean waiting;

  /** The round that was started before its assignment arrived; null for none. */
  private @Nullable Assignment overlappedRound;

  /** The round reported as diverged and not answered yet; 0 for none. */
  private long divergedRound;

  private double pushedAt;
  private double headStart;

  /**
   * @param timeout seconds to wait for an answer before asking again; infinite to never repeat a
   *     message
   * @param secondsPerStep expected time for a local step; NaN if unknown
   */
  public LocalSgdWorker(long run, double timeout, double secondsPerStep) {
    Require.argument(timeout > 0, "timeout=%s s (expected > 0)", timeout);
    this.run = run;
    this.timeout = timeout;
    this.secondsPerStep = secondsPerStep;
  }

  @Override
  public void on(Event event, Effects effects) {
    switch (event) {
      case Event.Started e -> {
        self = e.view().self();
        incarnation = e.view().incarnation();
        generation = e.view().generation();
        pull(effects);
      }
      case Event.Received e -> received(e.message(), e.at(), effects);
      case Event.RoundTrained e -> trained(e, effects);
      case Event.RoundDropped e ->
          effects.decided(
              new Decision.Wasted(
                  self, incarnation, e.round(), e.result().steps(), e.result().tokens(), e.why()));
      case Event.TimerFired e -> {
        if (e.timer().equals(TIMEOUT) && waiting) {
          askAgain(effects);
        }
      }
      case Event.PeersChanged e -> {
        if (e.view().generation() > generation) {
          newServer(e.view().generation(), effects);
        }
      }
      case Event.Rejected e -> {}
    }
  }

  @Override
  public WorkerState state() {
    return new WorkerState(
        self.slot(),
        incarnation,
        generation,
        version,
        sequence,
        waiting,
        current,
        List.of(),
        new LinkedHashMap<>());
  }

  @Override
  public void restore(WorkerState state) {
    self = PeerId.worker(state.slot());
    incarnation = state.incarnation();
    generation = state.generation();
    version = state.version();
    sequence = state.sequence();
    waiting = state.waiting();
    current = state.current();
  }

  @Override
  public boolean atRest() {
    // The state does not cover a message kept for repetition or an overlapped round.
    return unanswered == null && divergedRound == 0 && overlappedRound == null;
  }

  @Override
  public void close() {
    dropUnanswered();
  }

  private void received(Message message, double at, Effects effects) {
    if (!(message instanceof GlobalModel model)) {
      if (message instanceof Update update) {
        update.discard();
      }
      return;
    }
    Header h = model.header();
    if (h.run() != run) {
      refuse(model, Refusal.WRONG_RUN, "run=" + h.run() + " (expected " + run + ")", effects);
      return;
    }
    if (h.generation() < generation) {
      String detail = "epoch=" + h.generation() + " (expected >= " + generation + ")";
      refuse(model, Refusal.OLD_EPOCH, detail, effects);
      return;
    }
    if (!waiting || (h.generation() == generation && model.answers() != sequence)) {
      // Repeated and late answers are normal, and the answer to the latest message may still come.
      model.discard();
      return;
    }
    Assignment begun = h.generation() == generation ? overlappedRound : null;
    boolean abandons = overlappedRound != null;
    overlappedRound = null;
    generation = h.generation();
    version = h.version();
    dropUnanswered();
    divergedRound = 0;
    answered = true;
    effects.cancelTimer(TIMEOUT);
    Assignment assignment = model.assignment();
    effects.loadShared(model.parameters());
    model.discard();
    current = assignment;
    // Without an assignment the worker keeps listening: it may get the steps of a lost worker.
    waiting = assignment == null;
    headStart = 0;
    if (begun != null && assignment != null && sameWork(begun, assignment)) {
      headStart = at - pushedAt;
      effects.endOverlap(assignment.round(), assignment.overlapped());
      return;
    }
    if (abandons) {
      effects.giveUp(reason(model.outcome()));
    }
    if (assignment != null) {
      train(assignment, effects);
    } else if (Double.isFinite(timeout)) {
      effects.setTimer(TIMEOUT, timeout); // That later answer may get lost, too.
    }
  }

  private static void refuse(GlobalModel model, Refusal why, String detail, Effects effects) {
    effects.decided(new Decision.Refused(model.header(), why, detail));
    model.discard();
  }

  private static void train(Assignment assignment, Effects effects) {
    TrainOrder overlapped = assignment.overlapped();
    if (overlapped == null) {
      effects.train(assignment.round(), assignment.order());
    } else {
      effects.train(assignment.round(), assignment.order(), overlapped);
    }
  }

  /**
   * The round number is unique within a generation; the other checks guard against a faulty server.
   */
  private static boolean sameWork(Assignment begun, Assignment assigned) {
    return begun.round() == assigned.round()
        && begun.order().steps() == assigned.order().steps()
        && begun.order().shard() == assigned.order().shard()
        && begun.order().shardStep() == assigned.order().shardStep();
  }

  private static String reason(Outcome outcome) {
    return outcome instanceof Outcome.Refused r
        ? "the push before was refused: " + r.reason().key()
        : "the server assigned a different round";
  }

  private void trained(Event.RoundTrained e, Effects effects) {
    Assignment assignment = current;
    if (assignment == null || assignment.round() != e.round()) {
      e.delta().close(); // The round was assigned by a former server.
      return;
    }
    TrainOrder overlapped = assignment.overlapped();
    if (e.overlaps() && overlapped != null) {
      overlappedRound = new Assignment(e.round() + 1, overlapped, assignment.reason(), null, null);
    }
    current = null;
    if (e.result().steps() == 0) {
      e.delta().close();
      pull(effects);
      return;
    }
    if (e.diverged()) {
      diverged(e, effects);
      return;
    }
    RoundReport report = e.report(assignment.order().shard()).withHeadStart(headStart);
    pushedAt = e.at();
    Header header = header(++sequence, e.round());
    if (Double.isFinite(timeout)) {
      Lease copy = e.delta().retain();
      unanswered = new PseudoGradient(header, copy, report);
    }
    ask(new PseudoGradient(header, e.delta(), report), effects);
  }

  private void pull(Effects effects) {
    dropUnanswered();
    divergedRound = 0;
    ask(new Pull(header(++sequence, 0), secondsPerStep), effects);
  }

  /**
   * Reports the round as lost. The next one starts from the server's parameters as always, so
   * nothing of this round remains.
   */
  private void diverged(Event.RoundTrained e, Effects effects) {
    String detail = "round " + e.round() + ": mean loss=" + e.result().meanLoss();
    if (overlappedRound != null) {
      overlappedRound = null;
      effects.giveUp("the previous round produced NaN or infinity");
    }
    e.delta().close();
    dropUnanswered();
    divergedRound = e.round();
    Pull report = new Pull(header(++sequence, e.round()), secondsPerStep, true);
    effects.decided(new Decision.Refused(report.header(), Refusal.DIVERGED, detail));
    ask(report, effects);
  }

  private void ask(Message message, Effects effects) {
    waiting = true;
    answered = false;
    effects.send(PeerId.SERVER, message);
    if (Double.isFinite(timeout)) {
      effects.setTimer(TIMEOUT, timeout);
    }
  }

  private void askAgain(Effects effects) {
    if (answered) {
      pull(effects); // The last answer had no work: this is a new request, not a repetition.
      return;
    }
    PseudoGradient push = unanswered;
    if (push == null) {
      ask(new Pull(header(sequence, divergedRound), secondsPerStep, divergedRound != 0), effects);
      return;
    }
    push.delta().retain();
    ask(push, effects);
  }

  /** Drops the former server's rounds and pulls from the new one. */
  private void newServer(long newGeneration, Effects effects) {
    generation = newGeneration;
    if (overlappedRound != null || (current != null && current.overlapped() != null)) {
      overlappedRound = null;
      effects.giveUp("a server of epoch " + newGeneration + " has taken over");
    }
    current = null;
    pull(effects);
  }

  private void dropUnanswered() {
    if (unanswered != null) {
      unanswered.discard();
      unanswered = null;
    }
  }

  private Header header(long number, long round) {
    return new Header(run, self, incarnation, number, generation, version, round);
  }
}
