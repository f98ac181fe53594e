package org.estafette.channel;

import org.estafette.platform.Platform;

/**
 * The bytes that may be on their way to a machine over UDP. They limit a distant sender's speed.
 */
public final class ReceiveWindow {
  /** What lifts the kernel's limit. */
  public static final String REMEDY =
      "`sysctl net.core.rmem_max=4194304 net.core.wmem_max=4194304`";

  /** The window that the channel asks for. */
  static final int WANTED = 2 << 20;

  private ReceiveWindow() {}

  /** The window that this machine's kernel allows; 0 if it allows all that is wanted. */
  public static int limited() {
    int granted = Platform.current().network().receiveBuffer(WANTED);
    return granted < WANTED ? granted : 0;
  }
}
