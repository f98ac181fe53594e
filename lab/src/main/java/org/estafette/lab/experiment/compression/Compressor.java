package org.estafette.lab.experiment.compression;

/** Lossy compression: replaces a vector by its sparsified or quantized form. */
@FunctionalInterface
public interface Compressor {
  /**
   * Compresses a vector in place.
   *
   * @param call index of the vector in its sequence; lets several workers choose the same
   *     coordinates
   */
  void compress(double[] v, long call);
}
