package org.estafette.actor.region;

import java.util.ArrayList;
import java.util.List;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.training.monitor.DecisionMetrics;
import org.estafette.training.record.Metric;
import org.jspecify.annotations.Nullable;

/**
 * Collects what a region's server decides about its workers, for the run's status and metrics. The
 * rounds of a small model take milliseconds, so several share a message on the slow link.
 */
final class RegionReports {
  /** A report is full at this many entries, which fit comfortably into one control message. */
  private static final int FULL = 200;

  private final PeerId region;
  private final int incarnation;
  private final List<RegionReport.Push> pushes = new ArrayList<>();
  private final List<RegionReport.Note> notes = new ArrayList<>();

  /** What the region has not pushed yet. */
  private ServerMessage.OpenRound open = new ServerMessage.OpenRound(1, 0, 0, Double.NaN, 0);

  RegionReports(PeerId region, int incarnation) {
    this.region = region;
    this.incarnation = incarnation;
  }

  void add(Decision decision) {
    switch (decision) {
      case Decision.Applied a -> {
        Header h = a.header();
        RoundReport r = a.report();
        pushes.add(
            new RegionReport.Push(
                h.sender().slot(),
                h.round(),
                r.steps(),
                r.tokens(),
                r.seconds(),
                r.meanLoss(),
                a.staleness(),
                a.weight(),
                null,
                ""));
        open =
            new ServerMessage.OpenRound(
                open.round(),
                open.steps() + r.steps(),
                open.tokens() + r.tokens(),
                r.meanLoss(),
                0);
      }
      case Decision.Refused r ->
          pushes.add(
              new RegionReport.Push(
                  r.header().sender().slot(),
                  r.header().round(),
                  0,
                  0,
                  0,
                  Double.NaN,
                  0,
                  0,
                  r.reason(),
                  r.detail()));
      case Decision.Quarantined q -> note(q.worker(), DecisionMetrics.of(0, q));
      case Decision.Released r -> note(r.worker(), DecisionMetrics.of(0, r));
      case Decision.Outlier o -> note(o.worker(), DecisionMetrics.of(0, o));
      default -> {}
    }
  }

  private void note(PeerId worker, Metric.WorkerEvent event) {
    notes.add(new RegionReport.Note(worker.slot(), event.kind(), event.reason()));
  }

  /** The region has pushed that round, for the first time or again. */
  void pushed(long round) {
    if (round >= open.round()) {
      open = new ServerMessage.OpenRound(round + 1, 0, 0, Double.NaN, 0);
    }
  }

  boolean full() {
    return pushes.size() + notes.size() >= FULL;
  }

  /** Everything that has happened since the last report; null if there is nothing. */
  @Nullable RegionReport take() {
    if (pushes.isEmpty() && notes.isEmpty()) {
      return null;
    }
    var report =
        new RegionReport(region.slot(), incarnation, List.copyOf(pushes), List.copyOf(notes), open);
    pushes.clear();
    notes.clear();
    return report;
  }
}
