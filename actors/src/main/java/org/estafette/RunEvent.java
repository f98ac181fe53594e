package org.estafette;

import java.util.Optional;
import java.util.function.Predicate;
import org.apiguardian.api.API;
import org.estafette.notice.Texts;
import org.estafette.training.record.Metric;

/**
 * Something that has happened in a {@link TestRun}. docs/testing.md lists the subjects and kinds.
 *
 * @param seconds on the run's clock
 * @param subject a worker such as "worker-1", the kind of a fault such as "kill", or "run"
 * @param kind such as "applied" or "lost" for a worker, "began" or "ended" for a fault, and
 *     "checkpoint" or "member" for the run
 * @param text the details, for people
 */
@API(status = API.Status.STABLE)
public record RunEvent(double seconds, String subject, String kind, String text) {
  static final String APPLIED = "applied";

  /** Matches the events of that subject and kind. */
  public static Predicate<RunEvent> of(String subject, String kind) {
    return new Named(subject + " " + kind, e -> e.subject.equals(subject) && e.kind.equals(kind));
  }

  /** Matches the events whose text contains these words. */
  public static Predicate<RunEvent> saying(String words) {
    return new Named("an event that says \"" + words + '"', e -> e.text.contains(words));
  }

  private record Named(String name, Predicate<RunEvent> matches) implements Predicate<RunEvent> {
    @Override
    public boolean test(RunEvent event) {
      return matches.test(event);
    }
  }

  static String name(Predicate<RunEvent> wanted) {
    return wanted instanceof Named named ? named.name : "an event that the predicate matches";
  }

  /** Empty for a point of the run's curves. */
  static Optional<RunEvent> from(Metric metric) {
    double at = metric.seconds();
    return Optional.ofNullable(
        switch (metric) {
          case Metric.PushRecord p ->
              new RunEvent(
                  at,
                  p.worker(),
                  p.outcome() == Metric.PushStatus.REFUSED ? "refused" : APPLIED,
                  "round " + p.round() + (p.reason() == null ? "" : ": " + p.reason()));
          case Metric.WorkerEvent e -> new RunEvent(at, e.worker(), e.kind().json(), e.reason());
          case Metric.RunEvent e -> new RunEvent(at, "run", e.kind().json(), e.text());
          case Metric.FaultRecord f -> new RunEvent(at, f.kind(), f.phase(), f.reason());
          case Metric.ProgressPoint _ -> null;
        });
  }

  @Override
  public String toString() {
    return Texts.format("%.1f s: %s %s: %s", seconds, subject, kind, text);
  }
}
