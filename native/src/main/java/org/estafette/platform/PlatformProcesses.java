package org.estafette.platform;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Starts, signals and ends other processes. */
public final class PlatformProcesses {
  /** Half of the 32,767 characters to which Windows limits a command line. */
  private static final int LONG_CLASS_PATH = 16_000;

  private static volatile boolean inJob;

  private final Platform platform;
  private final boolean windows;

  PlatformProcesses(Platform platform) {
    this.platform = platform;
    this.windows = platform.os() == Platform.Os.WINDOWS;
  }

  /**
   * The {@code java} program for child JVMs. It is taken from {@code java.home} if possible,
   * because under an emulator this process's own executable cannot be started directly.
   */
  public String java() {
    Path java = javaIn(Path.of(System.getProperty("java.home")));
    return Files.isExecutable(java)
        ? java.toString()
        : ProcessHandle.current().info().command().orElse(java.toString());
  }

  /** The program {@code java} of a JDK or a runtime. */
  Path javaIn(Path home) {
    return home.resolve("bin").resolve(windows ? "java.exe" : "java");
  }

  /** The arguments that give a JVM its class path: through a file, if it is too long. */
  public List<String> classPath(String path) throws IOException {
    if (!windows || path.length() < LONG_CLASS_PATH) {
      return List.of("-cp", path);
    }
    Path file = Files.createTempFile("estafette-", ".args");
    file.toFile().deleteOnExit();
    Files.writeString(
        file,
        "-cp \"" + path.replace("\\", "\\\\") + "\"\n",
        Charset.forName(System.getProperty("native.encoding")));
    return List.of("@" + file);
  }

  /**
   * A scheduler signals all processes of a task. From now on, the Python processes that are started
   * here leave that to this one, which needs them to finish their rounds.
   */
  public static void handleSignalsOfChildren() {
    inJob = true;
  }

  /**
   * In a job, makes a command and its children ignore SIGUSR1. Slurm sends that before its time
   * limit, and torchrun would die of it.
   */
  public List<String> ignoringJobWarning(List<String> command) {
    return inJob && !windows
        ? Stream.concat(Stream.of("sh", "-c", "trap '' USR1; exec \"$@\"", "sh"), command.stream())
            .toList()
        : command;
  }

  /** Starts a program, which receives its arguments exactly as they are given. */
  public Process start(ProcessBuilder builder) throws IOException {
    if (inJob && !windows) {
      builder.environment().put("ESTAFETTE_JOB", "1");
    }
    List<String> given = builder.command();
    try {
      return builder.command(arguments(given)).start();
    } finally {
      builder.command(given);
    }
  }

  /** Starts a process of Estafette, which {@link #askToStop} can then reach on every platform. */
  public Process startStoppable(ProcessBuilder builder) throws IOException {
    if (windows) {
      builder.redirectInput(ProcessBuilder.Redirect.PIPE);
      builder.environment().put(Signals.STOP_ON_INPUT, "1");
    }
    return start(builder);
  }

  /**
   * A program on Windows splits its command line itself. Java adds quotes around spaces, but does
   * not protect quotes, nor the wildcards that {@code java.exe} expands.
   */
  List<String> arguments(List<String> command) {
    return windows ? command.stream().map(PlatformProcesses::quoted).toList() : command;
  }

  private static String quoted(String argument) {
    if (argument.chars().noneMatch(c -> c == '"' || c == '*' || c == '?')) {
      return argument;
    }
    // Backslashes are special only before a quote, which includes the closing one.
    return '"' + argument.replaceAll("(\\\\+)(?=\"|\\z)", "$1$1").replace("\"", "\\\"") + '"';
  }

  /**
   * Asks a process to end in order, with SIGTERM. On Windows only those from {@link
   * #startStoppable} can be asked; one whose input is closed is killed.
   */
  public void askToStop(Process process) {
    if (windows) {
      try {
        OutputStream input = process.getOutputStream();
        input.write('\n');
        input.flush();
        return;
      } catch (IOException e) {
        // It cannot be asked.
      }
    }
    process.destroy();
  }

  /** What a command prints, which must fit into a pipe; nothing if it fails or hangs. */
  static List<String> outputOf(ProcessBuilder command, Duration patience) {
    try {
      Process process = command.redirectError(ProcessBuilder.Redirect.DISCARD).start();
      try {
        if (process.waitFor(patience)) {
          byte[] output = process.getInputStream().readAllBytes();
          return new String(output, StandardCharsets.ISO_8859_1).lines().toList();
        }
      } finally {
        process.destroy();
      }
    } catch (IOException e) {
      return List.of();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return List.of();
  }

  /** Kills a process and its descendants. */
  public void killTree(Process process) {
    List<ProcessHandle> descendants = process.descendants().toList();
    process.destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
  }

  /**
   * Sends a signal, by its number on this system.
   *
   * @throws UnsupportedOperationException on Windows
   */
  public void signal(long pid, int number) throws IOException, InterruptedException {
    send(pid, Integer.toString(number), "sending a signal");
  }

  /** Why processes cannot be frozen here; empty if they can. */
  public Optional<String> cannotFreeze() {
    return windows
        ? Optional.of(platform.unsupported("freezing a process", "it has no SIGSTOP"))
        : Optional.empty();
  }

  /**
   * Suspends a process until {@link #thaw}.
   *
   * @throws UnsupportedOperationException if {@link #cannotFreeze}
   */
  public void freeze(long pid) throws IOException, InterruptedException {
    send(pid, "STOP", "freezing a process");
  }

  /** Lets a frozen process go on. */
  public void thaw(long pid) throws IOException, InterruptedException {
    send(pid, "CONT", "freezing a process");
  }

  /** Uses the shell's own {@code kill}, because small containers lack the program. */
  private void send(long pid, String signal, String feature)
      throws IOException, InterruptedException {
    if (windows) {
      throw new UnsupportedOperationException(platform.unsupported(feature, "it has no signals"));
    }
    new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }

  /**
   * The arguments of a process, with its program; none if it has ended or the system hides them.
   */
  public List<String> commandLine(ProcessHandle process) {
    if (platform.os() != Platform.Os.LINUX) {
      return process.info().commandLine().map(line -> List.of(line.split(" "))).orElse(List.of());
    }
    try {
      // The JDK truncates long ones.
      Path line = Path.of("/proc", Long.toString(process.pid()), "cmdline");
      return List.of(Files.readString(line).split("\0"));
    } catch (IOException e) {
      return List.of();
    }
  }
}
