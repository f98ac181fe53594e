package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.training.config.Releases;
import org.estafette.training.config.Request;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Pins each method's results: small runs in virtual time end after the pushes, tokens and seconds
 * in {@code method-results.list}, with the same loss.
 */
final class MethodResultsTest {
  private static final Path TEXT = Releases.FOLDER.resolve("d8cf15c/run-folders/text.txt");

  /** The first line is what all of them have in common. */
  private static List<String> lines() throws IOException {
    try (InputStream in = MethodResultsTest.class.getResourceAsStream("method-results.list")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .toList();
    }
  }

  static Stream<String> all() throws IOException {
    return lines().stream().skip(1);
  }

  static Stream<String> everySixth() throws IOException {
    List<String> all = all().toList();
    return IntStream.range(0, all.size()).filter(i -> i % 6 == 0).mapToObj(all::get);
  }

  private static Map<String, String> settings(String line) throws IOException {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("data.path", TEXT.toString());
    // The recorded results have the held-out text and the windows of this reading.
    settings.put("data.reading", "whole-documents unsorted-files raw-bytes");
    settings.put("tuning", "off");
    for (String pair : (lines().getFirst() + " " + line).split(" ")) {
      int at = pair.indexOf('=');
      settings.put(pair.substring(0, at), pair.substring(at + 1));
    }
    return settings;
  }

  @ParameterizedTest
  @MethodSource("everySixth")
  void someShouldEndAsRecorded(String line) throws Exception {
    assertEndsAsRecorded(line);
  }

  @ParameterizedTest
  @MethodSource("all")
  @Tag("nightly")
  void allShouldEndAsRecorded(String line) throws Exception {
    assertEndsAsRecorded(line);
  }

  private static void assertEndsAsRecorded(String line) throws Exception {
    String[] expected = line.split(" \\| ");
    RunMonitor.Snapshot end;
    try (RunParts parts =
        RunBuilder.open(
            Request.of(TinyRuns.asStored(settings(expected[0]))).resolve(),
            ReadProgress.NONE,
            notice -> {})) {
      end = simulate(parts);
    }
    assertThat(end.version()).as("pushes").isEqualTo(Long.parseLong(expected[1]));
    assertThat(end.tokens()).as("tokens").isEqualTo(Long.parseLong(expected[2]));
    assertThat(end.seconds())
        .as("virtual seconds")
        .isCloseTo(Double.parseDouble(expected[3]), withinPercentage(0.001));
    // Processors round differently, which some optimizers amplify: 0.12 % between two of AMD.
    // Answers in few bits are rounded at random: up to 2.2 % in either direction.
    double percent = line.matches(".*exchange.codec=\\d-bit.*") ? 3 : 0.3;
    assertThat(end.validated().validationLoss())
        .as("loss")
        .isCloseTo(Double.parseDouble(expected[4]), withinPercentage(percent));
  }

  private static RunMonitor.Snapshot simulate(RunParts parts) {
    RunMonitor monitor = new RunMonitor(parts.config().tokens(), metric -> {});
    try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
      run.start();
      run.run(() -> false, at -> {});
      run.validate();
    }
    return monitor.now();
  }
}
