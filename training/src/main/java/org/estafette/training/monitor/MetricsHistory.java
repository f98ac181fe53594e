package org.estafette.training.monitor;

import java.util.List;
import org.estafette.training.record.Metric;

/**
 * A run's history, bounded in size, for a page that is opened mid-run.
 *
 * @param next id of the next live event; events from that one on continue this history
 * @param progress progress lines, thinned out to the requested number
 * @param pushes the newest pushes, oldest first
 * @param events the newest events of workers, of the run and of faults, oldest first
 */
public record MetricsHistory(
    long next,
    List<Metric.ProgressPoint> progress,
    List<Metric.PushRecord> pushes,
    List<Metric> events) {}
