package org.estafette.algorithm;

import java.util.List;

/** A decision of a participant, with its reason. */
public sealed interface Decision {
  /**
   * A push was applied.
   *
   * @param report the worker's report on the round
   * @param staleness τ
   * @param weight factor applied to the push
   * @param version the server's version afterwards
   * @param merged whether it was applied in one pass with others
   */
  record Applied(
      Header header,
      RoundReport report,
      long staleness,
      double weight,
      long version,
      boolean merged)
      implements Decision {}

  /** A push or a model was refused. */
  record Refused(Header header, Refusal reason, String detail) implements Decision {}

  /** A worker was assigned a round. */
  record Assigned(PeerId worker, Assignment assignment, long version) implements Decision {}

  /** A worker joined, or rejoined with a higher incarnation. */
  record Joined(PeerId worker, int incarnation) implements Decision {}

  /** A worker left; {@code stepsLost} is the number of local steps in the round it was assigned. */
  record Left(PeerId worker, int incarnation, int stepsLost) implements Decision {}

  /**
   * A worker was quarantined: its pushes are refused from now on.
   *
   * @param refusals number of unusable pushes among its most recent ones
   * @param reason why the last one was refused
   * @param detail what was seen and what was expected
   */
  record Quarantined(PeerId worker, int refusals, Refusal reason, String detail)
      implements Decision {}

  /**
   * A worker was released from quarantine and counts towards training again.
   *
   * @param goodPushes number of consecutive good pushes that ended it; 0 if an operator released it
   * @param by the operator who released it; empty if its pushes ended the quarantine
   */
  record Released(PeerId worker, int goodPushes, String by) implements Decision {}

  /**
   * A worker was marked as an outlier because its pushes differ from the others', the reason
   * changed, or the mark was removed. The pushes are applied either way.
   *
   * @param marked whether it is marked now
   * @param reason what was seen and what was expected
   */
  record Outlier(PeerId worker, boolean marked, String reason) implements Decision {}

  /**
   * A worker discarded a round that it had started before its previous push was answered.
   *
   * @param round the discarded round
   */
  record Wasted(PeerId worker, int incarnation, long round, int steps, long tokens, String reason)
      implements Decision {}

  /**
   * Counted steps are taken out of the count and assigned again, because a part of their update
   * will never reach the model. They are the steps of the worker's latest accepted pushes.
   *
   * @param first the sequence number of the first of these pushes
   * @param last the sequence number of the last one, which a synchronous round may apply only
   *     afterwards
   * @param batches the samples of the steps, counted in whole batches
   */
  record Withdrawn(
      PeerId worker, int incarnation, long first, long last, int steps, long tokens, double batches)
      implements Decision {}

  /** The mailbox reports a figure of its method. */
  record Figure(String name, double value) implements Decision {}

  /** A synchronous round ended with {@code participants} pushes. */
  record RoundClosed(long round, int participants, long version) implements Decision {}

  /**
   * A worker without a server finished a round: local steps, exchange and average.
   *
   * @param report of its local steps
   * @param round number of the round, from 1
   * @param fresh neighbours whose message of this round was used
   * @param held neighbours for which an older message, or none, was used
   * @param mass weight of the average: in RelaySum, the number of workers whose models are in it
   * @param spread root mean square distance to the neighbours' models received; NaN if none was
   * @param share the share of a batch that each step had; only the run's coordinator fills it in
   */
  record Mixed(
      PeerId worker,
      RoundReport report,
      long round,
      int fresh,
      int held,
      double mass,
      double spread,
      double share)
      implements Decision {

    public Mixed withShare(double ofBatch) {
      return new Mixed(worker, report, round, fresh, held, mass, spread, ofBatch);
    }
  }

  /**
   * A worker's neighbours changed: {@code neighbours} are those in the graph of {@code generation}.
   */
  record Rewired(PeerId worker, long generation, List<PeerId> neighbours) implements Decision {
    public Rewired {
      neighbours = List.copyOf(neighbours);
    }
  }

  /** The budget is used up and the last push has been applied. */
  record Finished(long version, long localSteps, long tokens) implements Decision {}
}
