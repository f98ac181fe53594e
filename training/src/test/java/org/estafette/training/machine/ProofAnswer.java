package org.estafette.training.machine;

import java.lang.foreign.ValueLayout;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;

/** What a device must compute for its proof. */
@SuppressWarnings("ArrayRecordComponent")
public record ProofAnswer(double loss, byte[] gradient) {
  public static final ProofAnswer RIGHT = compute();

  private static ProofAnswer compute() {
    ProofModel model = ProofModel.small();
    Float32Vector gradient = Float32Vector.allocate(model.parameters().length());
    try (Device cpu = Devices.open("cpu")) {
      double loss = model.lossAndGradient(cpu, gradient);
      return new ProofAnswer(loss, gradient.segment().toArray(ValueLayout.JAVA_BYTE));
    }
  }
}
