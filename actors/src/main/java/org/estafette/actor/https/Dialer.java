package org.estafette.actor.https;

import java.io.IOException;
import org.estafette.training.files.FileSource;

/**
 * A node's access to the {@link Services} of a gateway. Its methods block, for a limited time, and
 * never use a connection that was opened before a failure or a long silence. Thread-safe.
 */
public interface Dialer extends AutoCloseable {
  /**
   * Sends a small request, and returns the answer.
   *
   * @throws NotAdmittedException if trying again cannot help
   */
  byte[] call(String name, byte[] request) throws IOException;

  FileSource files();

  /**
   * Opens a WebSocket.
   *
   * @throws NotAdmittedException if trying again cannot help
   */
  MessageSocket connect() throws IOException;

  /** The address that answered last, or else the first one; it holds no secret. */
  String address();

  /** Also tries this host, at the gateway's port: a standby there may take over the run. */
  void alsoTry(String host);

  @Override
  void close();
}
