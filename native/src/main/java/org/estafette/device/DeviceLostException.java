package org.estafette.device;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if an error has made a device unusable for the rest of this process. The message says what
 * happened.
 */
public final class DeviceLostException extends RuntimeException {
  public DeviceLostException(Throwable cause) {
    super(cause.getMessage() + "; this process can no longer use any GPU: restart it", cause);
  }

  /** The first one in a chain of causes; null if there is none. */
  public static @Nullable DeviceLostException in(@Nullable Throwable e) {
    for (Throwable t = e; t != null; t = t.getCause()) {
      if (t instanceof DeviceLostException lost) {
        return lost;
      }
    }
    return null;
  }
}
