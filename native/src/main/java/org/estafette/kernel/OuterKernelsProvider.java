package org.estafette.kernel;

/** Selects the implementation of {@link OuterKernels}. */
final class OuterKernelsProvider {
  static final OuterKernels SCALAR = new OuterKernelsScalar();
  // The vector class can only be loaded if the Vector API is available.
  static final OuterKernels BEST =
      VectorModule.refusal().isEmpty() ? new OuterKernelsVector() : SCALAR;

  private OuterKernelsProvider() {}
}
