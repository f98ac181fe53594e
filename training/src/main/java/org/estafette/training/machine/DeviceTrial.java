package org.estafette.training.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;
import org.estafette.device.DeviceProvider.Card;
import org.estafette.device.Devices;
import org.estafette.kernel.ComputeThreads;

/**
 * A device of some engine in one precision, as {@code doctor --self-test} tries it. Nothing is
 * opened until it is asked.
 *
 * @param name such as {@code cuda:0}
 * @param title the engine and the precision, for users
 * @param speed measures the {@link ProofModel#tokensPerSecond} of {@link ProofModel#forSpeed}
 * @param sampling measures that speed too, and names its slow paths; empty if it is not tried
 */
public record DeviceTrial(
    String name, String title, DeviceProof proof, DoubleSupplier speed, Supplier<String> sampling) {

  /** Those of the built-in engine, without GPUs that it is known to refuse. */
  public static List<DeviceTrial> builtIn() {
    List<DeviceTrial> trials = new ArrayList<>();
    for (ComputePrecision precision : ComputePrecision.values()) {
      if (Devices.onCpuInstead(precision) == precision) {
        trials.add(builtIn("cpu", precision, BuiltInProofs.of(List.of(), "cpu", precision)));
      }
    }
    for (Card gpu : Devices.gpus()) {
      for (ComputePrecision precision : ComputePrecision.values()) {
        if (gpu.refusal().isEmpty()) {
          trials.add(builtIn(gpu.name(), precision, BuiltInProofs.of(gpu, precision)));
        }
      }
    }
    return trials;
  }

  private static DeviceTrial builtIn(String name, ComputePrecision precision, DeviceProof proof) {
    return new DeviceTrial(
        name,
        "Java in " + precision,
        proof,
        () -> {
          try (var _ = ComputeThreads.use(ConfiguredThreads.processors());
              Device device = Devices.open(name, precision)) {
            return ProofModel.forSpeed(!name.equals("cpu")).tokensPerSecond(device);
          }
        },
        () -> "");
  }
}
