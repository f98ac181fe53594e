package org.estafette.algorithm.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.estafette.algorithm.data.ImageForm;
import org.estafette.algorithm.image.ConvNet;
import org.estafette.algorithm.image.ConvNetConfig;
import org.estafette.algorithm.image.ConvNetPlan;
import org.junit.jupiter.api.Test;

/** See {@link InputGradientCheck}. */
final class ConvNetInputsTest extends InputGradientCheck {

  @Test
  void shouldDifferentiateAConvolutionalNetworkThatTakesAFewImagesAtATime() {
    ConvNetConfig config = new ConvNetConfig(new ImageForm(4, 4, 3), List.of(16, 8), 2, 3);
    assertThat(new ConvNetPlan(config, ROWS).images()).isLessThan(ROWS);
    check(new ConvNet(device, config, ROWS), config.form().size(), 3);
  }
}
