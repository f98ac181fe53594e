package org.estafette.fault;

import java.util.ArrayList;
import java.util.List;

/**
 * The faults of a plan that are triggered by a version. Each fires once, even if the server resumes
 * from an older state.
 */
public final class VersionTriggers {
  private final List<FaultPlan.AtVersion> waiting;

  public VersionTriggers(FaultPlan plan) {
    this.waiting = new ArrayList<>(plan.versioned());
  }

  public void add(FaultPlan.AtVersion trigger) {
    waiting.add(trigger);
  }

  /** The lowest version that triggers a fault; {@link Long#MAX_VALUE} if there is none. */
  public long next() {
    return waiting.stream().mapToLong(FaultPlan.AtVersion::version).min().orElse(Long.MAX_VALUE);
  }

  /** The faults that begin now that the run has this version, in the order of the plan. */
  public List<Fault> reached(long version) {
    if (waiting.isEmpty()) {
      return List.of();
    }
    List<Fault> begin =
        waiting.stream()
            .filter(t -> t.version() <= version)
            .map(FaultPlan.AtVersion::fault)
            .toList();
    waiting.removeIf(t -> t.version() <= version);
    return begin;
  }
}
