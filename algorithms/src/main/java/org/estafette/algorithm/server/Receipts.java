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

  /** Names the last push that was applied; its sequence number is 0 before the first. */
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

  /** Begins to count the messages of another incarnation. */
  void restart(int next) {
    incarnation = next;
    lastSequence = 0;
  }

  /** Whether the message is later than all that were seen. */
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

  /** Whether a push of the worker has been applied. */
  boolean hasContributed() {
    return applied != 0;
  }

  /** Tells a worker that pulls which of its pushes are in the parameters. */
  Outcome.Welcome welcome() {
    return new Outcome.Welcome(appliedIncarnation, applied);
  }

  /**
   * The outcome to send for a refused push. Workers take a duplicate as applied, so if the original
   * was refused, the original refusal is repeated; and a copy that was refused for another reason,
   * such as a full mailbox, is a duplicate if the original was applied. A push to a former server
   * may be part of this server's initial state, so the worker gets a welcome that names its last
   * applied push.
   *
   * @param generation of this server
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
