package org.estafette.training.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.commons.io.function.Uncheck;
import org.estafette.platform.Platform;

/** A process that was started and has not joined yet. */
record StartingProcess(TrainingProcess process, Listener listener) {

  /**
   * Starts a process and opens a private socket for it to connect to.
   *
   * @param transport as for {@link Listener#open}
   * @param name in messages
   * @throws ProcessFailure if there is no such program or transport
   */
  static StartingProcess start(
      Platform platform,
      String transport,
      String name,
      List<String> command,
      Map<String, String> environment,
      Path output) {
    Listener listener =
        Uncheck.get(
            () -> Listener.open(platform, transport), () -> "cannot open a socket for the process");
    Map<String, String> all = new LinkedHashMap<>(environment);
    all.put("ESTAFETTE_SOCKET", listener.address());
    try {
      TrainingProcess process = TrainingProcess.start(platform, name, command, all, output);
      process.onExit(listener::close);
      return new StartingProcess(process, listener);
    } catch (ProcessFailure e) {
      listener.close();
      throw e;
    }
  }

  /** Waits for the join; a {@link ProcessFailure} if the process ends or breaks the protocol. */
  JoinedProcess join() {
    return new JoinedProcess(process, connect());
  }

  /** Waits for the connection; a {@link ProcessFailure} if the process ends first. */
  ProcessLink connect() {
    ProcessLink link;
    try {
      link = new ProcessLink(listener.accept());
    } catch (IOException e) {
      throw process.failure("was aborted before it joined", () -> false);
    } finally {
      listener.close();
    }
    // Processes that it has started may hold the connection open.
    process.onExit(link::close);
    return link;
  }

  /** Kills the process; a pending {@link #join} fails. */
  void abort() {
    process.kill();
    listener.close();
  }

  @Override
  public String toString() {
    return process.toString();
  }
}
