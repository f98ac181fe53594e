package org.estafette.format.model;

import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.estafette.memory.HiddenWeights;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/** What a base in another format does with a tensor. */
enum Rounding {
  /** It stays as it is stored. */
  NONE,

  /**
   * It keeps at least 8 bits. Errors of the output matrix go straight into the logits, and the
   * small matrix of attention's values causes a quarter of what four bits cost.
   */
  MILD,

  /** It gets the format. */
  FULL;

  /** GPT-2's table of positions, which is small, and suffers from rounding. */
  private static final String POSITIONS = "wpe.weight";

  /** For a matrix with which a block multiplies. */
  static Rounding ofProduct(TensorSpec tensor) {
    return tensor.name().endsWith(".v_proj.weight") ? MILD : FULL;
  }

  /** For a model that the built-in engine computes. */
  static Function<TensorSpec, Rounding> of(Layout layout) {
    Set<TensorSpec> hidden =
        layout.hidden().stream().map(HiddenWeights::tensor).collect(Collectors.toSet());
    return tensor -> {
      if (tensor.shape().size() != 2 || tensor.name().equals(POSITIONS)) {
        return NONE;
      }
      return hidden.contains(tensor) ? ofProduct(tensor) : MILD;
    };
  }
}
