package org.estafette.actor.cluster;

import java.util.Optional;
import org.estafette.cache.NoRoomException;
import org.estafette.training.memory.MemoryPlan;

/** What a machine lacks for a run now, but may have later without anybody restarting its node. */
public enum Shortage {
  DISK,
  MEMORY;

  /** The shortage that has caused a failure, if any. A limit that the owner has set is none. */
  public static Optional<Shortage> behind(Throwable failure) {
    for (Throwable t = failure; t != null; t = t.getCause()) {
      if (t instanceof MemoryPlan.Shortage memory) {
        return memory.ofLimit() ? Optional.empty() : Optional.of(MEMORY);
      }
      if (t instanceof NoRoomException.BeyondDisk
          || (t instanceof NoRoomException.BeyondBound cache && cache.busy > 0)
          || NoRoomException.isFullDisk(String.valueOf(t.getMessage()))) {
        return Optional.of(DISK);
      }
    }
    return Optional.empty();
  }
}
