package org.estafette.lab.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Traces of small graphs, the convex optimum and outer steps, and what is said of the rest. */
class ConformanceTest {
  private static final Path FOLDER = Path.of("src/test/resources/oracles");

  @Test
  void shouldFollowTheTracesOfSmallGraphsAndTheConvexOptimum() throws IOException {
    List<String> skipped = new ArrayList<>();
    assertThat(Conformance.replay(FOLDER.resolve("graphs-and-optimum.json"), skipped))
        .hasSize(8)
        .allSatisfy(c -> assertThat(c.ok()).as(c.line("")).isTrue());
    assertThat(skipped).isEmpty();
  }

  @Test
  void shouldHoldTheIdentitiesOfItsMethodsAndSayWhyOthersAreLeftOut() throws IOException {
    List<String> skipped = new ArrayList<>();
    assertThat(Conformance.replay(FOLDER.resolve("identities.json"), skipped))
        .hasSize(11)
        .allSatisfy(c -> assertThat(c.ok()).as(c.line("")).isTrue());
    assertThat(Conformance.summary(11, 0, skipped))
        .endsWith("11 passed, 0 failed, 8 left out, 0 not known");
  }

  @Test
  void aNameThatNobodyKnowsShouldNotPassAsLeftOut(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("new.json");
    Files.writeString(
        file,
        """
        {"oracles": {"common": {"deltas": []}, "gpa": {}, "gpa2": {}, "frontier_invariants": {"new": 0}}}
        """);
    List<String> skipped = new ArrayList<>();
    assertThat(Conformance.replay(file, skipped)).isEmpty();
    assertThat(Conformance.summary(0, 0, skipped))
        .satisfiesExactly(
            line -> assertThat(line).startsWith("left out: new.json gpa: Estafette has no general"),
            line -> assertThat(line).isEqualTo("not known: new.json gpa2"),
            line -> assertThat(line).isEqualTo("not known: new.json frontier_invariants.new"),
            line -> assertThat(line).isEqualTo("0 passed, 0 failed, 1 left out, 2 not known"));
  }

  @Test
  void shouldFollowTheStepsOfGrpoAndLeaveOutItsVariants() throws IOException {
    List<String> skipped = new ArrayList<>();
    assertThat(Conformance.replay(FOLDER.resolve("rewards.json"), skipped))
        .hasSize(6)
        .allSatisfy(c -> assertThat(c.ok()).as(c.line("")).isTrue());
    assertThat(Conformance.summary(6, 0, skipped))
        .endsWith("6 passed, 0 failed, 4 left out, 0 not known");
  }
}
