package org.estafette.kernel;

/** Selects the implementation of {@link OuterKernels}. */
final class OuterKernelsProvider {
  static final OuterKernels SCALAR = new OuterKernelsScalar();
  static final OuterKernels BEST = VectorModule.refusal().isEmpty() ? Vectorized.create() : SCALAR;

  private OuterKernelsProvider() {}

  /** A separate class, because it can only be loaded if the Vector API is available. */
  private static final class Vectorized {
    static OuterKernels create() {
      return new OuterKernelsVector();
    }
  }
}
