package org.estafette.training.record;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.Map;
import org.estafette.training.migration.Retraction;
import org.estafette.training.record.extra.Extras;
import org.estafette.training.record.extra.Output;
import org.estafette.training.record.summary.Exchanges;
import org.estafette.training.record.summary.HeldOutQuestion;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.Staleness;
import org.estafette.training.record.summary.TaskScore;
import org.estafette.training.record.summary.TaskScores;
import org.jspecify.annotations.Nullable;

/**
 * A line of {@code metrics.jsonl}. Times are seconds since the run began; a resumed run continues
 * from the time of its checkpoint. Losses are in nats.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Metric.ProgressPoint.class, name = "progress"),
  @JsonSubTypes.Type(value = Metric.PushRecord.class, name = "push"),
  @JsonSubTypes.Type(value = Metric.WorkerEvent.class, name = "worker"),
  @JsonSubTypes.Type(value = Metric.RunEvent.class, name = "run"),
  @JsonSubTypes.Type(value = Metric.FaultRecord.class, name = "fault")
})
@JsonInclude(JsonInclude.Include.NON_NULL)
public sealed interface Metric {
  /** Seconds since the run began. */
  double seconds();

  /**
   * The progress of the whole run.
   *
   * @param tokens trained on by all workers
   * @param localSteps of all workers
   * @param trainLoss moving average of the training loss
   * @param validationLoss null if it was not measured at this point
   * @param validationAccuracy share of correctly classified validation samples, 0 … 1; null if it
   *     was not measured at this point or the model is not a classifier
   * @param tokensPerSecond recent throughput; 0 while the run stalls
   * @param version updates of the global model
   * @param workers live workers
   * @param pushes all pushes so far
   * @param staleness of all pushes so far
   * @param exchanges of a run without a server; null with a server
   * @param telemetry learning rate, gradient norm, memory and processors; null if unknown
   * @param sample text that the model wrote when it was validated at this point; null if there is
   *     none
   * @param extras the fields of extensions
   * @param question that the sample answers; null if it answers none
   * @param score of a fine-tune's answers, as far as it is known at a validation; otherwise null
   * @param rewards null unless the run learns from rewards, in which case it has no losses
   * @param sourceLosses the validation loss on each of several sources; null if it was not measured
   * @param unpushedTokens of unfinished rounds, which the training loss covers and {@code tokens}
   *     lacks; null if there are none
   * @param validatedTokens of the validated model, if training went on meanwhile; otherwise null
   */
  record ProgressPoint(
      double seconds,
      long tokens,
      long localSteps,
      double trainLoss,
      @Nullable Double validationLoss,
      @Nullable Double validationAccuracy,
      double tokensPerSecond,
      long version,
      int workers,
      Pushes pushes,
      Staleness staleness,
      @Nullable Exchanges exchanges,
      @Nullable Telemetry telemetry,
      @Nullable String sample,
      @JsonAnyGetter @JsonAnySetter Map<String, Object> extras,
      @Nullable HeldOutQuestion question,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TaskScores score,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable RewardProgress rewards,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Map<String, Double> sourceLosses,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long unpushedTokens,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long validatedTokens)
      implements Metric {
    public ProgressPoint {
      extras = Extras.copyOf(extras);
      extras = exchanges == null ? extras : Extras.copyOf(Retraction.withoutServer(extras));
    }

    /** A copy of this point with the validation results and sample of {@code other}. */
    public ProgressPoint validatedAs(ProgressPoint other) {
      return new ProgressPoint(
          seconds,
          tokens,
          localSteps,
          trainLoss,
          other.validationLoss,
          other.validationAccuracy,
          tokensPerSecond,
          version,
          workers,
          pushes,
          staleness,
          exchanges,
          telemetry,
          other.sample,
          Extras.join(
              Extras.join(other.extras, extras), Extras.select(Output.VALIDATION, other.extras)),
          other.question,
          other.score,
          rewards == null ? null : rewards.with(other.heldOut()),
          other.sourceLosses,
          unpushedTokens,
          other.tokensOfValidation() == tokens ? null : (Long) other.tokensOfValidation());
    }

    /** Where the point lies on the curve of the training loss. */
    public long reportedTokens() {
      return unpushedTokens == null ? tokens : tokens + unpushedTokens;
    }

    /** Where it lies on that of the validation. */
    public long tokensOfValidation() {
      return validatedTokens == null ? tokens : validatedTokens;
    }

    /** Whether the model was validated at this point. */
    public boolean hasValidation() {
      return validationLoss != null || heldOut() != null;
    }

    /** The score of a run with rewards; null if it was not measured at this point. */
    public @Nullable TaskScore heldOut() {
      return rewards == null ? null : rewards.heldOut();
    }

    /** The named figures. */
    public Map<String, Double> figures() {
      return telemetry == null ? Map.of() : telemetry.figures();
    }

    /** Answers per second in a run with rewards, and otherwise tokens. */
    public double throughput() {
      return rewards == null
          ? tokensPerSecond
          : tokensPerSecond * rewards.answers() / Math.max(1, tokens);
    }
  }

  /**
   * One round of a worker: pushed to the server or, without a server, averaged with its neighbours.
   * In a long log, one line may stand for several rounds with the same outcome. It then has a
   * {@code sum}, and their total time, steps, tokens and answers, their mean loss and weight, and
   * their highest round and staleness.
   *
   * @param seconds when it was applied or refused
   * @param round number of the worker's round, from 0
   * @param roundSeconds duration of the round, from pull to push
   * @param loss mean training loss of the round
   * @param staleness updates of the model since the worker pulled
   * @param weight factor of the update; 0 if it was refused
   * @param reason why it was merged or refused; null if it was accepted
   * @param mix the composition of the average in a run without a server; null with a server
   * @param batchShare the share of a whole batch that each step had; null for a whole one
   * @param answers of an applied round; null without rewards, or if the line does not count them
   * @param sum null for a single round
   */
  record PushRecord(
      double seconds,
      String worker,
      long round,
      double roundSeconds,
      int steps,
      long tokens,
      double loss,
      long staleness,
      double weight,
      PushStatus outcome,
      @Nullable String reason,
      @Nullable Mix mix,
      @Nullable Double batchShare,
      @Nullable Long answers,
      @Nullable Sum sum)
      implements Metric {

    /** For a run with a server. */
    public PushRecord(
        double seconds,
        String worker,
        long round,
        double roundSeconds,
        int steps,
        long tokens,
        double loss,
        long staleness,
        double weight,
        PushStatus outcome,
        @Nullable String reason) {
      this(
          seconds,
          worker,
          round,
          roundSeconds,
          steps,
          tokens,
          loss,
          staleness,
          weight,
          outcome,
          reason,
          null,
          null,
          null,
          null);
    }

    /** A copy for a run whose loss says nothing about its model. */
    public PushRecord withoutLoss() {
      return copy(Double.NaN, batchShare, answers);
    }

    /** A copy whose steps had that share of a batch each, and so many answers together. */
    public PushRecord withSize(double share, @Nullable Long ofRound) {
      return copy(loss, share == 1 ? null : (Double) share, ofRound);
    }

    private PushRecord copy(double otherLoss, @Nullable Double share, @Nullable Long ofRound) {
      return new PushRecord(
          seconds,
          worker,
          round,
          roundSeconds,
          steps,
          tokens,
          otherLoss,
          staleness,
          weight,
          outcome,
          reason,
          mix,
          share,
          ofRound,
          sum);
    }

    /** The samples of its steps, counted in whole batches. */
    public double batches() {
      return batchShare == null ? steps : steps * batchShare;
    }

    /** The rounds that the line stands for. */
    public long count() {
      return sum == null ? 1 : sum.pushes();
    }

    /** The staleness of these rounds together. */
    public long stalenessSum() {
      return sum == null ? staleness : sum.staleness();
    }

    /** How many of these rounds had each staleness. */
    Map<Long, Long> byStaleness() {
      return sum == null ? Map.of(staleness, 1L) : sum.byStaleness();
    }

    /** The reason in a refusal's text, "reason: detail". */
    public String refusal() {
      String text = reason == null ? "refused" : reason;
      int colon = text.indexOf(':');
      return colon < 0 ? text : text.substring(0, colon);
    }
  }

  /**
   * What a line of several rounds adds.
   *
   * @param pushes their number
   * @param staleness of all of them together
   * @param byStaleness how many had each staleness; of very many values, those close together are
   *     counted under one
   */
  record Sum(long pushes, long staleness, Map<Long, Long> byStaleness) {}

  /**
   * The composition of a worker's average.
   *
   * @param fresh neighbours whose message of this round was used
   * @param held neighbours for which an older message, or none, was used
   * @param mass number of workers in a relayed sum, or the push-sum weight; otherwise 1
   * @param spread root mean squared distance to the neighbours' models; null if there were none
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Mix(int fresh, int held, double mass, @Nullable Double spread) {}

  /**
   * An event of one worker.
   *
   * @param incarnation of the worker; null if unknown
   * @param stepsLost local steps that were lost or discarded; null if there were none
   * @param machine of a worker that comes or goes; null for other events, and in simulations
   */
  record WorkerEvent(
      double seconds,
      String worker,
      Kind kind,
      String reason,
      @Nullable Integer incarnation,
      @Nullable Integer stepsLost,
      @Nullable WorkerMachine machine)
      implements Metric {
    /** Without a machine. */
    public WorkerEvent(
        double seconds,
        String worker,
        Kind kind,
        String reason,
        @Nullable Integer incarnation,
        @Nullable Integer stepsLost) {
      this(seconds, worker, kind, reason, incarnation, stepsLost, null);
    }

    /** An event without further details. */
    public WorkerEvent(double seconds, String worker, Kind kind, String reason) {
      this(seconds, worker, kind, reason, null, null);
    }

    /** A copy that names the worker's machine. */
    public WorkerEvent on(@Nullable WorkerMachine where) {
      return new WorkerEvent(seconds, worker, kind, reason, incarnation, stepsLost, where);
    }
  }

  /** An event of the whole run, or a command to it. The text has the details and the reason. */
  record RunEvent(double seconds, RunKind kind, String text) implements Metric {

    /** Its kind and its text, unless that begins with the kind, as "paused by ada" does. */
    public String inWords() {
      return text.startsWith(kind.json() + " by ") ? text : kind.json() + ": " + text;
    }
  }

  /**
   * A phase of an injected fault: its beginning, an effect or its end.
   *
   * @param id number of the fault in the run, from 1
   * @param kind its name in fault plans
   * @param worker its first target, "server" or a worker; null if it has none
   * @param phase "began", "effect", "ended" or "not-carried-out"
   * @param reason what the fault does or did, as text
   * @param met how many messages, rounds or writes it has affected
   */
  record FaultRecord(
      double seconds,
      long id,
      String kind,
      @Nullable String worker,
      String phase,
      String reason,
      long met)
      implements Metric {}

  enum RunKind {
    PAUSED,
    RESUMED,
    CHECKPOINT,
    CHECKPOINT_FAILED,
    CHANGED,
    /** The run is stopping and accepts no more updates. */
    STOPPING,
    /** A node joined, left or became unreachable, or a server took over. */
    MEMBER,
    /** Any other event. */
    NOTE;

    /** Its name in JSON. */
    @JsonValue
    public String json() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  enum PushStatus {
    /** Applied on its own. */
    ACCEPTED,
    /** Applied together with others. */
    MERGED,
    /** Not applied. */
    REFUSED;

    /** Its name in JSON. */
    @JsonValue
    public String json() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  enum Kind {
    JOINED,
    /** The worker left gracefully. */
    LEFT,
    /** The worker was killed or disconnected. */
    LOST,
    /** The worker was restarted after being lost. */
    RESTARTED,
    /** The worker was quarantined: all its pushes are refused. */
    QUARANTINED,
    RELEASED,
    /** The worker was marked as an outlier; its pushes are still applied. */
    OUTLIER,
    /** The worker is no longer an outlier. */
    ORDINARY,
    /** Any other event. */
    NOTE;

    /** Its name in JSON. */
    @JsonValue
    public String json() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
