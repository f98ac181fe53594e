package org.estafette.algorithm.stage.chain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The optimizers of this module in a chain of stages. */
class ChainOptimizersTest {
  private final ChainFixture run = new ChainFixture();

  @AfterEach
  void leaksNothing() {
    run.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lamb", "rsgd"})
  void takesTheStepsOfOneMachine(String name) {
    ChainTrainerTest.followWith(run, name);
  }

  @Test
  void refusesAnOptimizerThatEvaluatesTheWholeModel() {
    InnerOptimizerProvider provider = Methods.of(InnerOptimizerProvider.class).get("newton");

    assertThat(
            ChainCheck.refusal(
                provider.create(OptionValues.of(provider.methodInfo().options(), Map.of()))))
        .hasValueSatisfying(reason -> assertThat(reason).contains("whole model"));
    assertThat(ChainCheck.refusal(run.options.optimizer())).isEmpty();
  }
}
