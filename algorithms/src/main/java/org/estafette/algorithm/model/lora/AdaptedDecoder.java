package org.estafette.algorithm.model.lora;

import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.memory.Float32Vector;

/** A built-in decoder that computes on weights as they are stored, with adapters beside them. */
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
