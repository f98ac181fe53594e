package org.estafette.algorithm.model;

import org.junit.jupiter.api.Test;

/** Gradients with respect to the inputs against central differences of each row's loss. */
class InputGradientsTest extends InputGradientCheck {

  @Test
  void shouldDifferentiateAPerceptron() {
    for (MlpConfig.Activation activation : MlpConfig.Activation.values()) {
      check(new Mlp(device, MlpConfig.of(activation, 7, 9, 6, 3), ROWS), 7, 3);
    }
  }

  @Test
  void shouldDifferentiateALogisticRegression() {
    check(new Logistic(device, 7, 0, ROWS), 7, 2);
  }
}
