package org.estafette.lab.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Exact traces of federated and local optimizers, computed by independent programs. */
class OptimizerTracesTest {
  @TestFactory
  Stream<DynamicTest> shouldFollowEveryTrace() throws IOException {
    List<Check> checks = new ArrayList<>();
    for (String file : List.of("federated.json", "local-methods.json")) {
      List<String> unknown = new ArrayList<>();
      checks.addAll(Conformance.replay(Path.of("src/test/resources/oracles", file), unknown));
      assertThat(unknown).isEmpty();
    }
    assertThat(checks).hasSizeGreaterThan(17);
    return checks.stream()
        .map(c ->
            DynamicTest.dynamicTest(c.name(), () -> assertThat(c.ok()).as(c.line("")).isTrue()));
  }
}
