package org.estafette.format.hub;

import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The network or the server failed, which says nothing about the model. */
final class TransferException extends IOException {
  private static final long serialVersionUID = 1;

  private final boolean connected;
  private final Duration pause;

  /**
   * @param connected whether the server was reached at all
   * @param pause how long it asked to be left alone
   */
  TransferException(String message, boolean connected, Duration pause, @Nullable Throwable cause) {
    super(message, cause);
    this.connected = connected;
    this.pause = pause;
  }

  /** A transfer that broke off. */
  TransferException(String message, @Nullable Throwable cause) {
    this(message, true, Duration.ZERO, cause);
  }

  boolean connected() {
    return connected;
  }

  Duration pause() {
    return pause;
  }
}
