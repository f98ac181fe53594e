package org.estafette.format.hub;

import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The network or the server failed, which says nothing about the model. */
final class TransferException extends IOException {
  enum Reach {
    /** A proxy refuses the password, or a certificate is not trusted. Waiting does not help. */
    BARRED,
    /** Nothing answers, as on a machine without a network. */
    NOWHERE,
    /** The host is known, but takes no connection. */
    HOST,
    /** The server has taken the request. */
    SERVER,
    /** The host that stores a file refuses the address that the Hub has signed. */
    STORAGE
  }

  private final Reach reach;
  private final Duration pause;

  /**
   * @param pause how long the server asked to be left alone
   */
  TransferException(String message, Reach reach, Duration pause, @Nullable Throwable cause) {
    super(message, cause);
    this.reach = reach;
    this.pause = pause;
  }

  /** A transfer that broke off. */
  TransferException(String message, @Nullable Throwable cause) {
    this(message, Reach.SERVER, Duration.ZERO, cause);
  }

  boolean reached(Reach least) {
    return reach.compareTo(least) >= 0;
  }

  /** Whether a host's name could not be looked up, as on a machine without a network. */
  boolean isOfUnknownHost() {
    return HubHttp.has(this, UnknownHostException.class);
  }

  Duration pause() {
    return pause;
  }
}
