package org.estafette.training.record.summary;

import org.apiguardian.api.API;

/**
 * Training in rounds that were later discarded.
 *
 * @param steps local steps
 * @param tokens tokens
 */
@API(status = API.Status.STABLE)
public record DiscardedWork(long steps, long tokens) {}
