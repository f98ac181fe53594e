package org.estafette.algorithm.guard;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The saved statistics of a guard.
 *
 * @param norms of accepted pushes, oldest first
 * @param refusedInARow pushes refused for their norm since one was accepted
 * @param suspects workers with recent bad pushes or in quarantine
 * @param outliers workers that are marked
 */
public record GuardState(
    List<Norm> norms, int refusedInARow, List<Suspect> suspects, List<Outlier> outliers) {
  public static final GuardState NONE = new GuardState(List.of(), 0, List.of(), List.of());

  public GuardState {
    outliers = List.copyOf(outliers);
    norms = List.copyOf(norms);
    suspects = List.copyOf(suspects);
  }

  /** An accepted push's norm and local steps. */
  public record Norm(double norm, int steps) {}

  /**
   * A worker with recent bad pushes or in quarantine.
   *
   * @param newest a bit per recent push, the newest lowest: 1 for bad content
   * @param quarantined whether it is in quarantine
   * @param good consecutive good pushes in quarantine
   */
  public record Suspect(int slot, long newest, boolean quarantined, int good) {}

  /**
   * A worker that is marked as an outlier.
   *
   * @param against whether its pushes oppose the others'
   * @param tooLong whether its pushes' norms are far from the others'
   */
  public record Outlier(int slot, boolean against, boolean tooLong) {}

  /** Captures the guard's state; {@code outliers} is null if their detection is off. */
  public static GuardState of(
      NormHistory history, Map<Integer, Standing> workers, @Nullable Outliers outliers) {
    List<Suspect> suspects = new ArrayList<>();
    workers.forEach((slot, status) -> {
      if (!status.clean()) {
        suspects.add(status.state(slot));
      }
    });
    return new GuardState(
        history.norms(),
        history.inARow(),
        suspects,
        outliers == null ? List.of() : outliers.state());
  }
}
