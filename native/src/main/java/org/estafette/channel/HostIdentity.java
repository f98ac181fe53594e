package org.estafette.channel;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.estafette.platform.Machine;
import org.estafette.platform.Platform;

/**
 * Identifies a running media driver by the kernel's boot id, the network namespace, and the device
 * and inode of the driver's control file. The device distinguishes containers that share a kernel
 * but not /dev/shm, and the inode changes when the driver is restarted. The namespace counts
 * because a driver opens the UDP ports of all its clients, and can bind only addresses of its own
 * network.
 */
final class HostIdentity {
  private static final Machine MACHINE = Platform.current().machine();
  private static final String NETWORK = MACHINE.network();

  private HostIdentity() {}

  static String of(Path controlFile) {
    return MACHINE.boot() + ":" + NETWORK + ":" + MACHINE.instanceOf(controlFile);
  }

  /**
   * Whether that driver runs here. The directory of another machine is not looked at: it may be no
   * valid path on this one, or on Windows name a file server.
   */
  static boolean isHere(String identity, String directory) {
    try {
      return identity.startsWith(MACHINE.boot() + ":")
          && identity.equals(of(Path.of(directory, "cnc.dat")));
    } catch (InvalidPathException e) {
      return false;
    }
  }
}
