package org.estafette.bench.nodes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.estafette.cli.Main;
import org.estafette.cli.client.ManagementClient;
import org.estafette.cli.client.ManagementTarget;
import org.estafette.cli.process.ChildJvm;
import org.estafette.notice.Texts;
import org.estafette.training.monitor.RunStatus;

/** The tasks of a LoRA fine-tune of stories260K with {@link SleepingSteps}, on loopback. */
final class Job implements AutoCloseable {
  private static final int PATIENCE_SECONDS = 900;

  /** With shared memory of their own, the nodes have to use sockets. */
  private static final List<String> ELSEWHERE =
      List.of(
          "nice",
          "unshare",
          "--map-root-user",
          "--mount",
          "sh",
          "-c",
          "mount -t tmpfs tmpfs /dev/shm && exec \"$@\"",
          "sh");

  /**
   * The launcher's collector is meant for the heap of one node, and would stop all for seconds. One
   * optimising compiler cannot keep up among thousands of threads, and without it the nodes take
   * the scalar kernels, which are much faster than vector kernels that it has not compiled.
   */
  private static final List<String> FOR_MANY_NODES =
      List.of("-XX:-UseSerialGC", "-XX:+UseG1GC", "-Xmn512m", "-XX:TieredStopAtLevel=1");

  private final Path run;
  private final Path folder;
  private final long stepMillis;
  private final List<String> line;
  private final Map<Process, Path> outputs = new LinkedHashMap<>();

  interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  Job(long stepMillis, String options) throws IOException {
    this.folder = Files.createTempDirectory("estafette-nodes-");
    this.run = folder.resolve("run");
    this.stepMillis = stepMillis;
    this.line =
        List.of(
            (Texts.format(
                    "train --job --plain --host 127.0.0.1 --threads 1 --model docs/data/stories260K"
                        + " --data LICENSE --lora --context 8 --batch 1 --set evaluation.every=1"
                        + " --set data.transform=%s %s",
                    SleepingSteps.class.getName(), options))
                .split(" ", -1));
    System.out.println("the processes write to " + folder);
  }

  Process startNodes(int count) throws IOException {
    return start(ELSEWHERE, ManyNodes.class, List.of(run.toString(), "" + count));
  }

  Process startTask() throws IOException {
    return start(
        List.of(),
        Main.class,
        Stream.concat(line.stream(), Stream.of("--out", run.toString())).toList());
  }

  /** Starts a JVM with the launcher's flags. */
  private Process start(List<String> prefix, Class<?> main, List<String> arguments)
      throws IOException {
    Path output = folder.resolve(outputs.size() + ".out");
    List<String> command = new ArrayList<>(prefix);
    command.addAll(
        ChildJvm.command(
            folder.resolve(outputs.size() + ".log"),
            List.of("-D" + SleepingSteps.MILLIS + "=" + stepMillis)));
    if (main == ManyNodes.class) {
      command.addAll(command.indexOf("-cp"), FOR_MANY_NODES);
    }
    command.set(command.size() - 1, main.getName());
    command.addAll(arguments);
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    outputs.put(process, output);
    return process;
  }

  private String output(Process process) throws IOException {
    return new String(
        Files.readAllBytes(Objects.requireNonNull(outputs.get(process))), StandardCharsets.UTF_8);
  }

  /** Whether the task has got as far as to train. */
  boolean hasStarted(Process task) throws IOException {
    return output(task).contains("  joined ") || output(task).contains("  dashboard ");
  }

  ManagementClient client() throws IOException {
    return new ManagementClient(
        ManagementTarget.find(
            new ManagementTarget.Given(null, run, null, null, null), folder, _ -> null));
  }

  static RunStatus status(ManagementClient client) throws InterruptedException {
    return client.read(client.get("/estafette/run"), RunStatus.class);
  }

  void await(String what, Condition condition) throws IOException, InterruptedException {
    for (int seconds = 0; !condition.holds(); seconds++) {
      if (seconds > PATIENCE_SECONDS || outputs.keySet().stream().noneMatch(Process::isAlive)) {
        throw new IOException("waited in vain until " + what + "; see " + folder);
      }
      Thread.sleep(1000);
    }
  }

  @Override
  public void close() {
    outputs.keySet().forEach(Process::destroyForcibly);
    outputs.keySet().forEach(process -> process.onExit().join());
  }
}
