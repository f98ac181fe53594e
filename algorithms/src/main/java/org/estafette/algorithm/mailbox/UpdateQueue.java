package org.estafette.algorithm.mailbox;

import org.apiguardian.api.API;
import org.estafette.algorithm.Update;
import org.jspecify.annotations.Nullable;

/**
 * Decides which update is delivered next. Not thread-safe.
 *
 * <p>A user's own policy is a class with a public constructor that takes {@link QueueOptions}.
 */
@API(status = API.Status.STABLE)
public interface UpdateQueue {
  /**
   * Offers an update. If it is refused, its memory is released before this returns; if it replaces
   * an older one, the older one's is.
   */
  Admission offer(Update update);

  /** The next update; null if nothing can be delivered yet. */
  @Nullable Update poll();

  /** Whether {@link #poll} would return an update. */
  boolean ready();

  /** Number of waiting updates; members of a merged push count separately. */
  int size();

  /**
   * Tells the mailbox that the consumer has applied {@code counter} updates in total, which gives
   * the position in the momentum period.
   */
  default void advancedTo(long counter) {}

  /** Releases all waiting updates and returns their number. */
  default int clear() {
    int n = 0;
    for (Update u = poll(); u != null; u = poll()) {
      u.discard();
      n++;
    }
    return n;
  }
}
