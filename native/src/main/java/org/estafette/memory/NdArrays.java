package org.estafette.memory;

import java.lang.ref.Cleaner;
import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.javacpp.Pointer;
import org.estafette.notice.Texts;
import org.nd4j.linalg.api.buffer.DataBuffer;
import org.nd4j.linalg.api.buffer.DataType;
import org.nd4j.linalg.api.ndarray.INDArray;
import org.nd4j.linalg.factory.Nd4j;

/**
 * Zero-copy views of {@link Float32Vector}s and their tensors as ND4J arrays. An array and all ND4J
 * views of it keep the vector's memory alive.
 *
 * <p>The first use of this class loads ND4J, which takes 1 to 3 seconds. This build includes ND4J's
 * native library for Linux x86-64 only.
 */
public final class NdArrays {
  private static final Cleaner CLEANER = Cleaner.create();

  private NdArrays() {}

  /**
   * One tensor in its shape, row-major; a scalar becomes an array of rank 0.
   *
   * @throws IllegalArgumentException if the tensor extends past the end of the vector
   */
  public static INDArray view(Float32Vector vector, TensorSpec tensor) {
    return view(
        vector.view(tensor), tensor.shape().stream().mapToLong(Integer::longValue).toArray());
  }

  /**
   * The vector with the given shape, row-major.
   *
   * @throws IllegalArgumentException if the shape does not have exactly the vector's number of
   *     elements, or is empty
   */
  public static INDArray view(Float32Vector vector, long... shape) {
    long size = 1;
    for (long s : shape) {
      size = Math.multiplyExact(size, s);
    }
    if (size != vector.length() || size == 0) {
      throw new IllegalArgumentException(
          Texts.format(
              "shape=%s (expected a product of length=%s, and at least one element)",
              java.util.Arrays.toString(shape), vector.length()));
    }
    DataBuffer buffer =
        Nd4j.createBuffer(
            new BorrowedPointer(vector.address(), vector.length()),
            vector.length(),
            DataType.FLOAT);
    // The cleaner holds the vector until the buffer, and thus every array over it, is unreachable.
    CLEANER.register(buffer, new VectorHolder(vector));
    return shape.length == 0
        ? Nd4j.create(buffer, new long[0], new long[0], 0, 'c', DataType.FLOAT)
        : Nd4j.create(buffer, shape, Nd4j.getStrides(shape, 'c'), 0, 'c', DataType.FLOAT);
  }

  /** Keeps the vector reachable until the cleaner runs it. */
  private record VectorHolder(Float32Vector vector) implements Runnable {
    @Override
    public void run() {}
  }

  /** A pointer to memory that it does not own. */
  private static final class BorrowedPointer extends FloatPointer {
    BorrowedPointer(long address, long length) {
      super((Pointer) null);
      this.address = address;
      this.limit = length;
      this.capacity = length;
    }
  }
}
