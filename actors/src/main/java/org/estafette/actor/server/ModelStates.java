package org.estafette.actor.server;

import java.util.List;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The states of a run's model that a {@link ModelSource} gives to validations, checkpoints and
 * scripts.
 */
public interface ModelStates {
  /** Why the model cannot be reached at the moment; empty if it can. */
  default String absence() {
    return "";
  }

  /** Whether a checkpoint can be taken now; false while an open round holds pushes. */
  boolean atRest();

  /**
   * The current state; its vectors are not copies. If it must first be gathered from the workers,
   * requests it and returns null until they have answered.
   *
   * @param now whether to take the workers' current parameters if the run is paused mid-round
   */
  @Nullable ServerState current(boolean now);

  /**
   * A lease on the values that a vector of {@link #current} or {@link #last} has now, for reading
   * on another thread. It is a copy only where that cannot be avoided.
   */
  Lease hold(FlatVector vector);

  /**
   * Returns those of the workers whose steps are safe, and which take no more steps. If they are
   * the last that train the model, {@link #last} is brought up to date first.
   */
  default List<PeerId> settle(List<PeerId> going) {
    return going;
  }

  /** The final model, or the settled one; null if there is none. */
  @Nullable ServerState last();

  /**
   * The newest state that can be saved without anybody's help, for an actor that stops before its
   * run has ended; null if there is none, or a failure may have left it half changed.
   */
  @Nullable ServerState salvage();
}
