package org.estafette.device.cuda;

/** The CUDA libraries, and the pinned vectors shared by all GPUs. */
record CudaRuntime(
    CudaDriver driver,
    KernelCompiler compiler,
    CudaBlas blas,
    GpuLoad load,
    PinnedVectors pinned) {}
