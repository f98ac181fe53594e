package org.estafette.training.record;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The machine of a worker, as the worker describes it. A stored record may have only the host.
 *
 * @param host its name, or else its address
 * @param hardware for example "8 cores, 32 GB"; null if unknown
 * @param route how its tensors travel, for example "TLS"; null if unknown
 * @param ownData whether it trains on data of its own, and not on the run's; null if unknown
 * @param local whether the coordinator has started the worker itself
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record WorkerMachine(
    String host,
    @Nullable String hardware,
    @Nullable String route,
    @Nullable Boolean ownData,
    boolean local) {
  /** Whose data it trains on, for a table. */
  public String data() {
    return ownData == null ? "–" : ownData ? "own" : "the run's";
  }
}
