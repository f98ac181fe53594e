package org.estafette.training.monitor;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;
import org.estafette.training.record.WorkerMachine;
import org.estafette.training.record.summary.Staleness;
import org.estafette.training.record.summary.WorkerLink;
import org.jspecify.annotations.Nullable;

/**
 * Statistics of a worker: its work, its pushes' outcomes and its restarts. In JSON, the fields of
 * its groups are its own.
 *
 * @param worker its slot, "worker-3"
 * @param key identifies the worker across restarts: a replacement keeps the key
 * @param node address of its node, {@code host:port}
 * @param live whether it takes part now
 * @param incarnation counts the workers in that slot, from 1
 * @param loss mean training loss of its newest round, nats; null before its first
 * @param lastSeconds when its newest push was applied or refused; null before its first
 * @param restarts one entry for each earlier incarnation
 * @param machine on which it runs or last ran; null if unknown
 * @param link its round trip, bytes and codec; null if it has not reported them
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record WorkerStatus(
    String worker,
    String key,
    String node,
    boolean live,
    int incarnation,
    @JsonUnwrapped Work work,
    @JsonUnwrapped Outcomes outcomes,
    @Nullable Double loss,
    @Nullable Double lastSeconds,
    List<Restart> restarts,
    @JsonUnwrapped Standing standing,
    @Nullable WorkerMachine machine,
    @Nullable WorkerLink link) {
  /**
   * What it has trained.
   *
   * @param stepsPerSecond whole batches per second in its recent rounds; null before its first
   * @param rounds completed
   * @param localSteps of those rounds
   * @param tokens of those rounds
   * @param answers of those rounds; null without rewards
   * @param batches their samples, counted in whole batches; null if every step had a whole one
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Work(
      @Nullable Double stepsPerSecond,
      long rounds,
      long localSteps,
      long tokens,
      @Nullable Long answers,
      @Nullable Double batches) {

    /** Its recent speed, with batches of its mean size; 0 before its first round. */
    public double tokensPerSecond() {
      double whole = batches == null ? (double) localSteps : batches;
      return stepsPerSecond == null || whole == 0 ? 0 : stepsPerSecond * tokens / whole;
    }
  }

  /**
   * What became of its pushes.
   *
   * @param accepted pushes applied one by one; without a server, rounds that were averaged
   * @param merged pushes applied together with others
   * @param refused pushes not applied, by reason
   * @param contribution its share in the model: Σ weight·steps of its applied pushes over that of
   *     all workers, 0 … 1
   */
  public record Outcomes(
      long accepted,
      long merged,
      Map<String, Long> refused,
      Staleness staleness,
      double contribution) {}

  /**
   * Whether the server trusts it.
   *
   * @param quarantined whether its pushes are refused, whatever they contain
   * @param outlier how its pushes deviate from the others', as text; null if they do not
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Standing(boolean quarantined, @Nullable String outlier) {}

  /**
   * The loss of an incarnation and the restart that followed.
   *
   * @param seconds when the end was noticed
   * @param incarnation that ended
   * @param cause of the end, as text
   * @param stepsLost local steps that were lost with it
   * @param secondsLost until the first push of the next incarnation was applied; null before that
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Restart(
      double seconds,
      int incarnation,
      String cause,
      long stepsLost,
      @Nullable Double secondsLost) {}
}
