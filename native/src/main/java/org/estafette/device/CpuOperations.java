package org.estafette.device;

import org.estafette.kernel.Gemm;

/** Adds to the {@link Device#operations} of the CPU. An extension offers this as a service. */
public interface CpuOperations {
  /** The operations, with the scalar kernels or with the fastest. */
  Object create(Gemm gemm, boolean scalar);
}
