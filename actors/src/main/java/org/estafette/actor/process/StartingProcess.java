package org.estafette.actor.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A process that was started and has not joined yet. */
final class StartingProcess {
  private final TrainingProcess process;
  private final ServerSocketChannel socket;
  private final Path folder;

  private StartingProcess(TrainingProcess process, ServerSocketChannel socket, Path folder) {
    this.process = process;
    this.socket = socket;
    this.folder = folder;
  }

  /**
   * Starts a process and opens a private socket for it to connect to.
   *
   * @throws ProcessFailure if there is no such program
   */
  static StartingProcess start(List<String> command, Map<String, String> environment, Path output) {
    Path folder;
    ServerSocketChannel socket;
    try {
      folder = Files.createTempDirectory("estafette-"); // Readable by this user only.
      socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      socket.bind(UnixDomainSocketAddress.of(folder.resolve("worker")));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open a socket for the process", e);
    }
    Map<String, String> all = new LinkedHashMap<>(environment);
    all.put("ESTAFETTE_SOCKET", folder.resolve("worker").toString());
    try {
      TrainingProcess process = TrainingProcess.start(command, all, output);
      StartingProcess starting = new StartingProcess(process, socket, folder);
      process.onExit(starting::closeSocket);
      return starting;
    } catch (ProcessFailure e) {
      close(socket, folder);
      throw e;
    }
  }

  /**
   * Waits until it joins.
   *
   * @throws ProcessFailure if it ends first, or does not follow the protocol
   */
  JoinedProcess join() {
    ProcessLink link;
    try {
      link = new ProcessLink(socket.accept());
    } catch (IOException e) {
      throw process.failure("was aborted before it joined", false);
    } finally {
      closeSocket();
    }
    // Processes that it has started may hold the connection open.
    process.onExit(link::close);
    return new JoinedProcess(process, link);
  }

  /** Kills the process; a pending {@link #join} fails. */
  void abort() {
    process.kill();
    closeSocket();
  }

  private void closeSocket() {
    close(socket, folder);
  }

  private static synchronized void close(ServerSocketChannel socket, Path folder) {
    try {
      socket.close();
      Files.deleteIfExists(folder.resolve("worker"));
      Files.deleteIfExists(folder);
    } catch (IOException e) {
      folder.toFile().deleteOnExit();
    }
  }

  @Override
  public String toString() {
    return process.toString();
  }
}
