package org.estafette.device.cuda;

/** The functions used from cuBLAS. Failures are thrown as {@link CudaException}. */
interface CudaBlas {
  enum Type {
    FLOAT32(0),
    BFLOAT16(14);

    /** cudaDataType_t. */
    final int code;

    Type(int code) {
      this.code = code;
    }
  }

  /** Version and location of the library. */
  String description();

  /**
   * Creates a handle in the current context that queues its products on {@code stream}.
   *
   * @param workspace GPU memory for the exclusive use of this handle, aligned to 256 bytes. With
   *     it, cuBLAS allocates no memory, and results are deterministic even if other handles are in
   *     use
   * @param bytes size of the workspace
   */
  long create(long stream, long workspace, long bytes);

  void destroy(long handle);

  /**
   * C = op(A)·op(B) + beta·C, row-major, accumulated in float32.
   *
   * @param aWidth elements from one stored row of A to the next; likewise for B and C
   * @param beta 0 or 1; if 0, C is not read
   */
  void multiply(
      long handle,
      boolean transA,
      boolean transB,
      int m,
      int n,
      int k,
      long a,
      int aWidth,
      long b,
      int bWidth,
      Type operands,
      float beta,
      long c,
      int cWidth,
      Type result);
}
