package org.estafette.kernel;

import org.jspecify.annotations.Nullable;

/**
 * A library for matrix products, and whether it is available on this machine.
 *
 * @param name onednn, openblas, accelerate or java
 * @param gemm the implementation; null if it is not available
 * @param reason one sentence: its description, or why it is not available and what to do
 */
public record GemmProvider(String name, @Nullable Gemm gemm, String reason) {
  public boolean available() {
    return gemm != null;
  }
}
