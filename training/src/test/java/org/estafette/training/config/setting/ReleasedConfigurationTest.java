package org.estafette.training.config.setting;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.algorithm.method.Option;
import org.estafette.fault.FaultPlan;
import org.estafette.training.config.Releases;
import org.estafette.training.config.faultplan.FaultFormat;
import org.estafette.training.config.faultplan.FaultPlanReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sizes and fault plans of the first release mean the same. */
final class ReleasedConfigurationTest {
  private static final Path RELEASED = Releases.FOLDER.resolve("d8cf15c");

  private static List<Path> files(boolean plans) throws IOException {
    try (Stream<Path> all = Files.walk(RELEASED)) {
      return all.filter(f -> f.toString().endsWith(".conf"))
          .filter(f -> f.getParent().endsWith("faults") == plans)
          .sorted()
          .toList();
    }
  }

  /** The release left sizes to the HOCON library. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "100",
        "2 bytes",
        "3k",
        "3kB",
        "1.5MiB",
        "64 megabytes",
        "1 gibibyte",
        "1e3K",
        ".5G",
        "+2T",
        "1PB",
        "2 exbibytes"
      })
  void aSizeShouldMeanTheSameAsInHocon(String size) {
    assertThat(Option.bytes("size", "1", "").read(size))
        .isEqualTo(ConfigFactory.parseMap(Map.of("size", size)).getBytes("size"));
  }

  /** Plans also travel, fault by fault, to nodes of the release. */
  @Test
  void faultPlansShouldBringAboutTheSameFaults() throws Exception {
    List<String> now = new ArrayList<>();
    for (Path file : files(true)) {
      FaultPlan plan = FaultPlanReader.read(file, 4);
      now.add(RELEASED.resolve("conf").relativize(file) + " seed " + plan.seed());
      plan.faults().forEach(t -> now.add("  at " + t.at() + " " + FaultFormat.render(t.fault())));
      plan.versioned()
          .forEach(
              t -> now.add("  at version " + t.version() + " " + FaultFormat.render(t.fault())));
    }
    List<String> then = Files.readAllLines(RELEASED.resolve("fault-plans.list"));
    assertThat(now).hasSameSizeAs(then);
    ObjectMapper json = new ObjectMapper();
    for (int i = 0; i < then.size(); i++) {
      String[] before = then.get(i).split("(?=\\{)", 2);
      String[] after = now.get(i).split("(?=\\{)", 2);
      assertThat(after[0]).isEqualTo(before[0]);
      if (before.length == 2) {
        assertThat(json.readValue(after[1], Map.class))
            .usingRecursiveComparison()
            .ignoringCollectionOrder()
            .isEqualTo(json.readValue(before[1], Map.class));
      }
    }
  }
}
