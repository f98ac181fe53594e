package org.estafette.algorithm.server;

import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * Which of a worker's messages a server has seen, and what became of them, so that a push counts
 * once and its copies get the same answer.
 */
final class Receipts {
  private int incarnation;
  private long lastSequence;

  /** The sequence number of the last applied push; 0 before the first. */
  private long applied;

  private int appliedIncarnation;

  /** The last push that was refused for a reason other than being a duplicate. */
  private @Nullable RefusedPush refused;

  int incarnation() {
    return incarnation;
  }

  long lastSequence() {
    return lastSequence;
  }

  long applied() {
    return applied;
  }

  int appliedIncarnation() {
    return appliedIncarnation;
  }

  void restart(int next) {
    incarnation = next;
    lastSequence = 0;
  }

  boolean isNew(Header message) {
    return message.sequence() > lastSequence;
  }

  void recordSeen(Header message) {
    lastSequence = Math.max(lastSequence, message.sequence());
  }

  void recordApplied(Header push) {
    applied = push.sequence();
    appliedIncarnation = push.incarnation();
  }

  boolean hasContributed() {
    return applied != 0;
  }

  /** The outcome for a pull, which tells the worker its last push that is in the model. */
  Outcome.Welcome welcome() {
    return new Outcome.Welcome(appliedIncarnation, applied);
  }

  /**
   * The outcome to send for a refused push. Workers take "duplicate" to mean that the push was
   * applied. So a copy of a refused push gets the original refusal, and a copy of an applied push
   * is always a duplicate, even if a full mailbox refused it. A push to a former server may be in
   * this server's initial state, so it gets a welcome that names the last applied push.
   *
   * @param generation this server's
   */
  Outcome outcomeOfRefusal(Header h, Outcome.Refused why, long generation) {
    if (h.generation() != generation) {
      return welcome();
    }
    if (why.reason() != Refusal.DUPLICATE) {
      if (h.incarnation() == appliedIncarnation && h.sequence() == applied) {
        return new Outcome.Refused(Refusal.DUPLICATE, "sequence=" + h.sequence());
      }
      refused = new RefusedPush(h, why);
    }
    Outcome.Refused before = refusal(h.incarnation(), h.sequence());
    return before == null ? why : before;
  }

  /** The outcome of the last message, for a worker that had to wait for work. */
  Outcome lastOutcome() {
    Outcome.Refused before = refusal(incarnation, lastSequence);
    return before == null ? welcome() : before;
  }

  private Outcome.@Nullable Refused refusal(int incarnation, long sequence) {
    return refused != null
            && refused.header().incarnation() == incarnation
            && refused.header().sequence() == sequence
        ? refused.why()
        : null;
  }

  void restore(WorkerRecord saved) {
    incarnation = saved.incarnation();
    lastSequence = saved.lastSequence();
    applied = saved.applied();
    appliedIncarnation = saved.appliedIncarnation();
  }
}
