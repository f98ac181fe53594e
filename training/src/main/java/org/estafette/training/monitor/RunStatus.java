package org.estafette.training.monitor;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;
import org.estafette.training.record.RewardProgress;
import org.estafette.training.record.Telemetry;
import org.estafette.training.record.extra.Extras;
import org.estafette.training.record.extra.Output;
import org.estafette.training.record.summary.AnswerShares;
import org.estafette.training.record.summary.Exchanges;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.Staleness;
import org.jspecify.annotations.Nullable;

/**
 * The status of a run. In JSON, the fields of its groups are its own.
 *
 * @param reason for that state, as text: who paused it, what it waits for
 * @param version updates of the global model
 * @param gain G = K·w·lr/(1−β) of the outer step
 * @param pushes by outcome
 * @param staleness of all pushes so far
 * @param exchanges of a run without a server; null with a server
 * @param checkpoint the newest; null before the first
 * @param warnings that need attention, such as a failed checkpoint, refused pushes or an overdue
 *     worker; empty if there are none
 * @param telemetry learning rate, gradient norm, memory and processors; null if unknown
 * @param folder of the run, an absolute path; null if it has none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RunStatus(
    @JsonUnwrapped Identity identity,
    RunState state,
    String reason,
    @JsonUnwrapped Progress progress,
    @JsonUnwrapped Scores scores,
    long version,
    @JsonUnwrapped Crew crew,
    double gain,
    Pushes pushes,
    Staleness staleness,
    @Nullable Exchanges exchanges,
    @Nullable CheckpointStatus checkpoint,
    List<String> warnings,
    @Nullable Telemetry telemetry,
    @Nullable String folder,
    @JsonUnwrapped Added added) {
  /** The fields of extensions. */
  public Map<String, Object> extras() {
    return added.fields();
  }

  /** What extensions add. */
  public record Added(@JsonAnyGetter @JsonAnySetter Map<String, Object> fields) {
    /**
     * Keeps the declared fields, since a reader of JSON offers it those of the other groups too.
     */
    public Added {
      fields = Extras.copyOf(Extras.select(Output.STATUS, fields));
    }
  }

  /**
   * Which run it is.
   *
   * @param run number of the run, in hexadecimal
   * @param name name of its folder
   * @param release version of Estafette
   * @param strategy a short name such as "async delayed-nesterov dylu"
   */
  public record Identity(String run, String name, String release, String strategy) {}

  /**
   * How far it has come.
   *
   * @param seconds since the run began, including the resumed part
   * @param tokens trained on by all workers
   * @param budgetTokens length of the run
   * @param etaSeconds until the final model is validated, as {@link Forecast} has it; null if
   *     unknown
   * @param tokensPerSecond recent throughput; 0 in a pause or a stall, and the run's mean once it
   *     ends
   * @param localSteps of all workers
   * @param trainingSeconds since the first round was assigned, as in the summary
   * @param unpushedTokens of unfinished rounds, which {@code tokens} lacks
   * @param stalled whether a run that trains makes no progress; the reason says what it waits for
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Progress(
      double seconds,
      long tokens,
      long budgetTokens,
      @Nullable Double etaSeconds,
      double tokensPerSecond,
      long localSteps,
      double trainingSeconds,
      long unpushedTokens,
      boolean stalled) {}

  /**
   * How good its model is.
   *
   * @param trainLoss moving average of the training loss, nats; null before the first round
   * @param validationLoss newest; null before the first
   * @param validationAccuracy newest, 0 … 1; null if the model is not a classifier
   * @param rewards with the newest score; null unless the run learns from rewards
   * @param answerShares of the machines; null without rewards
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Scores(
      @Nullable Double trainLoss,
      @Nullable Double validationLoss,
      @Nullable Double validationAccuracy,
      @Nullable RewardProgress rewards,
      @Nullable AnswerShares answerShares) {}

  /**
   * Who trains.
   *
   * @param workers live workers
   * @param workersExpected configured number of workers
   */
  public record Crew(int workers, int workersExpected, int restarts) {}

  /**
   * The newest checkpoint.
   *
   * @param version of the model in it
   * @param seconds when it was written
   */
  public record CheckpointStatus(String path, long version, double seconds) {}
}
