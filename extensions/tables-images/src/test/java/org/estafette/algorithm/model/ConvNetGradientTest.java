package org.estafette.algorithm.model;

import java.util.List;
import org.estafette.algorithm.data.ImageForm;
import org.estafette.algorithm.image.ConvNet;
import org.estafette.algorithm.image.ConvNetConfig;
import org.junit.jupiter.api.Test;

/** See {@link GradientCheck}. */
final class ConvNetGradientTest extends RandomBatches {

  @Test
  void convNetGradientShouldMatchFiniteDifferencesInEveryTensor() {
    ImageForm form = new ImageForm(9, 8, 3);
    for (int groups : new int[] {1, 2, 4}) {
      ConvNetConfig config = new ConvNetConfig(form, List.of(4, 8), groups, 5);
      check(new ConvNet(device, config, 6), rows(6, form.size(), 5), 0.5);
    }
    ConvNetConfig one = new ConvNetConfig(new ImageForm(1, 4, 2), List.of(6), 3, 2);
    check(new ConvNet(device, one, 3), rows(2, 8, 2), 0.5);
  }

  @Test
  void convNetGradientShouldMatchFiniteDifferencesWhenABatchTakesSeveralPasses() {
    ImageForm form = new ImageForm(48, 40, 1);
    ConvNetConfig config = new ConvNetConfig(form, List.of(16, 4), 2, 3);
    check(new ConvNet(device, config, 5), rows(5, form.size(), 3), 0.5);
  }
}
