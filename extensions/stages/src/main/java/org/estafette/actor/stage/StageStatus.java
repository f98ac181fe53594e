package org.estafette.actor.stage;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import org.estafette.training.record.extra.Extras;
import org.jspecify.annotations.Nullable;

/**
 * One stage of a chain.
 *
 * @param chain the key of the chain's worker
 * @param stage its place in the chain, from 0
 * @param host the name of its machine
 * @param firstLayer from 0
 * @param lastLayer included
 * @param memoryBytes that it is estimated to need
 * @param recompute whether it computes activations again for the gradient
 * @param activations the format in which it sends them on; null for the last stage
 * @param busy the share of its recent time in which it computed, 0 … 1; null before it has trained
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record StageStatus(
    String chain,
    int stage,
    String host,
    int firstLayer,
    int lastLayer,
    long memoryBytes,
    boolean recompute,
    @Nullable String activations,
    @Nullable Double busy) {
  public static final String FIELD = "stages";

  public static List<StageStatus> in(Map<String, Object> extras) {
    return Extras.get(extras, FIELD, StageStatus[].class).map(List::of).orElse(List.of());
  }
}
