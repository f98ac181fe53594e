package org.estafette.training.record.summary;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What each machine has contributed to a run with rewards, since its start or its last resume.
 *
 * <p>Workers with the same host name are one machine, and in a simulation each worker is one. A
 * machine {@code trains}, {@code waits} because it is too slow, is {@code quarantined}, has {@code
 * left}, or has {@code failed} to start a worker. Answers are dropped by the reason for their
 * refusal. A round is {@code lost} if its worker went away, and then counts in full; it is {@code
 * abandoned} if the worker gave it up.
 *
 * <p>The relative rate does not say how much sooner a score is reached, since stale answers may
 * teach less. It is too high if the others slow the first machine down, for example through a slow
 * reward function.
 *
 * @param machines the one with the most answers first
 * @param relativeRate the run's applied answers per second, divided by those of the first machine
 *     while it computed; null unless there are several machines and some answers
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AnswerShares(List<Machine> machines, @Nullable Double relativeRate) {
  /**
   * The workers of one host, or one simulated worker.
   *
   * @param role "trains", "waits", "quarantined", "left" or "failed"
   * @param reason why it does not train; empty if it does, or if that is unknown
   * @param answers in its applied pushes
   * @param share of all applied answers, 0 … 1
   * @param staleness of those pushes
   * @param dropped the answers of its other rounds, by the reason for their refusal, or as "lost"
   *     with a worker or "abandoned" by it
   */
  public record Machine(
      String name,
      String role,
      String reason,
      long answers,
      double share,
      Staleness staleness,
      Map<String, Long> dropped) {}
}
