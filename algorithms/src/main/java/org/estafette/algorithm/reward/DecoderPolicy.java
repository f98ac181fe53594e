package org.estafette.algorithm.reward;

import java.util.List;
import java.util.function.Supplier;
import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.Generator;
import org.estafette.algorithm.model.Sampler;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;

/** A built-in decoder as a policy. */
record DecoderPolicy(Device device, Decoder decoder, Grpo method, Supplier<Float32Vector> reference)
    implements Policy {
  @Override
  public Sampler sampler(DeviceVector parameters) {
    return new Generator(decoder, parameters);
  }

  @Override
  public double lossAndGradient(
      List<Group> groups, DeviceVector parameters, DeviceVector gradient) {
    GrpoStep loss = new GrpoStep(device, decoder, method, groups);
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
