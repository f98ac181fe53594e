package org.estafette.device;

import java.util.Locale;

/**
 * The precision in which a device computes. Parameters, gradients and moments are always float32.
 */
public enum ComputePrecision {
  FLOAT32,

  /**
   * Mixed precision: matrix products in bfloat16, accumulated in float32, and on a GPU also
   * attention and the activations between them. The residual stream, normalisation statistics,
   * losses, parameter gradients and optimizers are float32.
   */
  BFLOAT16;

  /**
   * Parses a precision from the configuration.
   *
   * @throws IllegalArgumentException if there is no such precision
   */
  public static ComputePrecision of(String name) {
    for (ComputePrecision p : values()) {
      if (p.toString().equals(name)) {
        return p;
      }
    }
    throw new IllegalArgumentException(
        "precision=" + name + " (expected " + FLOAT32 + " or " + BFLOAT16 + ")");
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
