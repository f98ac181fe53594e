package org.estafette.training.record;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The report's table of injected faults. */
final class ReportFaults {
  private static final int MAX_ROWS = 500;

  private ReportFaults() {}

  /** Writes the table; nothing if there were no faults. */
  static void write(Html page, FolderContents run) {
    Map<Long, List<Metric.FaultRecord>> faults = new LinkedHashMap<>();
    run.faults().forEach(f -> faults.computeIfAbsent(f.id(), id -> new ArrayList<>()).add(f));
    if (faults.isEmpty()) {
      return;
    }
    page.raw("<section class='card wide'><h2>Faults</h2><p>Injected on purpose.");
    int omitted = Math.max(0, faults.size() - MAX_ROWS);
    if (omitted > 0) {
      page.text(" The last " + MAX_ROWS + "; earlier ones are omitted.");
    }
    page.raw("</p>");
    page.table(
            List.of("#began", "kind", "what", "#duration", "outcome"),
            faults.values().stream().skip(omitted).map(ReportFaults::row).toList())
        .raw("</section>");
  }

  private static List<String> row(List<Metric.FaultRecord> phases) {
    Metric.FaultRecord first = phases.getFirst();
    Metric.FaultRecord last = phases.getLast();
    boolean over = phases.stream().anyMatch(f -> f.phase().equals("ended"));
    boolean refused = first.phase().equals("not-carried-out");
    return List.of(
        NumberFormats.duration(first.seconds()),
        Html.escape(first.kind()),
        Html.escape(first.reason()),
        over ? NumberFormats.duration(last.seconds() - first.seconds()) : "–",
        phases.size() > 1
            ? Html.escape(last.reason())
            : refused ? "not carried out" : "still active when the run ended");
  }
}
