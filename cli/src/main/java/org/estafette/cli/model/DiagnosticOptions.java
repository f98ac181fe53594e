package org.estafette.cli.model;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.estafette.algorithm.diagnostic.Diagnostic;
import org.estafette.algorithm.diagnostic.Diagnostic.Finding;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.train.DeviceValidator;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Texts;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The diagnostics that {@code evaluate} is asked for, and their report. */
final class DiagnosticOptions {
  private static final int POINTS = 11;
  private static final int MAX_POINTS = 1000;

  @Option(
      names = "--diagnostic",
      paramLabel = "NAME",
      split = ",",
      description =
          "Measure this instead of the loss alone: dropout-stability, line-barrier or path-barrier;"
              + " may be repeated.")
  List<String> names = List.of();

  @Option(
      names = "--other",
      paramLabel = "RUN",
      description = "The run or checkpoint at the other end of a barrier.")
  @Nullable Path other;

  @Option(
      names = "--points",
      paramLabel = "N",
      description = "Points on each straight piece of a barrier's path. Default: " + POINTS + ".")
  @Nullable Integer points;

  private final Map<String, Diagnostic> chosen = new LinkedHashMap<>();

  /** Finds the diagnostics, checks their options, and returns whether there are any. */
  boolean choose() {
    for (String name : names) {
      try {
        chosen.put(name, Methods.of(Diagnostic.class).get(name));
      } catch (IllegalArgumentException unknown) {
        throw new ConfigException("--diagnostic " + unknown.getMessage(), unknown);
      }
      if (chosen.get(name).comparesRuns() && other == null) {
        throw new ConfigException(
            "--diagnostic " + name + " with one run (expected a second one in --other)");
      }
    }
    if ((other != null || points != null)
        && chosen.values().stream().noneMatch(Diagnostic::comparesRuns)) {
      throw new ConfigException(
          (other != null ? "--other" : "--points")
              + " without a diagnostic that compares two runs (expected --diagnostic line-barrier"
              + " or path-barrier)");
    }
    if (points != null && (points < 3 || points > MAX_POINTS)) {
      throw new ConfigException("--points " + points + " (expected 3 to " + MAX_POINTS + ")");
    }
    return !chosen.isEmpty();
  }

  /**
   * Measures them all.
   *
   * @param solutions the parameters of the run, and of the other if there is one
   * @param batches the most for each loss
   * @throws ConfigException if one does not apply to the model
   */
  Map<String, Finding> measure(
      DeviceValidator validator, List<Float32Vector> solutions, long batches) {
    chosen.forEach((name, diagnostic) -> {
      try {
        diagnostic.check(validator.model());
      } catch (IllegalArgumentException e) {
        throw new ConfigException("--diagnostic " + name + ": " + e.getMessage(), e);
      }
    });
    ToDoubleFunction<Float32Vector> loss =
        parameters -> {
          validator.load(parameters);
          return validator.measure(batches).score().loss();
        };
    Diagnostic.Subject subject =
        new Diagnostic.Subject(
            validator.model(), solutions, loss, points == null ? POINTS : points);
    Map<String, Finding> findings = new LinkedHashMap<>();
    try {
      chosen.forEach((name, diagnostic) -> findings.put(name, diagnostic.measure(subject)));
    } catch (IllegalArgumentException unsuitableData) {
      throw new ConfigException(String.valueOf(unsuitableData.getMessage()), unsuitableData);
    }
    return findings;
  }

  static String text(Map<String, Finding> findings) {
    return findings.entrySet().stream()
        .map(e -> Texts.format("%-17s  %s", e.getKey(), e.getValue().text()))
        .collect(Collectors.joining(System.lineSeparator()));
  }

  /** {@code other} is null if no second checkpoint was read. */
  static String json(Map<String, Finding> findings, Path checkpoint, @Nullable Path other) {
    ObjectNode root =
        JsonNodeFactory.instance.objectNode().put("checkpoint", checkpoint.toString());
    if (other != null) {
      root.put("other", other.toString());
    }
    ObjectNode all = root.putObject("diagnostics");
    findings.forEach((name, finding) -> {
      ObjectNode one = all.putObject(name).put("value", finite(finding.value()));
      ArrayNode losses = one.putArray("losses");
      finding.losses().forEach(loss -> losses.add(finite(loss)));
    });
    return root.toString();
  }

  /** JSON has no NaN. */
  private static @Nullable Double finite(double value) {
    return Double.isFinite(value) ? value : null;
  }
}
