package org.estafette;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.estafette.training.history.CombinedHistory;
import org.estafette.training.monitor.FaultStatus;
import org.estafette.training.record.Metric;
import org.jspecify.annotations.Nullable;

/**
 * All that has happened in a {@link TestRun}. The lists are in the order of time.
 *
 * @param result with the run's summary
 * @param violations of the guarantees that {@code estafette history check} checks, and vectors that
 *     a run in this JVM has not released; empty if all is well
 * @param pushes as the run has judged them; without a server, the workers' rounds, and the messages
 *     that they have refused
 * @param messages what the checker has counted
 */
@API(status = API.Status.STABLE)
public record RunHistory(
    TrainingResult result,
    List<String> violations,
    List<RunEvent> events,
    List<Fault> faults,
    List<Push> pushes,
    Messages messages) {

  /**
   * A fault and its effects.
   *
   * @param kind its name in plans
   * @param target the first that it names; null if it names none
   * @param carriedOut false if it was impossible in this run
   * @param began in seconds of the run
   * @param ended null if it never did, as with a worker that is killed for good
   * @param effects how many messages, rounds or writes it has struck
   * @param text what it does, or why it was not carried out
   * @param outcome the last report on it
   */
  public record Fault(
      String kind,
      @Nullable String target,
      boolean carriedOut,
      double began,
      @Nullable Double ended,
      long effects,
      String text,
      String outcome) {}

  /**
   * One round of a worker. After about 50,000 of them, one of a run on processes may stand for
   * several, as a line of {@code metrics.jsonl} does.
   *
   * @param refusal why it was not applied; empty if it was
   * @param loss its mean training loss, in nats
   * @param staleness updates of the model since the round began
   */
  public record Push(
      double seconds,
      String worker,
      String refusal,
      int steps,
      long tokens,
      double loss,
      long staleness) {
    /** Whether it went into the model. */
    public boolean applied() {
      return refusal.isEmpty();
    }
  }

  /**
   * What became of the pushes to the server or, without one, of the messages between workers.
   *
   * @param sent different ones; the other counts include repeated and duplicated copies
   * @param applied including those that a failover has undone
   * @param inFlight whose outcome was open when their run or their server ended
   * @param servers that have accepted pushes, one after the other
   */
  public record Messages(int sent, int applied, int refused, int lost, int inFlight, int servers) {}

  /** The events that match. */
  public List<RunEvent> events(Predicate<RunEvent> wanted) {
    return events.stream().filter(wanted).toList();
  }

  static RunHistory of(
      TrainingResult result,
      List<Metric> metrics,
      CombinedHistory.Verdict verdict,
      List<String> leaks) {
    Map<Long, FaultStatus> faults = new TreeMap<>();
    List<Push> pushes = new ArrayList<>();
    for (Metric metric : metrics) {
      if (metric instanceof Metric.FaultRecord f) {
        faults.put(f.id(), FaultStatus.of(faults.get(f.id()), f));
      } else if (metric instanceof Metric.PushRecord p) {
        String refusal =
            p.outcome() == Metric.PushStatus.REFUSED
                ? Objects.requireNonNullElse(p.reason(), "refused")
                : "";
        pushes.add(
            new Push(
                p.seconds(), p.worker(), refusal, p.steps(), p.tokens(), p.loss(), p.staleness()));
      }
    }
    return new RunHistory(
        result,
        Stream.concat(
                verdict.violations().stream().map(v -> v.guarantee() + " " + v.detail()),
                leaks.stream())
            .toList(),
        metrics.stream().flatMap(m -> RunEvent.from(m).stream()).toList(),
        faults.values().stream().map(RunHistory::fault).toList(),
        List.copyOf(pushes),
        new Messages(
            verdict.pushes(),
            verdict.applied(),
            verdict.refused(),
            verdict.lost(),
            verdict.inFlight(),
            verdict.servers()));
  }

  private static Fault fault(FaultStatus f) {
    return new Fault(
        f.kind(),
        f.worker(),
        !f.phase().equals("not-carried-out"),
        f.began(),
        f.ended(),
        f.met(),
        f.text(),
        f.detail());
  }
}
