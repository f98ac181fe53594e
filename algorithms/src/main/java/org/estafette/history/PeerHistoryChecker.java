package org.estafette.history;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks the history of a run without a server against the guarantees. It compares no clocks: all
 * that was sent is looked up first, and then each worker's events are followed in their own order.
 */
public final class PeerHistoryChecker {
  private PeerHistoryChecker() {}

  /**
   * What one process has recorded.
   *
   * @param run the run's number, which each resume changes
   * @param closed whether the record has its end; otherwise its last events may be missing
   * @param simulated whether the process was the whole run, and saw every loss
   */
  public record Part(long run, List<PeerEvent> events, boolean closed, boolean simulated) {}

  /**
   * What became of the messages, of which a duplicate has an outcome of its own.
   *
   * @param sent different messages
   * @param heard read but not averaged, such as the parameters for a worker that joins
   * @param lost on their way, or with their receiver
   * @param inFlight with an unknown outcome
   * @param inferred received without a record of their sender
   */
  public record Messages(
      int sent,
      int averaged,
      int superseded,
      int heard,
      int refused,
      int lost,
      int inFlight,
      int inferred) {}

  /**
   * What became of the workers' rounds.
   *
   * @param counted including those that were undone later
   * @param withdrawn because only dead workers had them
   * @param returns how often the run went on from an earlier mean, which undid the rounds since
   * @param steps that are in the model
   */
  public record Rounds(int counted, int withdrawn, int returns, HistoryChecker.StepCount steps) {}

  /**
   * What a history holds.
   *
   * @param graphs the number of generations in which workers took part
   */
  public record Counts(Messages messages, Rounds rounds, int graphs) {}

  /** Checks the parts of a history, which may come in any order. */
  public static Counts check(List<Part> parts, Findings findings) {
    DeliveryCheck deliveries = new DeliveryCheck(findings);
    int graphs = 0;
    for (List<Part> run :
        parts.stream()
            .collect(Collectors.groupingBy(Part::run, TreeMap::new, Collectors.toList()))
            .values()) {
      GenerationCheck generations = new GenerationCheck(findings, run);
      deliveries.check(run, generations);
      graphs += generations.graphs();
    }
    return new Counts(deliveries.messages(), SampleCheck.check(parts, findings), graphs);
  }
}
