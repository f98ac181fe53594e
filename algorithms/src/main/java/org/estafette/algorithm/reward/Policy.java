package org.estafette.algorithm.reward;

import java.util.List;
import org.estafette.algorithm.model.Sampler;
import org.estafette.device.DeviceVector;

/** What learning from rewards needs of an engine. */
public interface Policy {
  /** Begins a step, and draws its answers with these parameters. */
  Sampler sampler(DeviceVector parameters);

  /** Writes the gradient of {@link Grpo}'s loss at the same parameters, and returns the loss. */
  double lossAndGradient(List<Group> groups, DeviceVector parameters, DeviceVector gradient);
}
