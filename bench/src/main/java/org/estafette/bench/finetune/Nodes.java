package org.estafette.bench.finetune;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Processes on this machine that join a row's run. */
public final class Nodes implements AutoCloseable {
  private static final Pattern JOIN = Pattern.compile("node --join (\\S+)\\s");

  private final Workspace workspace;
  private final RunRecord run;
  private final Map<String, List<String>> commands;
  private final List<Process> started = new ArrayList<>();

  /**
   * @param commands of the nodes without {@code --join}, by the names of their logs
   */
  public Nodes(Workspace workspace, RunRecord run, Map<String, List<String>> commands) {
    this.workspace = workspace;
    this.run = run;
    this.commands = commands;
  }

  /** For the coordinator's {@code --port}. */
  public static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  /** Runs the coordinator to its end, and returns what it has cost without the nodes. */
  public Measured run(List<String> coordinator) throws IOException, InterruptedException {
    return runUntil(coordinator, () -> false);
  }

  Measured runUntil(List<String> coordinator, Measured.Enough enough)
      throws IOException, InterruptedException {
    return Measured.runUntil(
        coordinator,
        run.log(),
        () -> {
          if (started.isEmpty()) {
            startIfInvited();
          }
          if (started.stream().anyMatch(node -> !node.isAlive() && node.exitValue() != 0)) {
            throw new IOException("a node has failed; its log is in " + workspace.folder());
          }
          return enough.now();
        });
  }

  /** JVMs that start beside the coordinator would keep it from answering them. */
  private void startIfInvited() throws IOException {
    Matcher join = JOIN.matcher(Files.readString(run.log()));
    if (!join.find()) {
      return;
    }
    for (Map.Entry<String, List<String>> node : commands.entrySet()) {
      List<String> command = new ArrayList<>(node.getValue());
      command.addAll(List.of("--join", join.group(1)));
      started.add(
          new ProcessBuilder(command)
              .directory(workspace.folder().toFile())
              .redirectErrorStream(true)
              .redirectOutput(workspace.log(node.getKey()).toFile())
              .start());
    }
  }

  @Override
  public void close() {
    started.forEach(Process::destroy);
    started.forEach(node -> node.onExit().join());
  }
}
