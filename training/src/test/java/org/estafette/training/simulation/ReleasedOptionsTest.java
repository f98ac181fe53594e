package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Releases;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every method and option of commit d8cf15c does what it did there: small runs in virtual time end
 * after the same pushes, tokens and seconds, with the same loss.
 */
final class ReleasedOptionsTest {
  private static final Path RELEASED = Releases.FOLDER.resolve("d8cf15c");

  /**
   * What the release got wrong. Its guard let one worker's refusals raise the bound, and gave a
   * refused round to the same worker again; these settings refuse pushes all the time.
   */
  private static final Map<String, String> CORRECTED =
      Map.of(
          "guard.norm-factor=1.01 guard.norm-window=4 guard.norm-warmup=2",
          "112 | 1280 | 128 | 3.06310",
          "guard.norm-factor=1.01 guard.norm-warmup=2 guard.quarantine-after=1"
              + " guard.quarantine-within=5 guard.probation=1",
          "111 | 1280 | 124 | 3.30131");

  /** The first line is what all of them have in common. */
  private static List<String> lines() throws IOException {
    return Files.readAllLines(RELEASED.resolve("options.list"));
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
    settings.put("data.path", RELEASED.resolve("run-folders/text.txt").toString());
    settings.put("data.rules", "1"); // As when a run of that release is resumed or joined.
    settings.put("tuning", "off"); // That release chose nothing.
    String pairs =
        (lines().getFirst() + " " + line)
            .replaceAll("exchange.bits=(\\d)", "exchange.codec=$1-bit")
            .replace("model.gpt.context", "model.context");
    for (String pair : pairs.split(" ")) {
      int at = pair.indexOf('=');
      settings.put(pair.substring(0, at), pair.substring(at + 1));
    }
    if (line.equals("outer.rule=adamw")) {
      settings.put("outer.rate", "1"); // The release's default, which diverges and was corrected.
    }
    return settings;
  }

  @ParameterizedTest
  @MethodSource("everySixth")
  void someShouldEndAsInTheRelease(String line) throws Exception {
    assertEndsAsInTheRelease(line);
  }

  @ParameterizedTest
  @MethodSource("all")
  @Tag("nightly")
  void allShouldEndAsInTheRelease(String line) throws Exception {
    assertEndsAsInTheRelease(line);
  }

  private static void assertEndsAsInTheRelease(String line) throws Exception {
    String options = line.split(" \\| ")[0];
    String corrected = CORRECTED.get(options);
    String[] expected = (corrected == null ? line : options + " | " + corrected).split(" \\| ");
    RunMonitor.Snapshot end;
    try (RunParts parts =
        RunBuilder.open(
            ConfigReader.read(null, settings(expected[0])), ReadProgress.NONE, notice -> {})) {
      end = simulate(parts);
    }
    assertThat(end.version()).as("pushes").isEqualTo(Long.parseLong(expected[1]));
    assertThat(end.tokens()).as("tokens").isEqualTo(Long.parseLong(expected[2]));
    assertThat(end.seconds())
        .as("virtual seconds")
        .isCloseTo(Double.parseDouble(expected[3]), withinPercentage(0.001));
    // Processors round differently, which some optimizers amplify: 0.12 % between two of AMD.
    // With exchange.bits, answers are now rounded at random too: up to 2.2 % in either direction.
    double percent = line.contains("exchange.bits") ? 3 : 0.3;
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
