package org.estafette.algorithm.model.lora;

import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.memory.Float32Vector;

/**
 * A built-in decoder that computes on weights as they are stored, with adapters beside them.
 *
 * <p>The backward pass ends at the lowest adapter, so the blocks below keep no activations. On a
 * quantized base, or with products in bfloat16, the families other than GPT-2 keep their
 * activations in bfloat16. That halves their memory, and gives the gradient the rounding errors of
 * mixed precision.
 */
final class AdaptedDecoder extends Decoder {
  private final LoraLayout adapters;
  private final FrozenBase base;

  AdaptedDecoder(Decoder architecture, LoraLayout adapters, FrozenBase base) {
    super(architecture, adapters.on(base));
    this.adapters = adapters;
    this.base = base;
  }

  @Override
  public void initialize(Float32Vector parameters, long seed) {
    adapters.initialize(parameters, seed, base.stored());
  }
}
