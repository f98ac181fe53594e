package org.estafette.algorithm.reward;

import java.util.function.Supplier;
import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.train.StepLoss;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;

/**
 * A built-in decoder that learns from scored turns.
 *
 * @param reference the parameters that the run began with; only a KL term asks for them
 */
public record DecoderPolicy(
    Device device, Decoder decoder, Grpo method, Supplier<Float32Vector> reference) {
  public StepLoss lossOf(Turns turns) {
    return (parameters, gradient) -> lossAndGradient(turns, parameters, gradient);
  }

  private double lossAndGradient(Turns turns, DeviceVector parameters, DeviceVector gradient) {
    GrpoStep loss = new GrpoStep(device, decoder, method, turns);
    double[][] ofReference =
        method.beta() > 0 ? ofReference(loss, parameters, gradient) : new double[0][];
    return loss.lossAndGradient(ofReference, parameters, gradient);
  }

  /** The reference takes no memory on the device: the trained parameters wait in the gradient. */
  private double[][] ofReference(GrpoStep loss, DeviceVector parameters, DeviceVector gradient) {
    device.copy(parameters, gradient);
    try {
      device.upload(reference.get(), parameters);
      return loss.logProbabilities(parameters);
    } finally {
      device.copy(gradient, parameters);
      device.fill(gradient, 0); // No pass writes the padding between tensors.
    }
  }
}
