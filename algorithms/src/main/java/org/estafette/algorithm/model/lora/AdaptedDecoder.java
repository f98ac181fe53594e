package org.estafette.algorithm.model.lora;

import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.memory.Float32Vector;

/**
 * A built-in decoder that computes on weights as they are stored, with adapters beside them.
 *
 * <p>The backward pass ends at the lowest adapter, so the blocks below keep no activations.
 * Adapters multiply in float32, because bfloat16 gains at most 4 % even with AMX.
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
