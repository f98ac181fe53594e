package org.estafette.actor.run;

import java.util.Locale;
import org.estafette.actor.config.ConfigException;

/**
 * The off-heap memory that the workers and server of a machine will use. It is checked before they
 * start: the kernel would kill them one by one, without a message.
 *
 * @param worker bytes of each worker
 * @param server bytes of the server with its validation
 */
record MemoryNeed(long worker, long server) {
  private double needed(int workers, boolean withServer) {
    return (double) worker * workers + (withServer ? server : 0);
  }

  /** Whether it fits; see {@link #check}. */
  boolean fits(int workers, boolean withServer, long available) {
    return needed(workers, withServer) <= available;
  }

  /**
   * Throws if there is not enough memory.
   *
   * @param workers number of workers on this machine
   * @param withServer whether the server is there, too
   * @param available bytes that are free
   */
  void check(int workers, boolean withServer, long available) {
    double needed = needed(workers, withServer);
    if (needed > available) {
      throw new ConfigException(
          String.format(
              Locale.ROOT,
              "%d workers%s need %s of memory, %s each (expected at most the %s available):"
                  + " use fewer workers, a smaller model.batch or a smaller model",
              workers,
              withServer ? " and the server" : "",
              gigabytes(needed),
              gigabytes(worker),
              gigabytes(available)));
    }
  }

  private static String gigabytes(double bytes) {
    return String.format(Locale.ROOT, "%,.1f GB", bytes / 1e9);
  }
}
