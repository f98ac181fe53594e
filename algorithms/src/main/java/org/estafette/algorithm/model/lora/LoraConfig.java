package org.estafette.algorithm.model.lora;

import java.util.List;
import org.estafette.notice.Require;

/**
 * Which matrices get adapters, and how large these are.
 *
 * @param rank r, of each adapter
 * @param alpha what an adapter adds is multiplied by alpha/r
 * @param targets parts of the names of the matrices; {@link #ALL} for every hidden one
 */
public record LoraConfig(int rank, double alpha, List<String> targets) {
  /** Stands for all hidden matrices. */
  public static final String ALL = "all";

  public LoraConfig {
    Require.argument(
        rank >= 1 && alpha > 0, "rank=%s, alpha=%s (expected rank >= 1, alpha > 0)", rank, alpha);
    targets = List.copyOf(targets);
  }

  /** Factor on the product of an adapter's matrices. */
  double scale() {
    return alpha / rank;
  }

  /** Whether a hidden matrix gets an adapter. */
  public boolean targets(String tensor) {
    return targets.contains(ALL) || targets.stream().anyMatch(tensor::contains);
  }
}
