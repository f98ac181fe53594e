package org.estafette.channel;

import org.jspecify.annotations.Nullable;

/** Thrown if a channel cannot be opened. The message says what is wrong and what to do about it. */
public final class ChannelException extends RuntimeException {
  /** The message must say what to do. */
  public ChannelException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
