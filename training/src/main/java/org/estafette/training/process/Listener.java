package org.estafette.training.process;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.estafette.platform.Platform;

/** Where a worker waits for the one connection of its process. Any thread may close it. */
interface Listener extends AutoCloseable {
  /** The environment variable that selects the transport. */
  String TRANSPORT = "ESTAFETTE_TRANSPORT";

  /**
   * Opens a listener that other users cannot connect to.
   *
   * @param transport "unix", "tcp", or empty for a Unix socket where a script can reach one
   * @throws ProcessFailure if the transport is unknown, or cannot work here
   */
  static Listener open(Platform platform, String transport) throws IOException {
    if (transport.equals("tcp")) {
      return TcpListener.open();
    }
    if (!transport.isEmpty() && !transport.equals("unix")) {
      throw ProcessFailure.lost(TRANSPORT + "=" + transport + " (expected unix or tcp)", false);
    }
    Path folder = Files.createTempDirectory("estafette-"); // Readable by this user only.
    Optional<String> refusal = platform.scripts().cannotReach(UnixListener.in(folder));
    if (refusal.isEmpty()) {
      return UnixListener.open(folder);
    }
    folder.toFile().delete();
    if (transport.isEmpty()) {
      return TcpListener.open();
    }
    throw ProcessFailure.lost(TRANSPORT + "=unix (expected tcp): " + refusal.get(), false);
  }

  /** The value of {@code ESTAFETTE_SOCKET}. It may hold a secret. */
  String address();

  /** Waits for the process, or throws an {@link IOException} if this listener is closed first. */
  SocketChannel accept() throws IOException;

  @Override
  void close();
}
