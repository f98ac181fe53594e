package org.estafette.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the launcher in child processes, and kills those left at the end of the test.
 * dev/system-tests builds it first, so that no test's timeout covers the build.
 */
public final class Programs implements AutoCloseable {
  private static final Pattern SHARED = Pattern.compile("/dev/shm/estafette-[^/\\s]+");

  private static final String LAUNCHER = InProcessCli.ROOT.resolve("estafette").toString();

  private final Path dir;
  private final List<Process> started = new ArrayList<>();

  /**
   * @param dir folder for their output
   */
  public Programs(Path dir) {
    this.dir = dir;
  }

  /**
   * Prepares a process whose output is appended to NAME.out.
   *
   * @param jvm additional JVM flags
   */
  public ProcessBuilder prepare(String name, List<String> jvm, List<String> args) {
    List<String> command = new ArrayList<>(List.of(LAUNCHER));
    command.addAll(args);
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(printed(name).toFile()));
    // The number of workers follows the cores.
    String flags = "-XX:ActiveProcessorCount=2 -Xmx512m " + String.join(" ", jvm);
    builder.environment().merge("ESTAFETTE_OPTS", flags, (given, own) -> given + " " + own);
    builder.environment().put("ESTAFETTE_JAVA_HOME", System.getProperty("java.home"));
    return builder;
  }

  public Process start(ProcessBuilder prepared) throws IOException {
    Process p = prepared.start();
    started.add(p);
    return p;
  }

  /** Estafette's folders in shared memory that a process has mapped. */
  public static Set<Path> shared(ProcessHandle p) throws IOException {
    String maps = Files.readString(Path.of("/proc", Long.toString(p.pid()), "maps"));
    return SHARED
        .matcher(maps)
        .results()
        .map(found -> Path.of(found.group()))
        .collect(Collectors.toSet());
  }

  /** The output file of a process. */
  Path printed(String name) {
    return dir.resolve(name + ".out");
  }

  public String output(String name) throws IOException {
    return Files.readString(printed(name));
  }

  @Override
  public void close() {
    for (Process p : started) {
      p.descendants().forEach(ProcessHandle::destroyForcibly);
      p.destroyForcibly();
    }
  }

  /** SIGINT, or SIGTERM if this process and its children ignore SIGINT, as background jobs do. */
  public static String interrupt() throws IOException {
    return unlessIgnored("-INT", 2);
  }

  /** SIGHUP, or SIGTERM if this process and its children ignore SIGHUP, as they do under nohup. */
  static String hangUp() throws IOException {
    return unlessIgnored("-HUP", 1);
  }

  private static String unlessIgnored(String signal, int number) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/self/status"))) {
      if (line.startsWith("SigIgn:")) {
        long ignored = Long.parseUnsignedLong(line.substring(7).strip(), 16);
        return (ignored & 1L << (number - 1)) == 0 ? signal : "-TERM";
      }
    }
    return signal;
  }

  /** Leaves out those that only keep the machine awake. */
  public static List<ProcessHandle> working(Stream<ProcessHandle> processes) {
    return processes
        .filter(p -> !p.info().command().orElse("").matches(".*/(systemd-inhibit|caffeinate|cat)"))
        .toList();
  }
}
