package org.estafette.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Command-line options and result files of the benchmarks. */
public final class Benchmarks {
  private Benchmarks() {}

  /**
   * Overrides the defaults in {@code options} with the arguments, which are name-value pairs.
   *
   * @throws IllegalArgumentException if an option is unknown or has no value
   */
  public static void parse(String[] args, Map<String, String> options) {
    for (int i = 0; i < args.length; i += 2) {
      if (i + 1 == args.length || options.replace(args[i], args[i + 1]) == null) {
        throw new IllegalArgumentException(
            args[i] + " (expected one of " + options.keySet() + ", with a value)");
      }
    }
  }

  /** Starts a report with the benchmark's name, the machine and the time. */
  public static Map<String, Object> report(String benchmark) {
    Map<String, Object> report = new LinkedHashMap<>();
    report.put("benchmark", benchmark);
    report.put("machine", Machine.describe());
    report.put("measured", Instant.now().toString());
    return report;
  }

  public static String json(Map<String, Object> report) throws IOException {
    return new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(report);
  }

  public static void write(Path file, Map<String, Object> report) throws IOException {
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.writeString(file, json(report));
    System.out.println("written: " + file);
  }
}
