package org.estafette.lab.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.compression.CompressionClaims;
import org.estafette.lab.experiment.model.ModelClaims;
import org.estafette.lab.experiment.optimizer.OptimizerClaims;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** What is claimed of each method holds. */
class MethodClaimsTest {
  @TestFactory
  @Tag("nightly")
  Stream<DynamicTest> theClaimsOfOptimizersShouldHold() {
    return holding(OptimizerClaims.all());
  }

  @TestFactory
  @Tag("nightly")
  Stream<DynamicTest> theClaimsOfCompressionShouldHold() {
    return holding(CompressionClaims.all());
  }

  @TestFactory
  @Tag("nightly")
  Stream<DynamicTest> theClaimsOfModelsShouldHold() {
    return holding(ModelClaims.all());
  }

  private static Stream<DynamicTest> holding(Map<String, MethodClaims> methods) {
    return methods.entrySet().stream()
        .map(method ->
            DynamicTest.dynamicTest(
                method.getKey(),
                () ->
                    assertThat(method.getValue().measure(new Effort(true, 0)))
                        .isNotEmpty()
                        .allSatisfy(c ->
                            assertThat(c.holds()).as(c.text() + ": " + c.measured()).isTrue())));
  }

  @Test
  void theTableShouldHaveEveryVerdict() {
    ExperimentResult result =
        new ClaimsExperiment("x", "about x", Map.of("b", claiming(true), "A", claiming(false)))
            .run(new Effort(true, 0), _ -> {});
    assertThat(result.tables().getFirst().rows())
        .containsExactly(
            List.of("A", "is better", "1 against 2", "fails"),
            List.of("b", "is better", "1 against 2", "holds"));
    assertThat(result.claims()).extracting(Claim::holds).containsExactly(false, true);
  }

  private static MethodClaims claiming(boolean holds) {
    return _ -> List.of(new Claim("is better", "1 against 2", holds));
  }
}
