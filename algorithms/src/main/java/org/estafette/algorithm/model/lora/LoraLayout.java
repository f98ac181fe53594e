package org.estafette.algorithm.model.lora;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.estafette.memory.HiddenWeights;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/**
 * The adapters of a model. Each has two matrices, A of r × inputs and B of outputs × r, named like
 * the adapted one with {@code lora_A} and {@code lora_B}, as in Python's peft.
 */
public final class LoraLayout {
  private final LoraConfig config;
  private final Layout adapters;
  private final List<Target> targets = new ArrayList<>();

  /**
   * An adapted matrix.
   *
   * @param matrix in the model's layout
   * @param transposed whether it is stored inputs × outputs, as in GPT-2
   */
  record Target(TensorSpec matrix, TensorSpec a, TensorSpec b, boolean transposed) {
    int inputs() {
      return a.shape().get(1);
    }

    int outputs() {
      return b.shape().get(0);
    }
  }

  /**
   * Finds the matrices.
   *
   * @param transposed whether the model's matrices are stored inputs × outputs
   * @throws IllegalArgumentException if no matrix has such a name
   */
  public LoraLayout(LoraConfig config, Layout base, boolean transposed) {
    this.config = config;
    Layout.Builder builder = Layout.builder();
    List<TensorSpec> matrices =
        base.hidden().stream()
            .map(HiddenWeights::tensor)
            .filter(t -> t.shape().size() == 2 && config.targets(t.name()))
            .toList();
    if (matrices.isEmpty()) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "lora.targets=%s: no matrix has such a name (expected a part of one of %s, or all)",
              config.targets(),
              base.hidden().stream().map(h -> last(h.tensor().name())).distinct().toList()));
    }
    for (TensorSpec matrix : matrices) {
      int inputs = matrix.shape().get(transposed ? 0 : 1);
      int outputs = matrix.shape().get(transposed ? 1 : 0);
      builder.add(name(matrix, "A"), config.rank(), inputs);
      builder.add(name(matrix, "B"), outputs, config.rank());
    }
    adapters = builder.build();
    for (TensorSpec matrix : matrices) {
      targets.add(
          new Target(
              matrix,
              adapters.get(name(matrix, "A")),
              adapters.get(name(matrix, "B")),
              transposed));
    }
  }

  private static String name(TensorSpec matrix, String which) {
    return matrix.name().replaceFirst("\\.weight$", "") + ".lora_" + which + ".weight";
  }

  /** The name of the part that a matrix belongs to, such as q_proj. */
  private static String last(String tensor) {
    String part = tensor.replaceFirst("\\.weight$", "");
    return part.substring(part.lastIndexOf('.') + 1);
  }

  /** The parts of a block that have adapters, such as q_proj. */
  public List<String> parts() {
    return targets.stream().map(t -> last(t.matrix().name())).distinct().toList();
  }

  /** Rank, factor and targets. */
  public LoraConfig config() {
    return config;
  }

  /** The adapters' tensors. */
  public Layout adapters() {
    return adapters;
  }

  List<Target> targets() {
    return targets;
  }
}
