package org.estafette.training.monitor;

import org.estafette.training.record.Metric;

/**
 * One line of {@code metrics.jsonl}.
 *
 * @param id counts from 1; a reader that lost its connection continues after the last one it saw
 */
public record LiveEvent(long id, Metric metric) {}
