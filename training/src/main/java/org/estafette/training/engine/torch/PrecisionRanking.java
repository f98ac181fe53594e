package org.estafette.training.engine.torch;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.DoubleSupplier;
import java.util.function.ToDoubleBiFunction;
import org.estafette.training.machine.DeviceProof;

/** Ranks a GPU's precisions by their measured time, since some cards only emulate one. */
final class PrecisionRanking {
  /**
   * The factor by which a precision must be faster than bfloat16 to be preferred: float16 can
   * overflow, and float32 needs twice the memory.
   */
  private static final Map<String, Double> HANDICAPS =
      Map.of("bfloat16", 1.0, "float16", 1.15, TorchDevice.FLOAT32, 1.25);

  private PrecisionRanking() {}

  /** The device in each precision that it can compute, the fastest first. The times are cached. */
  static List<TorchDevice> of(TorchProcess process, TorchDevice device) {
    return rank(process, device, DeviceProof::seconds);
  }

  /** The same with new times. */
  static List<TorchDevice> anew(TorchProcess process, TorchDevice device) {
    return rank(process, device, DeviceProof::timeAnew);
  }

  /** The device in each precision that is tried. */
  static List<TorchDevice> candidates(TorchDevice device) {
    return device.needsTiming()
        ? HANDICAPS.keySet().stream().sorted().map(device::inPrecision).toList()
        : List.of(device);
  }

  private static List<TorchDevice> rank(
      TorchProcess process,
      TorchDevice device,
      ToDoubleBiFunction<DeviceProof, DoubleSupplier> seconds) {
    if (!device.needsTiming()) {
      return List.of(device);
    }
    Map<TorchDevice, Double> costs = new LinkedHashMap<>();
    for (TorchDevice each : candidates(device)) {
      double handicap = Objects.requireNonNull(HANDICAPS.get(each.precision()));
      costs.put(
          each,
          handicap
              * seconds.applyAsDouble(TorchProof.of(process, each), () -> time(process, each)));
    }
    return costs.entrySet().stream()
        .filter(cost -> Double.isFinite(cost.getValue()))
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  private static double time(TorchProcess process, TorchDevice device) {
    process.use(device, 1);
    JsonNode seconds = process.ask(Map.of("op", "time")).path("seconds");
    return seconds.isNumber() ? seconds.doubleValue() : Double.POSITIVE_INFINITY;
  }
}
