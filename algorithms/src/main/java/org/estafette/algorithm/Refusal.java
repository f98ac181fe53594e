package org.estafette.algorithm;

import java.util.Locale;
import org.apiguardian.api.API;

/** Why an update was not applied. Refused updates are counted by reason. */
@API(status = API.Status.STABLE)
public enum Refusal {
  /** An update with the same identity was applied before. */
  DUPLICATE("an update with the same run, sender, incarnation and sequence was applied before"),
  /** It belongs to another run. */
  WRONG_RUN("the update belongs to another run"),
  /** The sender is in a different server epoch or graph epoch. */
  OLD_EPOCH("the sender is in a different server or graph epoch"),
  /** A later incarnation of the same worker has joined. */
  OLD_INCARNATION("a later incarnation of the same worker has joined"),
  /** The server does not know the worker. */
  UNKNOWN_WORKER("the worker has not joined this run"),
  /** The graph of this epoch has no edge from the sender to the receiver. */
  NOT_A_NEIGHBOUR("the sender is not a neighbour in the graph of this epoch"),
  /** It is based on a version that the server never published. */
  UNKNOWN_VERSION("the update is based on a version that this server never published"),
  /** The vector's length or precision is wrong. */
  WRONG_SHAPE("the update's length or precision does not match the model"),
  /** It contains NaN or infinity. */
  NOT_FINITE("the update contains NaN or infinite values"),
  /** Its norm is much larger than usual. */
  NORM_TOO_LARGE("the update's norm is much larger than usual"),
  /** The worker is in quarantine after too many unusable updates. */
  QUARANTINED("the worker is in quarantine after too many unusable updates"),
  /** The worker's local training produced NaN or infinity, so nothing was sent. */
  DIVERGED("the worker's local training produced NaN or infinite values"),
  /** It is staler than the staleness policy allows. */
  TOO_STALE("the update is staler than the staleness policy allows"),
  /** The mailbox is full. */
  BACKLOG("the mailbox is full"),
  /** It arrived after its round had ended. */
  ROUND_OVER("the round that the update belongs to is over"),
  /** The run is over. */
  RUN_OVER("the run is over"),
  /** The mailbox policy threw an exception when it was offered the update. */
  MAILBOX_FAILED("the mailbox policy threw an exception"),
  /** The sender's steps have not moved the parameters at all. */
  ONLY_ZEROS("the update contains only zeros"),
  /** In a run with rewards, the worker has sent invalid answers or claimed wrong rewards. */
  BAD_ANSWERS("the worker's answers or rewards are not valid"),
  /** In a run with rewards, the push is beyond the bound on staleness, and must not come again. */
  EXPIRED("the update was learned from the answers of a model that is too old"),
  /** In a run with rewards, the worker's pushes keep undoing those of others that agree. */
  WRONG_DIRECTION("the worker's updates point against those of the other workers");

  private final String sentence;

  Refusal(String sentence) {
    this.sentence = sentence;
  }

  /** A plain sentence for logs and users. */
  public String sentence() {
    return sentence;
  }

  /**
   * Whether the content is at fault, which never happens with an honest worker: such refusals lead
   * to quarantine. Late, duplicate or misrouted updates do not.
   */
  public boolean badContent() {
    return switch (this) {
      case UNKNOWN_VERSION, WRONG_SHAPE, NOT_FINITE, NORM_TOO_LARGE, ONLY_ZEROS, WRONG_DIRECTION ->
          true;
      default -> false;
    };
  }

  /** Whether it shows that the worker's training has gone wrong. */
  public boolean badTraining() {
    return switch (this) {
      case NOT_FINITE, NORM_TOO_LARGE, ONLY_ZEROS, WRONG_DIRECTION, DIVERGED -> true;
      default -> false;
    };
  }

  /** Name in metrics and JSON: lower case with underscores. */
  public String key() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Whether the worker's codec must drop its accumulated error. That error may have spoiled the
   * push, would collect all rounds in quarantine, or would deliver an expired round later still.
   */
  public boolean dropsError() {
    return badContent() || this == QUARANTINED || this == EXPIRED;
  }
}
