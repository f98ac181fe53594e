package org.estafette.format.model;

import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.estafette.kernel.WeightFormat;
import org.estafette.kernel.WeightKernels;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.HiddenWeights;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/**
 * What a base in another format does with a tensor.
 *
 * <p>Under {@code q4_0}, the embeddings, the head and {@code v_proj} get eight bits, because their
 * errors cost the most. Norms, biases, position tables, routers and other modalities stay as
 * stored. So does a matrix whose rows are no multiple of 32 long or, in families that need PyTorch,
 * that has a side below 32.
 *
 * <p>{@code q4_0} keeps llama.cpp's rounding. In a fine-tune of SmolLM2-135M, it cost 20 % more
 * loss. GPTQ did not help, {@code iq4_nl} still cost 14 %, and {@code q5_0} 5 %. Scales with the
 * least squared error took at most 14 % off the KL divergence from the stored model. Four bits in
 * {@code v_proj} and the token table would add 0.05 and 0.12 to that model's loss on WikiText.
 */
enum Rounding {
  /** The tensor stays as it is stored. */
  NONE,

  /**
   * It keeps at least 8 bits. Errors of the output matrix go straight into the logits, and the
   * small matrix of attention's values causes a quarter of what four bits cost.
   */
  MILD,

  /** The tensor is rounded to the format. */
  FULL;

  /** GPT-2's table of positions, which is small, and suffers from rounding. */
  private static final String POSITIONS = "wpe.weight";

  /** Weights that are rounded at once; a multiple of every block. */
  private static final int CHUNK = 1 << 16;

  /** Gives the first weights of a vector the values that they have in a format. */
  static void apply(WeightFormat format, Float32Vector values, long count) {
    try (Arena arena = Arena.ofConfined()) {
      long stored = arena.allocate(format.bytes(CHUNK), Long.BYTES).address();
      for (long done = 0; done < count; done += CHUNK) {
        int n = (int) Math.min(CHUNK, count - done);
        long at = values.address() + Float.BYTES * done;
        WeightKernels.store(format, at, stored, n);
        WeightKernels.widen(format, stored, at, n);
      }
    } finally {
      Reference.reachabilityFence(values);
    }
  }

  /** The rounding of a matrix with which a block multiplies. */
  static Rounding ofProduct(TensorSpec tensor) {
    return tensor.name().endsWith(".v_proj.weight") ? MILD : FULL;
  }

  /** The rounding of each tensor of a model that the built-in engine computes. */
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
