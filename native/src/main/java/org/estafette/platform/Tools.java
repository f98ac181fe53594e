package org.estafette.platform;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Finds other programs, such as Python and the tools of drivers, and asks them. */
public final class Tools {
  private static final int MAX_OUTPUT_BYTES = 1 << 22;

  /**
   * What a program has printed, errors included.
   *
   * @param status −1 if it could not be started or did not end in time, which the text then says
   */
  public record Output(int status, String text) {
    /** The lines that are not blank, without spaces around them. */
    public List<String> lines() {
      return text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
    }

    /** Why it has failed, if its last line says that. */
    public String lastLine() {
      return lines().isEmpty() ? "it ended with status " + status : lines().getLast();
    }
  }

  private final Platform platform;
  private final boolean windows;
  private final Map<String, String> environment;

  Tools(Platform platform, Map<String, String> environment) {
    this.platform = platform;
    this.windows = platform.os() == Platform.Os.WINDOWS;
    // Windows ignores the case of these names, and mostly writes Path.
    this.environment = new TreeMap<>(windows ? String.CASE_INSENSITIVE_ORDER : String::compareTo);
    this.environment.putAll(environment);
  }

  /** A variable of the environment; empty if it is not set. */
  public Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).map(String::strip);
  }

  /** The name of a program's file. */
  public String fileName(String program) {
    return windows && !program.endsWith(".exe") ? program + ".exe" : program;
  }

  /** The first program of that name on the PATH, or else in one of the further folders. */
  public Optional<Path> find(String program, String... further) {
    List<String> folders =
        new ArrayList<>(List.of(variable("PATH").orElse("").split(File.pathSeparator, -1)));
    folders.addAll(List.of(further));
    for (String folder : folders) {
      try {
        Path file = Path.of(folder.replace("\"", ""), fileName(program));
        if (file.isAbsolute() && Files.isRegularFile(file) && Files.isExecutable(file)) {
          return Optional.of(file);
        }
      } catch (InvalidPathException e) {
        // The system skips such an entry too.
      }
    }
    return Optional.empty();
  }

  /** The Python on the PATH. That of macOS is too old, and would open a dialogue about Xcode. */
  public Optional<Path> python() {
    return find(windows ? "python" : "python3")
        .filter(found -> platform.os() != Platform.Os.MACOS || !found.startsWith("/usr/bin"));
  }

  /** The interpreter of a virtual environment, or of one of conda. It need not exist. */
  public Path pythonIn(Path folder) {
    if (!windows) {
      return folder.resolve("bin/python");
    }
    Path conda = folder.resolve("python.exe");
    return Files.exists(conda) ? conda : folder.resolve("Scripts/python.exe");
  }

  /** Runs a program in this environment, and kills it if it takes too long. */
  public Output run(Duration timeout, List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().putAll(environment);
    Process process;
    try {
      process = platform.processes().start(builder);
    } catch (IOException e) {
      Throwable reason = e.getCause() == null ? e : e.getCause();
      return new Output(-1, "it cannot be started: " + String.valueOf(reason.getMessage()).strip());
    }
    // A program that hangs in a driver survives being killed, so nothing here waits for it.
    FutureTask<Output> output = new FutureTask<>(() -> outputOf(process));
    Thread.ofPlatform().name("estafette-tool").daemon().start(output);
    try {
      return output.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return new Output(-1, "it did not answer within " + timeout.toSeconds() + " s");
    } catch (ExecutionException e) {
      return new Output(-1, "its answer cannot be read: " + e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Output(-1, "it was interrupted");
    } finally {
      if (process.isAlive()) {
        platform.processes().killTree(process);
      }
    }
  }

  private static Output outputOf(Process process) throws IOException, InterruptedException {
    process.getOutputStream().close();
    byte[] text;
    try (InputStream in = process.getInputStream()) {
      text = in.readNBytes(MAX_OUTPUT_BYTES);
      in.transferTo(OutputStream.nullOutputStream()); // A closed pipe would end the program.
    }
    return new Output(process.waitFor(), new String(text, StandardCharsets.UTF_8));
  }
}
