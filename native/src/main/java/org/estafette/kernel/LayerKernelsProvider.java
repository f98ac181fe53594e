package org.estafette.kernel;

/** Selects the row, decoder and attention kernels: all vectorised, or all scalar. */
final class LayerKernelsProvider {
  private static final boolean VECTORIZED = VectorModule.refusal().isEmpty();

  static final RowKernels SCALAR_ROW = new RowKernelsScalar();
  static final RowKernels BEST_ROW = VECTORIZED ? new RowKernelsVector() : SCALAR_ROW;
  static final DecoderKernels SCALAR_DECODER = new DecoderKernelsScalar();
  static final DecoderKernels BEST_DECODER =
      VECTORIZED ? new DecoderKernelsVector() : SCALAR_DECODER;
  static final AttentionKernels SCALAR_ATTENTION = new AttentionKernelsScalar();
  static final AttentionKernels BEST_ATTENTION =
      VECTORIZED ? new AttentionKernelsVector() : SCALAR_ATTENTION;

  private LayerKernelsProvider() {}
}
