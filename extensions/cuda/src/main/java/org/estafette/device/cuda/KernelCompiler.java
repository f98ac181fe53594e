package org.estafette.device.cuda;

/** Compiles kernels for {@link CudaDriver#loadModule}. */
interface KernelCompiler {
  /**
   * Compiles a file of {@link KernelSources}.
   *
   * @param architecture the GPU's architecture: 90 for compute capability 9.0
   * @throws CudaException if compilation fails; the message contains the compiler's output
   */
  byte[] compile(String file, int architecture);

  boolean supports(int architecture);

  /** Version and location of the compiler. */
  String description();
}
