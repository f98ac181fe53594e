package org.estafette.training.fault;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Ends the process abruptly, as a crash would, when it reaches a given place for the N-th time:
 * {@code -Destafette.halt-at=PLACE} or {@code PLACE:N}. Shutdown hooks do not run and buffers are
 * not flushed.
 */
public final class CrashInjection {
  /** The system property that selects the place. */
  public static final String PROPERTY = "estafette.halt-at";

  /** Exit status of a process that was killed with signal 9. */
  private static final int KILLED = 137;

  /** The server's generation has been claimed, but no checkpoint read. */
  public static final String CLAIMED = "claimed";

  /** The server's state has been restored, but no worker registered. */
  public static final String RESTORED = "restored";

  /** A worker has asked to register but has no answer yet. */
  public static final String HELLO = "hello";

  /** A worker's message has arrived but has not been handled. */
  public static final String RECEIVED = "received";

  /**
   * A push has been applied, but its worker has not been answered and no other node has the new
   * version.
   */
  public static final String APPLIED = "applied";

  /** A model is about to be sent. */
  public static final String ANSWERING = "answering";

  /** The state has been copied for a checkpoint. */
  public static final String SAVING = "saving";

  /** A checkpoint has been written, but the server does not know yet. */
  public static final String SAVED = "saved";

  /** A step of writing a checkpoint; the step's name follows, as in {@code checkpoint-rename}. */
  public static final String CHECKPOINT = "checkpoint-";

  private static final String PLACE;
  private static final long TIMES;
  private static final AtomicLong COUNT = new AtomicLong();

  static {
    String wanted = System.getProperty(PROPERTY, "");
    int colon = wanted.indexOf(':');
    PLACE = colon < 0 ? wanted : wanted.substring(0, colon);
    TIMES = colon < 0 ? 1 : Long.parseLong(wanted.substring(colon + 1));
  }

  private CrashInjection() {}

  /** Called when the process reaches a place. */
  public static void reached(String place) {
    if (!PLACE.isEmpty() && PLACE.equals(place) && COUNT.incrementAndGet() == TIMES) {
      System.err.println("  halted at " + place + ", as requested by " + PROPERTY);
      Runtime.getRuntime().halt(KILLED);
    }
  }
}
