package org.estafette.methods.loss;

import java.util.function.BiFunction;
import org.estafette.algorithm.loss.Loss;
import org.estafette.algorithm.model.Classifier;
import org.estafette.algorithm.model.Model;
import org.estafette.device.Device;

/** A loss that needs a classifier's last layer. Validation is the model's own. */
record ClassifierLoss(BiFunction<Classifier, Device, Model> wrapper) implements Loss {
  @Override
  public Model applyTo(Model model, Device device) {
    if (model instanceof Classifier classifier) {
      return wrapper.apply(classifier, device);
    }
    throw new IllegalArgumentException(
        "it needs the last layer of a classifier, and the model is "
            + model.getClass().getSimpleName()
            + " (expected model.kind = mlp, logistic or convnet, or a Classifier of your own);"
            + " leave out --loss");
  }

  @Override
  public Model applyForValidation(Model model, Device device) {
    return model;
  }
}
