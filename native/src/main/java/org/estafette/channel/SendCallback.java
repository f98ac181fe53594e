package org.estafette.channel;

/**
 * Called once per frame with its outcome: on the channel's thread, or on the sender's own if the
 * frame was not queued. Must not block.
 */
@FunctionalInterface
public interface SendCallback {
  SendCallback IGNORE = (outcome, detail) -> {};

  /**
   * Called after the frame's lease was closed.
   *
   * @param outcome whether it was sent, or why not
   * @param detail details for a log message; empty if it was sent
   */
  void done(SendOutcome outcome, String detail);

  /** Called on the channel's thread for each fragment, with the bytes of the frame that it took. */
  default void progressed(int bytes) {}
}
