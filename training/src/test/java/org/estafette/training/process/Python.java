package org.estafette.training.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Python programs for tests. */
public final class Python {
  /** Estafette's checkout. */
  public static final Path HOME = Path.of(System.getProperty("estafette.root", ".."));

  private static final Map<String, Boolean> ABLE = new ConcurrentHashMap<>();

  private Python() {}

  /** The command for one of the examples, which needs no packages. */
  public static List<String> example(String name) {
    return command("", HOME.resolve("python/examples").resolve(name));
  }

  /**
   * The command for a script; the test is skipped where no Python can run it.
   *
   * @param packages that it imports, separated by commas
   */
  public static List<String> command(String packages, Path script) {
    for (String python : List.of("python3", "/usr/bin/python3")) {
      String code = "import sys" + (packages.isEmpty() ? "" : "," + packages);
      if (ABLE.computeIfAbsent(python + " " + code, key -> runs(python, code))) {
        return List.of(python, script.toAbsolutePath().normalize().toString());
      }
    }
    assumeTrue(false, "needs python3 with " + (packages.isEmpty() ? "no packages" : packages));
    return List.of();
  }

  private static boolean runs(String python, String code) {
    try {
      Process process =
          new ProcessBuilder(python, "-c", code)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      return process.waitFor(60, TimeUnit.SECONDS) && process.exitValue() == 0;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
