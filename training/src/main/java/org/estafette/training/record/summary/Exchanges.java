package org.estafette.training.record.summary;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * Statistics of the exchanges in a run without a server.
 *
 * @param fresh neighbours' messages that were used in their own round
 * @param held times that an older message, or none, was used instead
 * @param superseded messages that mailboxes replaced by newer ones of the same neighbour
 * @param generation of the graph; increases with each change of the live workers
 * @param repairs times that the graph was repaired after a worker was lost
 * @param consensus Ξ = √((1/n) Σ ‖x̄ − x_i‖²), as last measured; null before that
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Exchanges(
    long fresh,
    long held,
    long superseded,
    @JsonProperty("epoch") long generation,
    int repairs,
    @Nullable Double consensus) {}
