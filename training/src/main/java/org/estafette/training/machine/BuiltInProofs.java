package org.estafette.training.machine;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;
import org.estafette.device.DeviceProvider.Card;
import org.estafette.device.Devices;

/** The {@link DeviceProof} of the built-in engine's devices. */
final class BuiltInProofs {
  private BuiltInProofs() {}

  /** It opens the GPU for itself, and only if it has to compute. */
  static DeviceProof of(Card gpu, ComputePrecision precision) {
    return of(List.of(gpu.model(), gpu.software().toString()), gpu.name(), precision);
  }

  static DeviceProof of(List<String> identity, String name, ComputePrecision precision) {
    return new DeviceProof(
        Stream.concat(Stream.of("java"), identity.stream()).toList(),
        precision.toString(),
        (model, gradient) -> {
          try (Device device = Devices.open(name, precision)) {
            return model.lossAndGradient(device, gradient);
          }
        });
  }

  /** Why a GPU must not be used, beginning with its name; empty if it has proved itself. */
  static Optional<String> objection(Card gpu, ComputePrecision precision) {
    if (!gpu.refusal().isEmpty()) {
      return Optional.of(gpu.name() + " cannot be opened: " + gpu.refusal());
    }
    try {
      DeviceProof.Verdict verdict = of(gpu, precision).verdict();
      return verdict.agrees()
          ? Optional.empty()
          : Optional.of(gpu.title() + " in " + precision + " " + verdict.sentence());
    } catch (RuntimeException e) {
      return Optional.of(failure(gpu, e));
    }
  }

  /** For whatever a driver or a kernel throws. */
  static String failure(Card gpu, RuntimeException e) {
    String cause = e.getMessage() == null ? e.toString() : e.getMessage();
    return gpu.title() + " cannot be used: " + cause.replaceFirst("^(device=)?\\w+:\\d+: ", "");
  }
}
