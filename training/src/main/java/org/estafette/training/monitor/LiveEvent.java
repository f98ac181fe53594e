package org.estafette.training.monitor;

import org.estafette.training.record.Metric;

/** One line of {@code metrics.jsonl}. Ids count from 1, so a reader can resume after its last. */
public record LiveEvent(long id, Metric metric) {}
