package org.estafette.actor.config;

import java.util.List;
import org.estafette.algorithm.method.Option;
import org.estafette.device.ComputePrecision;
import org.jspecify.annotations.Nullable;

/**
 * Where models are computed.
 *
 * @param names {@code estafette.device}: one or more devices, assigned to a node's workers in turn
 * @param precision {@code estafette.compute.precision}; null for each device's fastest
 */
public record Processors(String names, @Nullable ComputePrecision precision) {
  /** The CPU alone. */
  public static final Processors CPU = new Processors("cpu", ComputePrecision.FLOAT32);

  private static final Option<String> DEVICE =
      Option.text(
          "device",
          "auto",
          "\"auto\" (a GPU if there is one), \"cpu\", \"cuda:N\", \"cuda:*\" (all GPUs), or a"
              + " comma-separated list that is assigned to workers in turn.");
  private static final Option<String> PRECISION =
      Option.choice(
          "compute.precision",
          "float32",
          List.of("float32", "bfloat16", "auto"),
          "Of matrix products: \"float32\", \"bfloat16\", or \"auto\" for the faster one"
              + " (docs/models.md).");

  static final Keys KEYS = new Keys().add(DEVICE, PRECISION);

  static Processors read(SectionReader v) {
    String precision = v.get(PRECISION);
    return new Processors(
        v.get(DEVICE), precision.equals("auto") ? null : ComputePrecision.of(precision));
  }
}
